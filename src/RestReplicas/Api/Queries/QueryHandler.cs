using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Limits;
using RestReplicas.Api.Queries.Hints;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Replication;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Queries;

/// <summary>Handles requests for a page of documents: GET and HEAD of a collection, and POST <c>_find</c>.</summary>
public sealed class QueryHandler(
    ReadCoordinator coordinator,
    QueryBodyReader bodies,
    QueryWork work,
    QueryCosts costs,
    DocumentReader reader,
    Admission admission,
    ReadOptions options,
    DocumentOptions limits,
    StorageOptions storage)
{
    /// <summary>The most filtered paths of a small page. Each path takes a search of each document.</summary>
    private const int MaxSmallPaths = 4;

    /// <summary>The most combinations of ranges in the filters of a small page. Each combination takes a search in an index.</summary>
    private const int MaxSmallCombinations = 16;

    /// <summary>
    /// The highest limit at which a page after the first counts as small. A larger page is probably full, and would be read twice.
    /// </summary>
    private const int MaxSmallLaterPage = 500;

    public async Task<IResult> List(string collection, HttpContext context) =>
        await bodies.RefuseIgnoredFilter(context, QueryRoute.Find) ?? await Serve(collection, new(context.Request), context);

    public Task<IResult> Find(string collection, HttpContext context) =>
        bodies.Serve(context, QueryRoute.Find, query => Serve(collection, query, context));

    private async Task<IResult> Serve(string collection, QueryStringReader query, HttpContext context)
    {
        var requirements = ReadRequirements.Read(context.Request, query, options);
        var at = query.TimeOrPosition(".at");
        var list = await bodies.Parse(context, query, () => QueryRequest.ReadList(query, collection, limits, at), parsed => parsed.Where);
        list = list is null ? null : list with { Query = list.Query with { IsCounted = PreferHeader.WantsCount(context.Request) } };
        work.BeginDeadline(context);
        if (query.Finish() is { } problem)
        {
            return query.IsFromBody ? problem : ForeignParameters.AddTo(problem);
        }

        return await coordinator.Serve(context, requirements.With(at), () => Read(list!, context));
    }

    /// <summary>
    /// Reads a small page on this thread while few are in progress. It stops as soon as the page proves to be large, or to read other
    /// documents than its own. Such pages, and all others, are read on the pool, so that heartbeats do not wait for a thread.
    /// </summary>
    internal async ValueTask<(Position Applied, IResult Response)> Read(QueryRequest list, HttpContext context)
    {
        list = list with { Query = list.Query with { MustBeWhole = !list.AcceptsPart(context.Request) } };
        if (MayBeSmall(list.Query) && !QueryCheck.MayBeMisread(list) && admission.Hold(context, Resource.SmallLists) is null)
        {
            var documents = list.Query.Limits.Documents;
            var smallLimits = list.Query.Limits with
            {
                Rows = Math.Min(documents + 1, list.Query.Limits.Rows ?? long.MaxValue),
                Keys = documents + 1,
                PageBytes = ResourceLimit.SmallResponseBytes,
                Bytes = Math.Min(2 * ResourceLimit.SmallResponseBytes, list.Query.Limits.Bytes ?? long.MaxValue),
            };
            var small = Read(list, smallLimits, queryKey: default, context);
            if (small.Result is QueryResult.Page page && IsComplete(page, list.Query) && !QueryCheck.UnsortedPaths(list, page.Items).Any())
            {
                costs.Report(context, list.Query, small.Time, page.Cost);
                return (small.Applied, Answer(list, page, context));
            }
        }

        return await work.Run(context, list.Query.Limits, timed =>
        {
            var pageBytes = admission.HoldPage(context, storage.MaxPageBytes);
            var (applied, result, time) = Read(list, timed with { PageBytes = pageBytes }, list.QueryKey, context);
            costs.Report(context, list.Query, time, result.Cost);
            var check = new QueryCheck(list, result.Cost, timed with { Time = work.BeginDeadline(context).TimeForQuery }, reader);
            var refusal = result is QueryResult.Page page ? RefusePart(list, page, pageBytes, context) ?? check.OfPage(page) : null;
            return (applied, refusal ?? Answer(list, result, context));
        });
    }

    /// <summary>Returns a problem if a page or its count is a part that the client has not asked for.</summary>
    private Problem? RefusePart(QueryRequest list, QueryResult.Page page, long pageBytes, HttpContext context)
    {
        var query = list.Query;
        var isShort = page.Next is not null && page.Items.Count < query.Limits.Documents;
        if (isShort && query.MustBeWhole && page.Stop is { } stop)
        {
            return StopHints.Refuse("The search was not finished", stop, query, reader, StopHints.InParts);
        }

        // A cursor does not continue a count, so only the header asks for a part of one.
        if (page.Count is { IsExact: false } && !PreferHeader.AcceptsPart(context.Request))
        {
            const string InParts = "To count in parts, send the query to _summary, with the header Prefer: partial.";
            return StopHints.Refuse("The matches were not all counted", page.Stop ?? QueryStop.Time, query, reader, InParts);
        }

        if (!isShort || !query.MustBeWhole || !list.IsNumberedPage)
        {
            return null;
        }

        return pageBytes < storage.MaxPageBytes
            ? Problems.Busy("Other responses have taken the memory for this page (Reads:ResponseBytes).")
            : Problems.NumberedPageTooLarge(page.Items.Count, query.Limits.Documents, pageBytes);
    }

    /// <summary>
    /// Whether a page can be returned without further work. An empty page also needs a hint, for which documents are examined and the
    /// collections are counted.
    /// </summary>
    private bool IsComplete(QueryResult.Page page, DocumentQuery query)
    {
        if (page.Items.Count == 0)
        {
            return page.Next is null && query.Filters is [] && !reader.HasManyExpired();
        }

        return page.Next is null || page.Items.Count == query.Limits.Documents;
    }

    private bool MayBeSmall(DocumentQuery query)
    {
        var isLongLaterPage = query is { After: not null, Limits.Documents: > MaxSmallLaterPage };
        if (isLongLaterPage || query.At is not null || query.VersionsOf is not null || query.UsesSchema || query.Offset > 0)
        {
            return false;
        }

        if (query.IsCounted)
        {
            return query.Filters is [] && !reader.HasManyExpired();
        }

        var tests = query.Leaves.OfType<Filter.Field>().Select(field => field.Test).Take(MaxSmallPaths + 1).ToList();
        return tests.Count <= MaxSmallPaths
            && tests.TrueForAll(test => test is ValueTest.InRanges or ValueTest.Contains or ValueTest.Size or ValueTest.AnyElement)
            && tests.OfType<ValueTest.InRanges>().Aggregate(1L, (product, test) => product * test.Ranges.Count) <= MaxSmallCombinations;
    }

    private (Position Applied, QueryResult Result, TimeSpan Time) Read(
        QueryRequest list, QueryLimits pageLimits, ReadOnlyMemory<byte> queryKey, HttpContext context)
    {
        var started = Stopwatch.GetTimestamp();
        var (applied, result) = reader.List(list.Query with { Limits = pageLimits }, queryKey, context.RequestAborted);
        return (applied, result, Stopwatch.GetElapsedTime(started));
    }

    internal IResult Answer(QueryRequest list, QueryResult result, HttpContext context)
    {
        context.Response.Headers[ReplicaHeaders.At] = result.At?.Name;
        if (result is QueryResult.OtherOrder)
        {
            return Problems.InvalidRequest(
                "cursor",
                "The cluster was upgraded after the previous page, and now sorts some values differently. Start again without a cursor.");
        }

        if (result is QueryResult.NeedsIndex { Stop: QueryStop.Busy })
        {
            return Problems.NoTurn();
        }

        if (result is QueryResult.NeedsIndex { WasSkipping: false } unsorted)
        {
            return IndexAdvice.For(list.Query, unsorted, DocumentSample.Read(reader, list.Query, result.Cost));
        }

        if (result is not QueryResult.Page page)
        {
            return StopHints.Refuse("The offset was not reached", result.Stop ?? QueryStop.Time, list.Query, reader) with
            {
                Parameter = list.IsFromBody ? QueryField.Offset.Name : QueryField.Offset.Parameter,
            };
        }

        var bytes = page.Items.Sum(item => (long)item.Body.Length);
        if (admission.HoldResponse(context, bytes) is { } full)
        {
            return full;
        }

        var next = page.Next is null ? null : Cursor.After(page.Next, list.QueryKey.Span);
        if (ContentEncodings.Choose(context, bytes >= options.CompressFrom) is not { } encoding)
        {
            return Problems.NoCoding();
        }

        var isOfVersions = list.Query.VersionsOf is not null;
        var projection = list.Fields is { } fields ? new Projection(fields) : null;
        var wantsHint = !isOfVersions && PreferHeader.Read(context.Request) != ReturnPreference.Minimal;
        var hint = wantsHint ? QueryHints.Of(list, page, reader, context) : null;
        return new PageHttpResult(page, next, projection, encoding, hint) { IsOfVersions = isOfVersions, Omitted = list.Omitted };
    }
}
