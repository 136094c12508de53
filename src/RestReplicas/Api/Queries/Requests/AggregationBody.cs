namespace RestReplicas.Api.Queries.Requests;

/// <summary>The result of an aggregation, or a part of it.</summary>
/// <param name="Items">The groups, in the order of <c>sort</c>, and then of their values.</param>
/// <param name="Next">
/// Null, unless you have asked for parts: then the <c>cursor</c> for the remaining documents, whose groups you add to these.
/// </param>
/// <param name="Hint">Why a result may not be the expected one. It is text for people, and may change.</param>
public sealed record AggregationBody(
    IReadOnlyList<AggregationItem> Items,
    string? Next,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Hint);

/// <summary>Documents with the same values.</summary>
/// <param name="By">The values, by the paths that <c>group</c> names.</param>
/// <param name="Count">The number of documents.</param>
/// <param name="Sum">The exact sums, by the paths that <c>sum</c> and <c>.avg</c> name.</param>
/// <param name="Min">The least numbers, by path; none if there is no number.</param>
/// <param name="Max">The greatest numbers, by path; none if there is no number.</param>
/// <param name="Avg">The averages, by path; none if there is no number, or if the documents take several pages.</param>
/// <param name="Skipped">The number of documents without a number at the path, or with one too long for increment, by path.</param>
public sealed record AggregationItem(
    IReadOnlyDictionary<string, JsonElement> By,
    long Count,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyDictionary<string, JsonElement>? Sum,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyDictionary<string, JsonElement>? Min,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyDictionary<string, JsonElement>? Max,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyDictionary<string, JsonElement>? Avg,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyDictionary<string, long>? Skipped);
