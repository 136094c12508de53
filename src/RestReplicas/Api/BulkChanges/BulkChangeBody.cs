using RestReplicas.Documents.BulkChanges;
using RestReplicas.Storage.Constraints;

namespace RestReplicas.Api.BulkChanges;

/// <summary>The response to a change of all documents that match filters.</summary>
public sealed record BulkChangeBody
{
    /// <summary>The number of documents that were deleted. An undo has it if it has deleted some that its request created.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Deleted { get; init; }

    /// <summary>The number of documents that were changed; only for a patch.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Patched { get; init; }

    /// <summary>
    /// The number of documents that were not changed because the patch does not fit them, or its result would break a rule.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Unfit { get; init; }

    /// <summary>The first ten of the unfit documents. The response to a repeated request may name fewer.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<UnfitDocument>? UnfitDocuments { get; init; }

    /// <summary>The number of documents that were restored; only for a restore.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Restored { get; init; }

    /// <summary>The number of documents that a restore has left as they are.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Skipped { get; init; }

    /// <summary>The first 100 documents that a restore has skipped; a preview lists all. A repeated request may name fewer.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<UnfitDocument>? SkippedDocuments { get; init; }

    /// <summary>The number of documents that were not restored because they would break a unique index.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Conflicts { get; init; }

    /// <summary>The first 100 of the conflicting documents. A repeated request may name fewer.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Conflict>? Conflicting { get; init; }

    /// <summary>The number of restored documents that do not fit the present schema.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Invalid { get; init; }

    /// <summary>
    /// True if a restore has left out a document that it should have restored. A restore of deleted documents is not incomplete because
    /// others still exist.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Incomplete { get; init; }

    /// <summary>Null if the change is finished. Otherwise the response is a part: send the request again with this as cursor.</summary>
    public string? Next { get; init; }

    /// <summary>If nothing matches, a possible reason, such as a misspelt field.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Hint { get; init; }
}
