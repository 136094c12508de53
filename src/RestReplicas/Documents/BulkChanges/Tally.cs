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

    public static readonly Tally None = new(0, 0, 0, []);

    /// <summary>The first documents that are skipped, or left out as invalid. Steps do not store them in the log.</summary>
    public IReadOnlyList<UnfitDocument> Unfit { get; init; } = [];

    [JsonIgnore]
    public bool IsEmpty => this is { Skipped: 0, ConcernsConstraints: false };

    [JsonIgnore]
    public bool ConcernsConstraints => Invalid > 0 || Conflicts > 0;

    public Tally Add(Tally more) => new(
        Skipped + more.Skipped,
        Invalid + more.Invalid,
        Conflicts + more.Conflicts,
        [.. Conflicting.Concat(more.Conflicting).Take(MaxNamed)])
    {
        Unfit = [.. Unfit.Concat(more.Unfit).Take(MaxNamed)],
    };
}

/// <summary>A document that a bulk change or a restore has left unchanged.</summary>
/// <param name="Id">The document's id.</param>
/// <param name="Reason">Why the document was left unchanged.</param>
public sealed record UnfitDocument(string Id, string Reason);
