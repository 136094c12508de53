using RestReplicas.Api.Cluster;
using RestReplicas.Common;
using RestReplicas.Replication;
using RestReplicas.Telemetry;

namespace RestReplicas.Api.Neighbours;

/// <summary>
/// Keeps the leaders of neighbouring clusters on different machines, because a leader has more work than a follower. Each leader decides
/// only for itself (<see cref="LeaderBalance"/>), and transfers leadership as an operator would.
/// </summary>
internal sealed partial class LeaderSpreader(
    Node node, ClusterOptions options, NeighbourClusters neighbours, ClusterStatusCollector cluster, EventJournal journal,
    ILogger<LeaderSpreader> log) : PollingService(TimeSpan.FromSeconds(5))
{
    /// <summary>The time after an operator's transfer in which the leader is not moved.</summary>
    private static readonly TimeSpan OperatorsChoice = TimeSpan.FromHours(1);

    private long? _since;

    /// <summary>A move must be an improvement for this long, so that elections are over; also the minimum time between two moves.</summary>
    internal TimeSpan Patience { get; init; } = TimeSpan.FromMinutes(1);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        options.Neighbours.Count == 0 ? Task.CompletedTask : base.ExecuteAsync(stoppingToken);

    protected internal override async Task Poll(CancellationToken stopping)
    {
        await neighbours.Update(stopping);
        var status = node.Status;
        if (!status.Leads || FindMove(status.View.Configuration!.Voters.Select(voter => voter.Name.Value)) is not { } wanted)
        {
            _since = null;
            return;
        }

        _since ??= Stopwatch.GetTimestamp();
        if (Stopwatch.GetElapsedTime(_since.Value) >= Patience * (1 + wanted.Before) && FindMove(await FindSuccessors()) is { } move)
        {
            _since = null;
            await HandOver(move);
        }
    }

    private LeaderMove? FindMove(IEnumerable<string> voters) =>
        LeaderBalance.Find(options.Name, node.Status.Name.Value, neighbours.Known, voters);

    /// <summary>The voters that can take over immediately; none if an operator has chosen this leader.</summary>
    private async Task<IEnumerable<string>> FindSuccessors()
    {
        var nodes = (await cluster.Take(CancellationToken.None)).Nodes;
        var now = DateTime.UtcNow;
        return nodes.Any(other => now - other.HandedOver < OperatorsChoice) ? []
            : node.Status.View.Followers.Where(follower => follower.IsWell).Select(follower => follower.Name.Value)
                .Intersect(nodes.Where(other => other is { Reachable: true, Draining: not true }).Select(other => other.Name));
    }

    private async Task HandOver(LeaderMove move)
    {
        var why =
            $"{node.Status.Name} leads {move.Led} of the clusters on these machines, "
            + $"and {move.To} {(move.LedThere == 0 ? "none" : move.LedThere)}.";
        LogHandsOver(log, move.To, why);
        journal.Add(EventJournal.Transfer, new { to = move.To, why });
        await node.Transfer(new(move.To), CancellationToken.None);
    }

    [LoggerMessage(LogLevel.Information, "Hands leadership over to {Successor}: {Why}")]
    private static partial void LogHandsOver(ILogger log, string successor, string why);
}
