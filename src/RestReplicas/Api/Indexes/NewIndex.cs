using RestReplicas.Api.Consistency;
using RestReplicas.Api.Documents;
using RestReplicas.Api.Queries.Hints;
using RestReplicas.Common;
using RestReplicas.Documents;
using RestReplicas.Documents.Locks;
using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Api.Indexes;

/// <summary>
/// Defines an index, unless the leader finds that it would not do what its author means. An index that exists is not judged, because
/// programs define theirs at every start.
/// </summary>
/// <param name="mayRead">Whether a refusal may name stored documents and fields.</param>
internal sealed class NewIndex(Change put, IndexRequest request, bool mayRead, DocumentReader reader, QueryRunner runner) : ComputedWrite
{
    private const string IfMeant = "If the field has that name, store a document with it first.";

    private static readonly QueryOrder NewestFirst = new([new SortPath(FieldPath.Id, Descending: true)]);

    public override IReadOnlyList<DocumentName> Locks => [];

    private bool Exists => request.Unique is null
        ? reader.Indexes(put.Collection).Indexes.Any(index => index.Name == put.Id && string.Join(',', index.Paths) == request.Paths!.Text)
        : reader.Constraints[put.Collection].Enforced.Any(index => index.Row.Name == put.Id);

    public override async ValueTask<Computation> Compute(ClientId client, Deadline deadline)
    {
        var ofSearches = Deadline.After(deadline.Remaining / 2);
        var refusal = await runner.Run(client, deadline, pause => Exists ? null : Judge(ofSearches, pause), CancellationToken.None);
        return refusal is null ? Computation.Of([put]) : Computation.Of(refusal with { Why = $"{refusal.Why} Nothing was changed." });
    }

    private DocumentRefusal.Unclear? Judge(Deadline deadline, QueryPause pause)
    {
        if (request.Unique is { } defined && IndexHints.OfForeignWhere(defined.Where) is { } advice)
        {
            return new("where", $"{advice} For a string as it is, put it in double quotes.");
        }

        var sample = DocumentSample.Read(reader, put.Collection);
        foreach (var path in request.Paths!.Paths.Where(path => !path.IsMetadata))
        {
            var hasField = new Filter.Field(path.Plain, ValueTest.Exists) { CrossesArrays = true };
            if ((request.ForeignPaths.GetValueOrDefault(path) ?? ExplainOtherStyle(path, sample)) is { } mistake && Find(hasField) is null)
            {
                return new("path", $"{mistake} {IfMeant}");
            }
        }

        if (request.Unique is not { } unique)
        {
            return null;
        }

        var arrays = new IgnoredArrays(unique);
        var found = arrays.Filter.Alternatives is [] ? null : Find(arrays.Filter, unique.Where.Filter);
        if (found is null || arrays.FindIn(found.Body) is not { } needed)
        {
            return null;
        }

        return new("path", (mayRead ? $"The document '{found.Id}' has an array. " : "") + arrays.Explain(put.Id, needed));

        StoredDocument? Find(params Filter[] filters)
        {
            var limits = new QueryLimits(Documents: 1, Rows: null, Bytes: null) { Time = deadline.Remaining, Pause = pause };
            var query = new DocumentQuery(put.Collection, filters, NewestFirst, After: null) { Limits = limits };
            return reader.List(query, CancellationToken.None).Result is QueryResult.Page { Items: [var first] } ? first : null;
        }
    }

    /// <summary>A plain index on a misspelt field changes no result.</summary>
    private string? ExplainOtherStyle(FieldPath path, DocumentSample sample) =>
        mayRead && request.Unique is not null && FieldHints.OfOtherStyle(path, sample, takesArrays: true) is { } spelling
            ? $"No document has a field '{path}', so the index would enforce nothing.{spelling}"
            : null;
}

internal sealed record NewIndexRequest(Change Change, NewIndex Index, WriteConditions Conditions) : DocumentWriteRequest(Change, Conditions)
{
    public override async ValueTask<WriteResult> Propose(DocumentWriter writer, WriteAttempt attempt, MemoryReserver reserve) =>
        await writer.PreferEarlierOutcome(attempt, await writer.ComputeAndWrite(attempt, Index, reserve));
}
