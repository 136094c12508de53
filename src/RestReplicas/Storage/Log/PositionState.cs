namespace RestReplicas.Storage.Log;

/// <summary>The state of the entry at a position, as far as this node knows it.</summary>
public abstract record PositionState
{
    /// <param name="Outcome">Null for entries that are not commands.</param>
    public sealed record Committed(Outcome? Outcome) : PositionState;

    /// <summary>Committed, but its outcome was trimmed from this node's log.</summary>
    public sealed record Forgotten : PositionState;

    /// <summary>In this node's log, but not applied yet.</summary>
    public sealed record Pending : PositionState;

    /// <summary>Never committed: the term of the position contradicts the applied entries.</summary>
    public sealed record Lost : PositionState;

    /// <summary>Above the applied index, and not in this node's log.</summary>
    public sealed record Unknown : PositionState;
}
