using RestReplicas.Storage.Constraints;
using RestReplicas.Storage.Indexes;

namespace RestReplicas.Api.Indexes;

/// <summary>The definition of an index, for the OpenAPI document. It has either <c>path</c> or <c>paths</c>.</summary>
/// <param name="Path">The path of the indexed values in a document: names separated by dots.</param>
/// <param name="Paths">Up to four paths. With <c>[]</c>, they lead into one array: <c>lines[].sku</c>.</param>
/// <param name="Unique">Whether no two documents may have the same value.</param>
/// <param name="IgnoreCase">Whether a unique index takes strings for equal that differ only in case.</param>
/// <param name="Where">Filters as in a list, with eq, ne, in or exists. A unique index concerns only the documents that match.</param>
/// <param name="Filter">In place of <c>where</c>: a filter in JSON, without $regex, $like and paths that begin with a dot.</param>
public sealed record IndexPath(
    string? Path = null,
    IReadOnlyList<string>? Paths = null,
    bool? Unique = null,
    bool? IgnoreCase = null,
    string? Where = null,
    IReadOnlyDictionary<string, JsonElement>? Filter = null);

/// <summary>The response to <c>GET /v1/{collection}/_indexes</c>.</summary>
/// <param name="Indexes">The indexes of the collection.</param>
public sealed record IndexesBody(IReadOnlyList<IndexBody> Indexes);

/// <summary>An index.</summary>
/// <param name="Name">The index's name.</param>
/// <param name="Path">The first of its paths.</param>
/// <param name="Version">The position of the write that defined it.</param>
/// <param name="State">
/// <c>building</c>, or <c>ready</c> once this node uses the index. Before that, a unique index is <c>checking</c> the stored documents,
/// and has <c>failed</c> if they break it.
/// </param>
/// <param name="Progress">How much of the index this node has built, or how many of the documents are checked, from 0 to 1.</param>
/// <param name="Paths">The paths of the indexed values.</param>
/// <param name="Unique">Whether no two documents may have the same value.</param>
public sealed record IndexBody(
    string Name, string Path, string Version, string State, double Progress, IReadOnlyList<string> Paths, bool Unique)
{
    /// <summary>Whether the case of letters is ignored; only for a unique index.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? IgnoreCase { get; init; }

    /// <summary>The filters that select the documents of a unique index; missing if it concerns all, or has a <c>filter</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Where { get; init; }

    /// <summary>The same as a filter in JSON, if the index was defined with one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, JsonElement>? Filter { get; init; }

    /// <summary>
    /// Why a unique index may enforce nothing, or an index may miss the elements of an array. It is text for people, and may change.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Hint { get; init; }

    /// <summary>If the index has failed: two documents with the same value, or one with too many values.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Ids { get; init; }

    public static IndexBody Of(StoredIndex index)
    {
        var unique = index.Unique;
        var (state, progress) = unique?.State switch
        {
            ConstraintState.Checking => ("checking", unique.Progress),
            ConstraintState.Failed => ("failed", unique.Progress),
            _ => (index.Progress is null ? "ready" : "building", index.Progress ?? 1),
        };
        return new(index.Name, index.Paths[0], index.Version.ToString(), state, Math.Round(progress, 2), index.Paths, unique is not null)
        {
            IgnoreCase = unique?.Definition.IgnoresCase,
            Where = unique?.Definition.Where is { IsJson: false, Text: { Length: > 0 } where } ? where : null,
            Filter = unique?.Definition.Where is { IsJson: true } filter ? FieldsOf(filter.Text) : null,
            Ids = unique?.State == ConstraintState.Failed ? unique.BrokenBy : null,
        };
    }

    private static Dictionary<string, JsonElement> FieldsOf(string json) =>
        JsonElement.Parse(json, new JsonDocumentOptions { MaxDepth = WhereClause.MaxLength })
            .EnumerateObject().ToDictionary(field => field.Name, field => field.Value);
}
