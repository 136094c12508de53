using RestReplicas.Api.Consistency;
using RestReplicas.Api.Documents;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Documents.Json;
using RestReplicas.Storage;
using RestReplicas.Storage.State;

namespace RestReplicas.Api.Indexes;

/// <summary>Index definitions are replicated like documents. Every node builds the index itself, and reports its own progress.</summary>
public sealed class IndexHandler(
    ReadCoordinator reads,
    WriteCoordinator writes,
    DocumentReader reader,
    RequestBodyReader bodies,
    DocumentOptions limits,
    WriteOptions options)
{
    private const string Missing = "The collection has no index with that name.";

    public async Task<IResult> Put(string collection, string name, HttpContext context)
    {
        var body = await bodies.Read(context.Request, limits);
        if (body.Problem is { } bodyProblem)
        {
            return bodyProblem;
        }

        if (ReadPath(body.Bytes, out var path) is { } error)
        {
            return Problems.InvalidDocument(error);
        }

        return await Execute(new Change.PutIndex(collection, name, path!.Text, path.NeedsMoreIndexPaths), body.Bytes, context);
    }

    public Task<IResult> Delete(string collection, string name, HttpContext context) =>
        Execute(new Change.DeleteIndex(collection, name), default, context);

    public Task<IResult> List(string collection, HttpContext context) => reads.Serve(context, () =>
    {
        var (applied, indexes) = reader.Indexes(collection);
        return (applied, TypedResults.Ok(new IndexesBody([.. indexes.Select(IndexBody.Of)])));
    });

    public Task<IResult> Get(string collection, string name, HttpContext context) => reads.Serve(context, () =>
    {
        var (applied, indexes) = reader.Indexes(collection);
        var found = indexes.FirstOrDefault(index => index.Name == name);
        return (applied, found is null ? Problems.NotFound(Missing) : TypedResults.Ok(IndexBody.Of(found)));
    });

    private async Task<IResult> Execute(Change change, ReadOnlyMemory<byte> body, HttpContext context)
    {
        var path = $"/v1/{change.Collection}/_indexes/{change.Id}";
        if (WriteConditions.Read(context.Request, path, body, options, out var conditions) is { } problem)
        {
            return problem;
        }

        if (EntityTags.HeaderOfCondition(context.Request) is { } condition)
        {
            return Problems.InvalidRequest(condition, "An index has no version to compare: PUT replaces any existing definition.");
        }

        var write = new DocumentWriteRequest(change, conditions with { Return = ReturnPreference.Unstated });
        var answer = await writes.Execute(context, write);
        return answer is Problem { Status: StatusCodes.Status404NotFound } missing ? missing with { Detail = Missing } : answer;
    }

    /// <summary>Returns the error in the body, or null.</summary>
    private static ValidationError? ReadPath(byte[] body, out MemberPath? path)
    {
        path = null;
        var detail = """The body must contain one path, and nothing else: {"path": "customer.country"}.""";
        using var json = JsonDocument.Parse(body, new JsonDocumentOptions { MaxDepth = 1024 });
        if (json.RootElement.EnumerateObject().ToList() is not [{ Name: "path", Value.ValueKind: JsonValueKind.String } only])
        {
            return new(detail, 0, "");
        }

        path = MemberPath.Parse(only.Value.GetString(), out detail);
        return path is null ? new(detail, 0, "/path") : null;
    }
}

/// <summary>The definition of an index, for the OpenAPI document.</summary>
/// <param name="Path">The path of the indexed values in a document: names separated by dots.</param>
public sealed record IndexPath(string Path);

/// <summary>The answer to <c>GET /v1/{collection}/_indexes</c>.</summary>
public sealed record IndexesBody(IReadOnlyList<IndexBody> Indexes);

/// <summary>An index.</summary>
/// <param name="Path">The path of the indexed values.</param>
/// <param name="Version">The position of the write that defined it.</param>
/// <param name="State"><c>building</c>, or <c>ready</c> once this node uses the index.</param>
/// <param name="Progress">How much of the index this node has built, from 0 to 1.</param>
public sealed record IndexBody(string Name, string Path, string Version, string State, double Progress)
{
    public static IndexBody Of(StoredIndex index) => new(
        index.Name,
        index.Path,
        index.Version.ToString(),
        index.Progress is null ? "ready" : "building",
        Math.Round(index.Progress ?? 1, 2));
}
