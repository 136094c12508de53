using RestReplicas.Common;
using RestReplicas.Replication;
using RestReplicas.Telemetry;

namespace RestReplicas.Api.Cluster;

/// <summary>Records the cluster's status as this node sees it, and the node's starts and stops, in the journal.</summary>
public sealed class ClusterEventRecorder(Node node, EventJournal journal, ReplicationOptions replication) : PollingService(Interval)
{
    /// <summary>The interval for polling the status, which costs the node's loop nothing.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>Finds the nodes to record as silent. Its limit allows for a busy machine, which can pause a node for a second.</summary>
    private readonly FollowerSilence _silence = new(TimeSpan.FromSeconds(2) + replication.QuorumTimeout);

    private JsonObject? _last;

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        journal.Add(EventJournal.Process, new { state = "stopping" });
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        journal.Add(EventJournal.Process, new { state = "started", version = ProductVersion.Version });
        node.HandoverStarted += (to, why) => journal.Add(EventJournal.Transfer, new { to = to.Value, why });
        return base.ExecuteAsync(stoppingToken);
    }

    protected internal override Task Poll(CancellationToken stopping)
    {
        var status = node.Status;
        RecordStatus(ClusterEvent.MembersOf(status));
        if (_silence.Update(status.At, status.Leads ? status.View.Followers : null) is { } silent)
        {
            journal.Add(EventJournal.Followers, new { silent });
        }

        return Task.CompletedTask;
    }

    /// <summary>
    /// Records the status if it has changed. Changes of the last error do not count, nor those of role, term and lease while there is no
    /// leader: during an outage, they are so frequent that they would displace earlier events.
    /// </summary>
    private void RecordStatus(JsonObject members)
    {
        var changed = ClusterEvent.Compare(_last, members);
        var hasLeader = members["leader"] is not null;
        if (_last is null || changed.Exists(name => name is not "lastError" && (hasLeader || name is not ("role" or "term" or "lease"))))
        {
            journal.Add(EventJournal.Status, ClusterEvent.Of(members, changed));
            _last = members;
        }
    }
}

/// <summary>Tracks the nodes that do not answer the leader. It remembers silent learners too, which the leader itself forgets.</summary>
/// <param name="limit">After this time without an answer, a node is in the list.</param>
internal sealed class FollowerSilence(TimeSpan limit)
{
    private readonly SortedDictionary<string, TimeSpan> _heard = new(StringComparer.Ordinal);
    private TimeSpan? _leadsSince;
    private IReadOnlyList<string>? _last;

    /// <summary>Returns the names of the silent nodes if they have changed; otherwise null.</summary>
    /// <param name="followers">The leader's followers; null if this node does not lead.</param>
    public IReadOnlyList<string>? Update(TimeSpan now, IEnumerable<FollowerView>? followers)
    {
        if (followers is null)
        {
            _leadsSince = null;
            _last = null;
            _heard.Clear();
            return null;
        }

        foreach (var follower in followers)
        {
            var name = follower.Name.Value;
            _heard[name] = follower.LastAnswerAgo is { } ago ? now - ago : _heard.GetValueOrDefault(name, now);
        }

        if (now - (_leadsSince ??= now) <= limit)
        {
            return null; // this node has not led for long enough to call others silent
        }

        List<string> silent = [.. _heard.Where(node => now - node.Value >= limit).Select(node => node.Key)];
        return _last is not null && silent.SequenceEqual(_last) ? null : (_last = silent);
    }
}
