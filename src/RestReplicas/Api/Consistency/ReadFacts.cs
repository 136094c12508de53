using RestReplicas.Replication;
using RestReplicas.Replication.Status;

namespace RestReplicas.Api.Consistency;

/// <summary>The facts about a node that decide a read, all from one <see cref="NodeStatus"/>.</summary>
/// <param name="Last">The last position in the node's log.</param>
/// <param name="Staleness">The staleness bound; null if unknown.</param>
internal readonly record struct ReadFacts(Term Term, Position Applied, Position Last, TimeSpan? Staleness)
{
    public bool Leads { get; init; }

    public bool IsDamaged { get; init; }

    public bool IsStopping { get; init; }

    /// <inheritdoc cref="Node.AwaitsData"/>
    public bool AwaitsData { get; init; }

    /// <inheritdoc cref="NodeStatus.SeeksLeader"/>
    public bool SeeksLeader { get; init; }

    /// <summary>Whether the node has closed its store, and knows the leader only from its peers.</summary>
    public bool HasFoundLeader { get; init; }

    public static ReadFacts Of(INodeView node, NodeStatus status) =>
        new(status.View.Term, status.Applied, status.View.Last, status.View.Freshness?.Staleness(node.Now))
        {
            Leads = status.Leads,
            IsDamaged = status.Damage is not null,
            IsStopping = status.Draining,
            AwaitsData = node.AwaitsDataIn(status),
            SeeksLeader = status.SeeksLeader,
            HasFoundLeader = status.FoundLeader is not null,
        };
}
