using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Limits;
using RestReplicas.Replication;
using RestReplicas.Telemetry;

namespace RestReplicas.Api.Cluster;

/// <summary>
/// Handles GET <c>/cluster/events</c>: the cluster's status as this node sees it, as server-sent events. Each event contains the whole
/// status and names the members that changed, so clients need no earlier events and miss nothing important when they reconnect. The other
/// events of the journal are sent under their names.
/// </summary>
public sealed class ClusterEventsHandler(
    INodeView node, EventJournal journal, IHostApplicationLifetime lifetime, ChangeOptions options, Admission admission,
    ILogger<ClusterEventsHandler> log)
{
    /// <summary>The interval for polling the status, which costs the node's loop nothing.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    public async Task<IResult> Get(HttpContext context)
    {
        if (admission.Hold(context, Resource.ClusterEvents) is { } full)
        {
            return full;
        }

        await ServerSentEventWriter.Answer(context, options.SendLimit, log, Follow, lifetime.ApplicationStopping);
        return TypedResults.Empty;
    }

    private async Task Follow(ServerSentEventWriter events, CancellationToken cancelled)
    {
        JsonObject? last = null;
        var sentAt = 0L;
        for (var told = journal.Last; ; await Task.Delay(Interval, cancelled))
        {
            var status = node.Status;
            var members = ClusterEvent.MembersOf(status);
            var changed = ClusterEvent.Compare(last, members);
            if (last is null || changed.Count > 0)
            {
                var whole = ClusterEvent.Of(members, changed);
                whole.Insert(0, "node", status.Name.Value);
                events.Write(null, null, whole);
                last = members;
                sentAt = Stopwatch.GetTimestamp();
            }
            else if (Stopwatch.GetElapsedTime(sentAt) >= options.Heartbeat)
            {
                events.Comment();
                sentAt = Stopwatch.GetTimestamp();
            }

            var latest = journal.Last;
            foreach (var named in journal.After(told).Where(e => e.Name != EventJournal.Status && e.Number <= latest))
            {
                events.Write(named.Name, null, new RawJson(named.Json));
            }

            told = latest;
            await events.Flush(cancelled);
        }
    }
}
