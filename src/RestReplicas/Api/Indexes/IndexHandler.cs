using RestReplicas.Api.Access;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Documents;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Queries.Hints;
using RestReplicas.Common;
using RestReplicas.Replication;
using RestReplicas.Storage.Constraints;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Indexes;

/// <summary>Index definitions are replicated like documents. Every node builds the index itself, and reports its own progress.</summary>
public sealed class IndexHandler(
    Node node,
    ReadCoordinator reads,
    WriteCoordinator writes,
    DocumentReader reader,
    RequestBodyReader bodies,
    RequestWork work,
    DocumentOptions limits,
    WriteOptions options)
{
    private const string Missing = "The collection has no index with that name.";

    private const string StaysUnique = "The index is defined as unique, and nothing was changed. For a plain one, DELETE it first.";

    private const string KeepsFilter =
        "The index keeps its 'filter', which covers all documents that this 'where' selects, and may cover more. "
        + "To change the index, create it under another name, and then delete the old one.";

    /// <summary>The share of its timeout that a request waits for a unique index. A node that forwards it needs the rest.</summary>
    private const double WaitingShare = 0.9;

    public async Task<IResult> Put(string collection, string name, HttpContext context)
    {
        var body = await bodies.Read(context.Request, limits);
        if (body.Problem is { } bodyProblem)
        {
            return bodyProblem;
        }

        var request = await work.Run(context, body.Bytes.Length, () => new IndexRequest(body.Bytes));
        if (request.Error is { } error)
        {
            return Problems.InvalidDocument(error);
        }

        if (ReadConditions(collection, name, body.Bytes, context, out var conditions) is { } problem)
        {
            return problem;
        }

        if (request.Unique is not { } unique)
        {
            var plain = new Change.PutIndex(collection, name, request.Paths!.Text, request.Paths.Level);
            var hint = reader.Constraints[collection].Find(name) is null ? request.Hint : StaysUnique;
            var defined = await writes.Execute(context, new DocumentWriteRequest(plain, conditions, hint));
            return hint is null && defined is WriteResponse stored ? WithArrayHint(plain, request.Paths, stored, context) : defined;
        }

        var deadline = Deadline.After(conditions.Timeout * WaitingShare);
        var covering = FindCovering(collection, name, unique);
        var definition = covering ?? unique;
        var put = new ConstraintChange.PutUniqueIndex(collection, name, definition.Text) { Level = definition.Level };
        var write = new DocumentWriteRequest(put, conditions, covering is null ? request.Hint : KeepsFilter);
        var answer = await writes.Execute(context, write);
        return answer is WriteResponse written ? await WaitForCheck(put, written, deadline, context) : answer;
    }

    public async Task<IResult> Delete(string collection, string name, HttpContext context)
    {
        if (ReadConditions(collection, name, body: default, context, out var conditions) is { } problem)
        {
            return problem;
        }

        var answer = await writes.Execute(context, new DocumentWriteRequest(new Change.DeleteIndex(collection, name), conditions));
        return answer is Problem { Status: StatusCodes.Status404NotFound } missing ? missing with { Detail = Missing } : answer;
    }

    public Task<IResult> List(string collection, HttpContext context) => reads.Serve(context, () =>
    {
        var (applied, indexes) = reader.Indexes(collection);
        return (applied, TypedResults.Ok(new IndexesBody(Describe(collection, indexes))));
    });

    public Task<IResult> Get(string collection, string name, HttpContext context) => reads.Serve(context, () =>
    {
        var (applied, indexes) = reader.Indexes(collection);
        var found = Describe(collection, indexes.Where(index => index.Name == name));
        return (applied, found is [var body] ? TypedResults.Ok(body) : Problems.NotFound(Missing));
    });

    /// <summary>Returns the stored definition if it enforces the wanted one in another form; otherwise null.</summary>
    private UniqueDefinition? FindCovering(string collection, string name, UniqueDefinition wanted) =>
        reader.Constraints[collection].Find(name) is { Row.State: ConstraintState.Ready or ConstraintState.Checking } index
        && IndexCoverage.Covers(index.Definition, wanted)
            ? index.Definition
            : null;

    /// <summary>The hint tells of stored documents, so a key that may only write gets none.</summary>
    private WriteResponse WithArrayHint(Change.PutIndex put, IndexPaths paths, WriteResponse written, HttpContext context)
    {
        var mayRead = ApiKey.Of(context)?.Has(KeyScopes.Read) != false;
        return mayRead && IndexHints.OfArrays(paths, DocumentSample.Read(reader, put.Collection)) is { } hint
            ? written with { Body = WriteResponse.Json(new WrittenBody(put.Name, written.At.ToString(), hint)) }
            : written;
    }

    private List<IndexBody> Describe(string collection, IEnumerable<StoredIndex> indexes)
    {
        var sample = new Lazy<DocumentSample>(() => DocumentSample.Read(reader, collection));
        return [.. indexes.Select(index => IndexBody.Of(index) with { Hint = OfHolders(collection, index.Name, sample) })];
    }

    /// <summary>Returns a hint if the index is unique, and the collection has documents, of which none holds a value.</summary>
    private string? OfHolders(string collection, string name, Lazy<DocumentSample> sample) =>
        reader.Constraints[collection].Find(name) is { Row.State: not (ConstraintState.Checking or ConstraintState.Failed) } index
        && !reader.HasUniqueEntries(index.Row.Number)
        && sample.Value.Count > 0
            ? IndexHints.OfNoHolders(index.Definition, sample.Value)
            : null;

    private Problem? ReadConditions(
        string collection, string name, ReadOnlyMemory<byte> body, HttpContext context, out WriteConditions conditions)
    {
        if (WriteConditions.Read(context.Request, $"/v1/{collection}/_indexes/{name}", body, options, out conditions) is { } problem)
        {
            return problem;
        }

        conditions = conditions with { Return = ReturnPreference.Unstated };
        return EntityTags.HeaderOfCondition(context.Request) is { } condition
            ? Problems.InvalidRequest(condition, "An index has no version to compare: PUT replaces any existing definition.")
            : null;
    }

    /// <summary>Waits until the stored documents are checked, and reports the present state, also if the request is a repetition.</summary>
    private async Task<IResult> WaitForCheck(
        ConstraintChange.PutUniqueIndex put, WriteResponse written, Deadline deadline, HttpContext context)
    {
        bool IsChecked() => Find()?.State != ConstraintState.Checking;
        await node.WaitForStatus(status => status.Draining || IsChecked(), deadline.Remaining, context.RequestAborted);
        var constraint = Find();
        Problem? problem = constraint?.State switch
        {
            null => Problems.NotFound("The index was defined, but has been deleted since.") with { Outcome = Problems.Outcomes.Committed },
            ConstraintState.Failed => ApiKey.Disclose(context, Problems.IndexFailed(put.Name, constraint.BrokenBy)),
            _ => null,
        };
        if (problem is not null)
        {
            return problem with { Position = written.At, Replayed = written.Replayed };
        }

        if (constraint!.State == ConstraintState.Checking)
        {
            var location = $"/v1/{put.Collection}/_indexes/{put.Name}";
            return written with { Status = StatusCodes.Status202Accepted, Location = location, ETag = null };
        }

        if (OfHolders(put.Collection, put.Name, new(() => DocumentSample.Read(reader, put.Collection))) is not { } explained)
        {
            return written;
        }

        // The explanation names fields of stored documents.
        var hint = ApiKey.Of(context)?.Has(KeyScopes.Read) == false ? IndexHints.NoHolders : explained;
        return written with { Body = WriteResponse.Json(new WrittenBody(put.Name, written.At.ToString(), hint)) };

        ConstraintRow? Find() => reader.Constraints[put.Collection].Find(put.Name)?.Row;
    }
}
