using RestReplicas.Storage.Constraints;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>The counts of some documents of a bulk change, with the first of those that are left unchanged.</summary>
public sealed record Tally(BulkCounts Counts)
{
    public const int MaxNamed = 100;

    public static readonly Tally None = new(default(BulkCounts));

    /// <summary>The first documents that are skipped, kept, or left out as invalid.</summary>
    public IReadOnlyList<UnfitDocument> Unfit { get; init; } = [];

    /// <summary>The first documents that would break a unique index.</summary>
    public IReadOnlyList<Conflict> Conflicting { get; init; } = [];

    public Tally Add(Tally more) => new(Counts.Add(more.Counts))
    {
        Unfit = [.. Unfit.Concat(more.Unfit).Take(MaxNamed)],
        Conflicting = [.. Conflicting.Concat(more.Conflicting).Take(MaxNamed)],
    };
}

/// <summary>A document that a bulk change or a restore has left unchanged.</summary>
/// <param name="Id">The document's id.</param>
/// <param name="Reason">Why the document was left unchanged.</param>
public sealed record UnfitDocument(string Id, string Reason);
