using RestReplicas.Storage.Constraints;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>The documents of a bulk change that are not as the client wants them.</summary>
/// <param name="Skipped">The number of documents that the operation skipped.</param>
/// <param name="Invalid">The number of documents that do not fit the schema.</param>
/// <param name="Conflicts">The number of documents that were left out because they would break a unique index.</param>
/// <param name="Conflicting">The first of the conflicting documents.</param>
public sealed record Tally(int Skipped, int Invalid, int Conflicts, IReadOnlyList<Conflict> Conflicting)
{
    public const int MaxNamed = 100;

    public const int MaxExplained = 10;

    public static readonly Tally None = new(0, 0, 0, []);

    /// <summary>The first skipped or invalid documents. The log does not store them.</summary>
    public IReadOnlyList<UnfitDocument> Unfit { get; init; } = [];

    public bool IsEmpty => this is { Skipped: 0, ConcernsConstraints: false };

    public bool ConcernsConstraints => Invalid > 0 || Conflicts > 0;

    public Tally Add(Tally more) => new(
        Skipped + more.Skipped,
        Invalid + more.Invalid,
        Conflicts + more.Conflicts,
        [.. Conflicting.Concat(more.Conflicting).Take(MaxNamed)])
    {
        Unfit = [.. Unfit.Concat(more.Unfit).Take(MaxExplained)],
    };
}

/// <summary>A document that a bulk patch has left unchanged.</summary>
/// <param name="Id">The document's id.</param>
/// <param name="Reason">Why the patch does not fit the document.</param>
public sealed record UnfitDocument(string Id, string Reason);
