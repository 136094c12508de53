using RestReplicas.Common;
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

    /// <summary>A claim takes its first document here, before the next search can begin on this thread.</summary>
    /// <exception cref="WorkBudgetException">The update takes too much work.</exception>
    public Found Run(int candidates, QueryPause pause)
    {
        var skipped = claimed.In(Query.Collection);
        var free = List(skipped is [] ? Query.Filters : [IsNotAmong(skipped), .. Query.Filters], candidates, pause);
        if (free is QueryResult.Page { Items: [var first, ..] matches } && IsClaimOf(first))
        {
            var ids = matches.Select(match => match.Id).SkipWhile(id => !claimed.TryClaim(Query.Collection, id));
            return new([.. ids]) { IsClaim = true };
        }

        return (skipped is [] ? free : List(Query.Filters, candidates, pause)) switch
        {
            QueryResult.Page { Items: [_, ..] all } => new([.. all.Select(match => match.Id)]),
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
        var order = Query.Order with { Instants = InstantForms.ShortOffsets };
        return !update.Template.Where!.Matches(after, reader, work)
            || order.Compare(order.PositionOf(after.ToListed()), order.PositionOf(before.ToListed())) > 0;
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

/// <param name="Ids">The matches to try, in order.</param>
/// <param name="End">The result of the write if the search has found nothing; otherwise null.</param>
internal sealed record Found(List<string> Ids, WriteResult? End = null)
{
    /// <summary>Whether each document must be claimed before it is tried. The first one is claimed already.</summary>
    public bool IsClaim { get; init; }
}
