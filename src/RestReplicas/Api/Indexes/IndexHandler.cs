using RestReplicas.Api.Consistency;
using RestReplicas.Api.Documents;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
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

        if (IndexRequest.Read(body.Bytes, out var error) is not var (paths, hint))
        {
            return Problems.InvalidDocument(error);
        }

        return await Execute(new Change.PutIndex(collection, name, paths.Text, paths.Level), body.Bytes, context, hint);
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

    private async Task<IResult> Execute(Change change, ReadOnlyMemory<byte> body, HttpContext context, string? hint = null)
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

        var write = new DocumentWriteRequest(change, conditions with { Return = ReturnPreference.Unstated }, hint);
        var answer = await writes.Execute(context, write);
        return answer is Problem { Status: StatusCodes.Status404NotFound } missing ? missing with { Detail = Missing } : answer;
    }
}

/// <summary>The definition of an index, for the OpenAPI document. It has either <c>path</c> or <c>paths</c>.</summary>
/// <param name="Path">The path of the indexed values in a document: names separated by dots.</param>
/// <param name="Paths">Up to four paths, of which one can end with <c>[]</c>.</param>
public sealed record IndexPath(string? Path, IReadOnlyList<string>? Paths = null);

/// <summary>The answer to <c>GET /v1/{collection}/_indexes</c>.</summary>
public sealed record IndexesBody(IReadOnlyList<IndexBody> Indexes);

/// <summary>An index.</summary>
/// <param name="Path">The first of its paths.</param>
/// <param name="Version">The position of the write that defined it.</param>
/// <param name="State"><c>building</c>, or <c>ready</c> once this node uses the index.</param>
/// <param name="Progress">How much of the index this node has built, from 0 to 1.</param>
/// <param name="Paths">The paths of the indexed values.</param>
public sealed record IndexBody(string Name, string Path, string Version, string State, double Progress, IReadOnlyList<string> Paths)
{
    public static IndexBody Of(StoredIndex index) => new(
        index.Name,
        index.Paths[0],
        index.Version.ToString(),
        index.Progress is null ? "ready" : "building",
        Math.Round(index.Progress ?? 1, 2),
        index.Paths);
}
