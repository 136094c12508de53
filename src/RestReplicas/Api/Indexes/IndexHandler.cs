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
using RestReplicas.Scheduling;
using RestReplicas.Storage.Constraints;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Indexes;

/// <summary>Index definitions are replicated like documents. Every node builds the index itself, and reports its own progress.</summary>
public sealed class IndexHandler(
    INodeView node,
    ReadCoordinator reads,
    WriteCoordinator writes,
    DocumentReader reader,
    RequestBodyReader bodies,
    RequestWork work,
    QueryRunner runner,
    DocumentOptions limits,
    WriteOptions options)
{
    private const string Missing = "The collection has no index with that name.";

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
            return await Define(new Change.PutIndex(collection, name, request.Paths!.Text));
        }

        var deadline = Deadline.After(conditions.Timeout * WaitingShare);
        var put = new ConstraintChange.PutUniqueIndex(collection, name, unique.LoggedText);
        var answer = await Define(put);
        return answer is WriteResponse written ? await WaitForCheck(put, written, deadline, context) : answer;

        async Task<IResult> Define(Change change)
        {
            var index = new NewIndex(change, request, mayRead: ApiKey.Of(context)?.Has(KeyScopes.Read) != false, reader, runner);
            return await writes.Execute(context, new NewIndexRequest(change, index, conditions));
        }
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

    private List<IndexBody> Describe(string collection, IEnumerable<StoredIndex> indexes)
    {
        var sample = DocumentSample.Read(reader, collection);
        return [.. indexes.Select(index => IndexBody.Of(index) with { Hint = HintOf(collection, index, sample) })];
    }

    /// <summary>Returns a hint if no document holds a value of a unique index, or if an index does not look into an array.</summary>
    private string? HintOf(string collection, StoredIndex stored, DocumentSample sample)
    {
        var unique = reader.Constraints[collection].Find(stored.Name);
        if (unique is { Row.State: ConstraintState.Ready } && !reader.HasUniqueEntries(unique.Row.Number) && sample.Count > 0)
        {
            return IndexHints.OfNoHolders(unique.Definition, sample);
        }

        if (unique?.Definition is { IgnoresCase: true } definition && definition.Collation < reader.Collation)
        {
            return "This index is from before an upgrade, and ignores only the case of A to Z. "
                + "Create it again under another name, and then delete this one.";
        }

        return IndexHints.OfArrays(IndexPaths.Parse(string.Join(',', stored.Paths))!, sample);
    }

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

        return written;

        ConstraintRow? Find() => reader.Constraints[put.Collection].Find(put.Name)?.Row;
    }
}
