namespace RestReplicas.Documents.Patches;

/// <summary>A patch, and the one document that it is for. An upsert may name that document by a unique value in place of an id.</summary>
/// <param name="put">The change without its body. If it has no expiry, the document keeps its own.</param>
public sealed class TargetedPatch(Change.Put put, Patch patch)
{
    /// <summary>The id of a target until its unique value has been looked up.</summary>
    public const string UnknownId = "";

    private bool _waitsForQueued;

    public Patch Patch => patch;

    /// <summary>The change without its body, with the id that is locked.</summary>
    public Change.Put Target { get; private set; } = put;

    /// <summary>The conditions that the document must meet; null if there are none.</summary>
    public DocumentFilter? Where { get; init; }

    /// <summary>The deletion or check that takes the patch's place if the document meets the conditions; null for a patch.</summary>
    public Change? Instead { get; init; }

    /// <summary>The upsert that creates a missing document; null if the document must exist.</summary>
    public Upsert? Upsert { get; init; }

    /// <summary>Whether a search has found the document. If it no longer matches, that is no refusal for the log.</summary>
    public bool IsCandidate { get; init; }

    /// <summary>The last place in the search's order at which a candidate is still taken; null for any.</summary>
    public OrderBound? Bound { get; init; }

    public bool IsByValue { get; } = put.Id == UnknownId;

    /// <summary>The memory of the filters in the conditions and in the update.</summary>
    public long FilterBytes => (Where?.Bytes ?? 0) + ((patch as Patch.Update)?.FilterBytes ?? 0);

    /// <summary>The id that the next try locks.</summary>
    internal string NextId { get; private set; } = put.Id;

    /// <summary>Whether the write may be computed from queued puts. Otherwise it holds its locks until it is applied.</summary>
    internal bool CanFollowQueued =>
        Instead is null && !_waitsForQueued && Where?.NeedsCommitted != true && Bound?.NeedsCommitted != true;

    /// <summary>Ends a computation that has found another target, or that needs the outcome of the target's queued puts.</summary>
    internal Computation TryAgainAt(string id, bool waitsForQueued)
    {
        NextId = id;
        _waitsForQueued = waitsForQueued;
        return Computation.Of(new DocumentRefusal.NeedsLocks());
    }

    internal void ChangeTarget() => Target = Target with { Id = NextId };
}
