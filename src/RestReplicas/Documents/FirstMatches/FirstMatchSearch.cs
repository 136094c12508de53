using RestReplicas.Common;
using RestReplicas.Documents.Patches;
using RestReplicas.Json;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.FirstMatches;

/// <summary>Finds the documents that an update of a first match tries. It runs on the pool for reads.</summary>
internal sealed class FirstMatchSearch(
    FirstMatchUpdate update, ClaimedDocuments claimed, DocumentReader reader, DocumentOptions limits, Deadline deadline)
{
    private const int CandidateBytes = 1 << 20;

    /// <summary>The part of a request's time that searches may take. The rest is for the write.</summary>
    private const double TimeShare = 0.9;

    private DocumentQuery Query => update.Query;

    /// <summary>Searches for candidates. A claim takes its first document here, before the next search can begin on this thread.</summary>
    /// <exception cref="WorkBudgetException">The update takes too much work.</exception>
    public Found Run(int candidates, QueryPause pause)
    {
        var skipped = claimed.In(Query.Collection);
        var free = List(skipped is [] ? Query.Filters : [IsNotAmong(skipped), .. Query.Filters], candidates, pause);
        if (free is QueryResult.Page { Items: [var first, ..] } matches && IsClaimOf(first))
        {
            var unclaimed = CandidatesOf(matches, hasAll: skipped is []).SkipWhile(each => !claimed.TryClaim(Query.Collection, each.Id));
            return new([.. unclaimed]) { IsClaim = true };
        }

        return (skipped is [] ? free : List(Query.Filters, candidates, pause)) switch
        {
            QueryResult.Page { Items: [_, ..] } all => new([.. CandidatesOf(all, hasAll: true)]),
            { Stop: { } stop and (QueryStop.Time or QueryStop.ScanLimit) } => new([], new WriteResult.SearchStopped(stop)),
            { Stop: not null } => new([], new WriteResult.TooSlow()),
            _ => new([], new WriteResult.NoMatch()),
        };
    }

    private static Filter.Negation IsNotAmong(string[] ids)
    {
        var ranges = Array.ConvertAll(ids, id => KeyRange.Of(ValueKey.OfString(Encoding.UTF8.GetBytes(id))));
        return new(new Filter.Field(FieldPath.Id, new ValueTest.InRanges(ranges)));
    }

    /// <summary>Whether the update takes the document out of the matches, or moves it back in their order.</summary>
    private bool IsClaimOf(StoredDocument before)
    {
        var work = WorkBudget.OfBytes(limits.MaxPatchWork);
        if (update.Template.Patch.Apply(before.Body, limits, work).Body is not { } body)
        {
            return false;
        }

        var later = new Position(new Term(long.MaxValue), long.MaxValue);
        var after = before with { Body = body, Version = later, UpdatedAt = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() };
        return !update.Template.Where!.Matches(after, reader, work)
            || !BoundAt(before).Includes(after);
    }

    /// <summary>
    /// Returns the matches with the places that they must keep. The first match may move back as far as the second, so that updates of one
    /// document do not all search again.
    /// </summary>
    /// <param name="hasAll">False if the search has left out claimed documents.</param>
    private IEnumerable<Candidate> CandidatesOf(QueryResult.Page page, bool hasAll) => page.Items.Select((match, number) => page switch
    {
        { Items: [_], Next: null } when hasAll => new Candidate(match.Id, Bound: null),
        { Items: [_, var second, ..] } when number == 0 => new Candidate(match.Id, BoundAt(second)),
        _ => new Candidate(match.Id, BoundAt(match)),
    });

    private OrderBound BoundAt(StoredDocument document)
    {
        var order = Query.Order with { Instants = InstantKey.FormsAt(reader.Level) };
        return new OrderBound(order, order.PositionOf(document.ToListed()));
    }

    private QueryResult List(IReadOnlyList<Filter> filters, int candidates, QueryPause pause)
    {
        var time = deadline.RemainingOf(deadline.Limit * TimeShare);
        var timed = Query.Limits with { Documents = candidates, PageBytes = CandidateBytes, Time = time, WholeTime = time, Pause = pause };
        var started = Stopwatch.GetTimestamp();
        var result = reader.List(Query with { Filters = filters, Limits = timed }, CancellationToken.None).Result;
        update.CountSearch(result.Cost, Stopwatch.GetElapsedTime(started));
        return result;
    }
}

/// <param name="Bound">Null if the document is the first match wherever it sorts.</param>
internal sealed record Candidate(string Id, OrderBound? Bound);

/// <param name="Candidates">The matches to try, in order.</param>
/// <param name="End">The result of the write if the search has found nothing; otherwise null.</param>
internal sealed record Found(List<Candidate> Candidates, WriteResult? End = null)
{
    /// <summary>Whether each document must be claimed before it is tried. The first one is claimed already.</summary>
    public bool IsClaim { get; init; }
}
