using RestReplicas.Common;
using RestReplicas.Documents.Patches;
using RestReplicas.Model.Json;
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

    /// <summary>The first place of a skipped document that still matches after its update; null if there is none.</summary>
    private OrderBound? _firstSkipped;

    private DocumentQuery Query => update.Query;

    /// <summary>Searches for candidates. A claim takes its first document here, before the next search can begin on this thread.</summary>
    /// <exception cref="WorkBudgetException">The update takes too much work.</exception>
    public Found Run(int candidates, QueryPause pause)
    {
        var skipped = claimed.In(Query.Collection);
        var free = List(skipped is [] ? Query.Filters : [IsNotAmong(skipped), .. Query.Filters], candidates, pause);
        if (free is QueryResult.Page page && update.CheckSort(page, LimitsOf(candidates, pause)) is { } refusal)
        {
            return new([], refusal);
        }

        update.Hint = free is QueryResult.Page found ? update.FindHint(found) : null;
        _firstSkipped = null;
        Array.ForEach(skipped, Skip);
        if (free is QueryResult.Page { Items: [var first, ..] } matches && IsAheadOfSkipped(first) && IsClaimOf(first))
        {
            return Choose([.. CandidatesOf(matches, hasAll: skipped is [])], isClaim: true);
        }

        _firstSkipped = null;
        return (skipped is [] ? free : List(Query.Filters, candidates, pause)) switch
        {
            QueryResult.Page { Items: [_, ..] } all => new([.. CandidatesOf(all, hasAll: true)]),
            { Stop: { } stop and (QueryStop.Time or QueryStop.ScanLimit) } => new([], new DocumentRefusal.SearchStopped(stop)),
            { Stop: not null } => new([], new WriteResult.TooSlow()),
            _ => new([], new DocumentRefusal.NoMatch()),
        };
    }

    /// <summary>Continues after the first candidate has proved to be changed.</summary>
    public Found SkipFirst(Found found)
    {
        Skip(reader.Get(Query.Collection, found.Candidates[0].Document.Id).Document);
        return Choose(found.Candidates[1..], found.IsClaim);
    }

    private static Filter.Negation IsNotAmong(StoredDocument[] documents)
    {
        var ranges = Array.ConvertAll(documents, document => KeyRange.Of(ValueKey.OfString(Encoding.UTF8.GetBytes(document.Id))));
        return new(new Filter.Field(FieldPath.Id, new ValueTest.InRanges(ranges)));
    }

    /// <summary>Finds the first candidate that may be tried. There is none if a skipped document stays ahead of it.</summary>
    private Found Choose(List<Candidate> candidates, bool isClaim)
    {
        for (var i = 0; i < candidates.Count && IsAheadOfSkipped(candidates[i].Document); i++)
        {
            var (document, bound) = candidates[i];
            if (!isClaim || claimed.Claim(Query.Collection, Predict(document)) is not { } ofOther)
            {
                return new([new Candidate(document, OrderBound.Min(bound, _firstSkipped)), .. candidates[(i + 1)..]]) { IsClaim = isClaim };
            }

            Skip(ofOther);
        }

        return new([]);
    }

    /// <param name="updated">A document as another request leaves it; null if it was deleted.</param>
    private void Skip(StoredDocument? updated)
    {
        if (updated is not null && Matches(updated))
        {
            _firstSkipped = OrderBound.Min(_firstSkipped, BoundAt(updated));
        }
    }

    private bool IsAheadOfSkipped(StoredDocument candidate) => _firstSkipped?.Includes(candidate) != false;

    /// <summary>Whether the update takes the document out of the matches, or moves it back in their order.</summary>
    private bool IsClaimOf(StoredDocument before)
    {
        var after = Predict(before);
        return !Matches(after) || !BoundAt(before).Includes(after);
    }

    /// <summary>Returns a document as the update will leave it.</summary>
    private StoredDocument Predict(StoredDocument before)
    {
        var work = WorkBudget.OfBytes(limits.MaxPatchWork);
        if (update.Template.Patch.Apply(before.Body, limits, reader.Collation, work).Body is not { } body)
        {
            return before;
        }

        var later = new Position(new Term(long.MaxValue), long.MaxValue);
        return before with { Body = body, Version = later, UpdatedAt = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() };
    }

    private bool Matches(StoredDocument document) =>
        update.Template.Where!.Matches(document, reader, WorkBudget.OfBytes(limits.MaxPatchWork));

    /// <summary>
    /// Returns the matches with the places that they must keep. Each may move back as far as the next, so that updates of one document do
    /// not all search again.
    /// </summary>
    /// <param name="hasAll">False if the search has left out claimed documents.</param>
    private IEnumerable<Candidate> CandidatesOf(QueryResult.Page page, bool hasAll) => page is { Items: [var only], Next: null } && hasAll
        ? [new Candidate(only, Bound: null)]
        : page.Items.Select((match, number) => new Candidate(match, BoundAt(page.Items.ElementAtOrDefault(number + 1) ?? match)));

    private OrderBound BoundAt(StoredDocument document)
    {
        var order = Query.Order with { Collation = reader.Collation };
        return new OrderBound(order, order.PositionOf(document.ToListed()));
    }

    private QueryLimits LimitsOf(int candidates, QueryPause pause)
    {
        var time = deadline.RemainingOf(deadline.Limit * TimeShare);
        return Query.Limits with { Documents = candidates, PageBytes = CandidateBytes, Time = time, Pause = pause };
    }

    private QueryResult List(IReadOnlyList<Filter> filters, int candidates, QueryPause pause)
    {
        var started = Stopwatch.GetTimestamp();
        var result = reader.List(Query with { Filters = filters, Limits = LimitsOf(candidates, pause) }, CancellationToken.None).Result;
        update.CountSearch(result.Cost, Stopwatch.GetElapsedTime(started));
        return result;
    }
}

/// <param name="Bound">Null if the document is the first match wherever it sorts.</param>
internal sealed record Candidate(StoredDocument Document, OrderBound? Bound);

/// <param name="Candidates">The matches to try, in order.</param>
/// <param name="End">The result of the write if the search has found nothing; otherwise null.</param>
internal sealed record Found(List<Candidate> Candidates, WriteResult? End = null)
{
    /// <summary>Whether each document must be claimed before it is tried. The first one is claimed already.</summary>
    public bool IsClaim { get; init; }
}
