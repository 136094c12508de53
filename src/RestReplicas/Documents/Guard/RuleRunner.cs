using RestReplicas.Common;
using RestReplicas.Scheduling;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.Guard;

/// <summary>
/// Searches all documents for one that shows a mistake, so that a verdict depends only on the request and the documents. The searches use
/// indexes and take turns, like other queries. They hold no lock.
/// </summary>
public sealed class RuleRunner(DocumentReader reader, QueryRunner queries, DocumentOptions limits)
{
    private const int PageDocuments = 1000;
    private const int PageBytes = 2 << 20;

    /// <summary>A page that is too long would be read again and again on a busy node.</summary>
    private static readonly TimeSpan MaxPageTime = TimeSpan.FromSeconds(1);

    /// <param name="versions">Matches that the query cannot find, because they are earlier versions.</param>
    public async ValueTask<Verdict> Judge(
        ClientId client, GuardedQuery guarded, GuardPlace place, Deadline deadline, IReadOnlyList<StoredDocument>? versions = null)
    {
        try
        {
            var rules = await InTurn(_ => guarded.ListRules());
            place = place.Rules == rules.Count ? place : GuardPlace.Start with { Rules = rules.Count };
            var pages = new MatchSearch();
            while (place.Rule < rules.Count)
            {
                var rule = rules[place.Rule];
                if (rule.IsExcused || SearchOf(rule, place.Search, guarded.Query) is not { } search)
                {
                    place = rule.IsExcused ? place.NextRule() : place.NextSearch();
                    continue;
                }

                var (found, next) = await InTurn(pause =>
                    place.After == "" && FindAmong(versions ?? [], search, pause) is { } version
                        ? (version, null)
                        : ReadPage(search, pages, place.After, PageLimits(client, deadline, pause)));
                if (found is not null && place.Search == RuleSearch.Shown)
                {
                    return new Verdict.Refused(rule.Parameter, await InTurn(_ => rule.Explain(found)));
                }

                if (found is null && next is not null)
                {
                    var isStuck = next == place.After;
                    place = place with { After = next };
                    if (isStuck || deadline.IsOver)
                    {
                        return new Verdict.Unfinished(place);
                    }

                    continue;
                }

                var isCleared = place.Search == RuleSearch.Excuse ? found is not null : found is null;
                place = isCleared ? place.NextRule() : place.NextSearch();
                pages.ForgetCandidates();
            }

            return new Verdict.Passed();
        }
        catch (NoTurnException)
        {
            return new Verdict.Unfinished(place);
        }

        ValueTask<T> InTurn<T>(Func<QueryPause, T> work) => queries.Run(client, deadline, work, CancellationToken.None);
    }

    /// <summary>Returns null if the rule needs no such search.</summary>
    private static Search? SearchOf(Rule rule, RuleSearch search, DocumentQuery query) => search switch
    {
        RuleSearch.Excuse => rule.Excuse is { } excuse ? new(query with { Filters = excuse.Conjuncts }, excuse, Confirms: null) : null,
        RuleSearch.AnyMatch => rule.IsOfMatches ? null : new(query, Filter.All([]), Confirms: null),
        _ => new(query with { Filters = [.. rule.Shown.Conjuncts, .. rule.IsOfMatches ? query.Filters : []] }, rule.Shown, rule.Confirms),
    };

    private static StoredDocument? FindAmong(IReadOnlyList<StoredDocument> matches, Search search, QueryPause pause)
    {
        return FindFirst(matches, IsSought, pause);

        bool IsSought(StoredDocument match) =>
            FilterEvaluator.Holds(search.OfMatch.Conjuncts, match.ToListed()) && search.Confirms?.Invoke(match) != false;
    }

    private static StoredDocument? FindFirst(IReadOnlyList<StoredDocument> documents, Predicate<StoredDocument>? test, QueryPause pause)
    {
        foreach (var document in documents)
        {
            if (test?.Invoke(document) != false)
            {
                return document;
            }

            pause(MaxPageTime);
        }

        return null;
    }

    private QueryLimits PageLimits(ClientId client, Deadline deadline, QueryPause pause) =>
        new(PageDocuments, limits.MaxScan, limits.MaxScanBytes, PageBytes)
        {
            Time = deadline.AtMost(MaxPageTime),
            Pause = pause,
            Helpers = queries.HelpersOf(client),
        };

    /// <summary>Returns the document that is sought, or else the id after which the search continues; neither at its end.</summary>
    private (StoredDocument? Found, string? Next) ReadPage(Search search, MatchSearch pages, string after, QueryLimits ofPage)
    {
        var wanted = search.Confirms is null ? ofPage with { Documents = 1 } : ofPage;
        var page = pages.Read(reader, search.Query with { After = new([], after), Limits = wanted });
        return (FindFirst(page.Items, search.Confirms, ofPage.Pause!), page.Next?.Id ?? (page.Stop is null ? null : after));
    }

    /// <param name="OfMatch">The filter of the search for a document that is known to match the request.</param>
    private sealed record Search(DocumentQuery Query, Filter OfMatch, Predicate<StoredDocument>? Confirms);
}
