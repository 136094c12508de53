namespace RestReplicas.Client.Json;

/// <summary>An error of the cluster (RFC 9457).</summary>
/// <param name="Outcome">Whether a write happened: <c>none</c>, <c>committed</c> or <c>unknown</c>.</param>
/// <param name="Current">With <c>precondition-failed</c>, the version that was found.</param>
/// <param name="Path">JSON Pointer to the invalid part of the body: <c>/operations/3/document</c>.</param>
/// <param name="Index">With <c>not-unique</c>, the name of the unique index.</param>
/// <param name="Holder">With <c>not-unique</c>, the id of the document that has the value.</param>
/// <param name="Ids">With <c>not-unique</c> for a new index, stored documents that break it.</param>
/// <param name="Errors">With <c>schema-violation</c>, the places that do not fit.</param>
internal sealed record Problem(
    string? Type = null,
    string? Detail = null,
    string? Outcome = null,
    string? Position = null,
    string? Current = null,
    int? Operation = null,
    string? Path = null,
    string? Index = null,
    string? Holder = null,
    IReadOnlyList<string>? Ids = null,
    IReadOnlyList<ProblemError>? Errors = null,
    string? Parameter = null,
    string? Target = null)
{
    /// <summary>The index of the refused operation. If the operation could not be read, only the path contains its index.</summary>
    [JsonIgnore]
    public int? OperationAtFault => Operation ?? (Path?.Split('/') is ["", "operations", var number, ..] ? ParseIndex(number) : null);

    /// <summary>The index of the refused operation within a JSON Patch of a batch.</summary>
    [JsonIgnore]
    public int? OperationInBatchedPatch => Path?.Split('/') is ["", "operations", _, "patch", var number, ..] ? ParseIndex(number) : null;

    /// <summary>The index of the filter in an update's <c>$require</c> that the document does not meet.</summary>
    [JsonIgnore]
    public int? UnmetRequirement => Target?.Split('/') is ["$require", var number] ? ParseIndex(number) : null;

    private static int? ParseIndex(string number) =>
        int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var index) ? index : null;
}

internal sealed record ProblemError(string? Pointer, string? Detail);

internal sealed record IndexDefinition(string Path);

/// <summary>The answer to the definition of an index or a schema.</summary>
internal sealed record ConstraintResponse(string? Hint);

/// <summary>The response to one request of a deletion, a patch or a restore. Its counts begin at the request's cursor.</summary>
internal interface IBulkChangePart
{
    /// <summary>The number of changed documents.</summary>
    long Changed { get; }

    /// <summary>The cursor with which the change continues; null if it has finished.</summary>
    string? Next { get; }
}

internal sealed record DeletionResponse(long Deleted, string? Next) : IBulkChangePart
{
    long IBulkChangePart.Changed => Deleted;
}

internal sealed record PatchResponse(long Patched, long Unfit, IReadOnlyList<SkippedDocument>? UnfitDocuments, string? Next)
    : IBulkChangePart
{
    long IBulkChangePart.Changed => Patched;
}

internal sealed record BatchResponse(string Position);

internal sealed record WriteResponse(string Version);

/// <param name="Next">The cursor of the next page; null on the last one.</param>
internal sealed record ListPage(IReadOnlyList<ListItem> Items, string? Next, string? Hint = null);

internal sealed record ListItem(
    string Id,
    string Version,
    DateTimeOffset UpdatedAt,
    DateTimeOffset? ExpiresAt,
    JsonRange Document,
    DateTimeOffset? Until = null,
    string? UpdatedBy = null,
    string? DeletedBy = null);

/// <param name="Next">The cursor of the next page or step; null after the last.</param>
/// <param name="MayBeIncomplete">Only a leader of 1.0.2776 sends this, where later ones refuse the restore.</param>
internal sealed record RestoreResponse(
    long Restored,
    long Deleted,
    long Skipped,
    IReadOnlyList<SkippedDocument>? SkippedDocuments,
    long Conflicts,
    IReadOnlyList<RestoreConflict>? Conflicting,
    long Invalid,
    bool Incomplete,
    bool MayBeIncomplete,
    string? Next) : IBulkChangePart
{
    long IBulkChangePart.Changed => Restored + Deleted;
}

/// <param name="Next">The cursor of the next page; null on the last one. The next page may contain the same groups again.</param>
internal sealed record SummaryPage(IReadOnlyList<DocumentGroup> Items, string? Next, string? Hint = null);

/// <param name="Next">The position from which to continue.</param>
/// <param name="Emptied">
/// Collections that were emptied before these events; with <c>since=now</c>, those whose documents are not all reported as deleted yet.
/// </param>
internal sealed record ChangePage(IReadOnlyList<ChangeEvent> Events, string Next, IReadOnlyList<string> Emptied);

internal sealed record ServerList(IReadOnlyList<ListedServer> Servers);

internal sealed record ListedServer(string Url);

/// <param name="Changes">More than one for a batch.</param>
internal sealed record ChangeEvent(string Position, IReadOnlyList<DocumentChange> Changes);

internal sealed record DocumentChange(
    string Collection,
    string Id,
    string Kind,
    string Version,
    DateTimeOffset UpdatedAt,
    DateTimeOffset? ExpiresAt,
    JsonRange? Document,
    string? UpdatedBy = null,
    string? DeletedBy = null,
    JsonRange? Previous = null,
    bool PreviousUnknown = false,
    FilterMatch? Matched = null);

/// <summary>MaxDepth allows the deepest documents that a cluster can be configured to accept.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, MaxDepth = 1024)]
[JsonSerializable(typeof(Problem))]
[JsonSerializable(typeof(ServerList))]
[JsonSerializable(typeof(BatchResponse))]
[JsonSerializable(typeof(WriteResponse))]
[JsonSerializable(typeof(IndexDefinition))]
[JsonSerializable(typeof(ConstraintResponse))]
[JsonSerializable(typeof(DeletionResponse))]
[JsonSerializable(typeof(PatchResponse))]
[JsonSerializable(typeof(Guid))] // for the values of typed ids
[JsonSerializable(typeof(ListPage))]
[JsonSerializable(typeof(RestoreResponse))]
[JsonSerializable(typeof(ChangePage))]
[JsonSerializable(typeof(SummaryPage))]
internal sealed partial class WireFormat : JsonSerializerContext
{
    /// <summary>Formats a lifetime, rounded up to whole seconds.</summary>
    public static string Write(TimeSpan lifetime) => $"{(long)Math.Ceiling(lifetime.TotalSeconds)}s";

    /// <summary>Formats a time as the cluster does, without characters that a URL would have to escape.</summary>
    public static string Write(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}
