using RestReplicas.Common;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;
using RestReplicas.Storage;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents.FirstMatches;

/// <summary>Finds the first document that matches a filter, and updates it (PROTOCOL.md, Updates of a first match).</summary>
public sealed class FirstMatchWriter(Node node, DocumentWriter writer, DocumentReader reader, QueryRunner runner)
{
    /// <summary>The most matches that a search returns. It asks for more each time that other requests have taken all of them.</summary>
    private const int MaxCandidates = 64;

    private const int CandidateBytes = 1 << 20;

    private readonly ClaimedDocuments _claimed = new();

    public async ValueTask<WriteResult> Write(WriteAttempt attempt, FirstMatchUpdate update, MemoryReserver reserve)
    {
        if (update.Template.Upsert is not null)
        {
            return await writer.Patch(attempt, update.Write, reserve);
        }

        var result = await Claim(attempt, update, reserve);
        if (result is not WriteResult.NoMatch || attempt.Key is null)
        {
            return await writer.PreferEarlierOutcome(attempt, result);
        }

        // An earlier request with this key may have taken the last match. Only the log can tell.
        var none = DocumentWriter.CheckOfNothing with { Refusal = new Refusal.NotFound() };
        return await writer.Write(attempt, [none]);
    }

    private async ValueTask<WriteResult> Claim(WriteAttempt attempt, FirstMatchUpdate update, MemoryReserver reserve)
    {
        try
        {
            return await WriteOrConfirm(attempt, update, reserve);
        }
        catch (NoTurnException)
        {
            return new WriteResult.TooSlow();
        }
        catch (CostlyDocumentException e)
        {
            return new WriteResult.Unclear(e.Parameter, e.Message);
        }
        catch (DamagedStateException e)
        {
            node.ReportDamage(e.Message);
            return new WriteResult.NotLeader();
        }
    }

    private static Filter.Negation IsNotAmong(string[] ids)
    {
        var ranges = Array.ConvertAll(ids, id => KeyRange.Of(ValueKey.OfString(Encoding.UTF8.GetBytes(id))));
        return new(new Filter.Field(FieldPath.Id, new ValueTest.InRanges(ranges)));
    }

    /// <summary>Says "no match" only of a state that has every write that was acknowledged before the request.</summary>
    private async ValueTask<WriteResult> WriteOrConfirm(WriteAttempt attempt, FirstMatchUpdate update, MemoryReserver reserve)
    {
        var searched = node.Status.Applied.Index;
        var result = await WriteFirst(attempt, update, reserve);
        if (result is not WriteResult.NoMatch)
        {
            return result;
        }

        if (await node.ConfirmRead(attempt.Deadline.Remaining, attempt.Caller.Revoked) is not { } confirmed)
        {
            return new WriteResult.NotLeader();
        }

        return confirmed <= searched ? result : await WriteFirst(attempt, update, reserve);
    }

    private async ValueTask<WriteResult> WriteFirst(WriteAttempt attempt, FirstMatchUpdate update, MemoryReserver reserve)
    {
        if (update.Template.Where!.Id is { } id)
        {
            return await writer.Patch(attempt, update.Try(id), reserve);
        }

        for (var candidates = 1; writer.CanWrite; candidates = Math.Min(2 * candidates, MaxCandidates))
        {
            var found = await runner.Run(
                attempt.Caller.Client,
                attempt.Deadline,
                pause => Search(update, candidates, attempt.Deadline, pause),
                attempt.Caller.Revoked);
            if ((found.End ?? await WriteFound(attempt, update, found, reserve)) is { } result)
            {
                return result;
            }

            if (attempt.Deadline.IsOver)
            {
                return new WriteResult.TooSlow();
            }
        }

        return new WriteResult.NotLeader();
    }

    /// <summary>Returns null if other requests have taken or changed all that was found.</summary>
    private async ValueTask<WriteResult?> WriteFound(WriteAttempt attempt, FirstMatchUpdate update, Found found, MemoryReserver reserve)
    {
        var collection = update.Query.Collection;
        foreach (var id in found.Ids)
        {
            var isOwn = id == found.Own || _claimed.TryClaim(collection, id);
            if (!isOwn && !found.AreClaimed)
            {
                continue;
            }

            try
            {
                if (await writer.Patch(attempt, update.Try(id), reserve) is not WriteResult.NoMatch and var result)
                {
                    return result;
                }
            }
            finally
            {
                if (isOwn)
                {
                    _claimed.Release(collection, id);
                }
            }
        }

        return null;
    }

    /// <summary>Prefers matches that nobody has claimed, and claims the first before the next search can begin on this thread.</summary>
    private Found Search(FirstMatchUpdate update, int candidates, Deadline deadline, QueryPause pause)
    {
        var query = update.Query;
        var skipped = _claimed.In(query.Collection);
        var free = List(skipped is [] ? query.Filters : [IsNotAmong(skipped), .. query.Filters]);
        if (free.End is WriteResult.NoMatch && skipped is not [])
        {
            return List(query.Filters) with { AreClaimed = true };
        }

        var own = free.Ids.Find(id => _claimed.TryClaim(query.Collection, id));
        return free with { Ids = [.. free.Ids.SkipWhile(id => id != own)], Own = own };

        Found List(IReadOnlyList<Filter> filters)
        {
            var time = deadline.RemainingOf(deadline.Limit * 0.9); // leaves time to write
            var limits = query.Limits with { Documents = candidates, PageBytes = CandidateBytes, Time = time, WholeTime = time };
            var started = Stopwatch.GetTimestamp();
            var timed = query with { Filters = filters, Limits = limits with { Pause = pause } };
            var result = reader.List(timed, CancellationToken.None).Result;
            update.CountSearch(result.Cost, Stopwatch.GetElapsedTime(started));
            return result switch
            {
                QueryResult.Page { Items: [_, ..] matches } => new([.. matches.Select(match => match.Id)], End: null),
                { Stop: QueryStop.Time or QueryStop.ScanLimit } => new([], new WriteResult.SearchStopped(result.Stop.Value)),
                { Stop: not null } => new([], new WriteResult.TooSlow()),
                _ => new([], new WriteResult.NoMatch()),
            };
        }
    }

    /// <param name="Ids">The matches to try, in order.</param>
    /// <param name="End">The result of the write if the search has found nothing; otherwise null.</param>
    private sealed record Found(List<string> Ids, WriteResult? End)
    {
        /// <summary>The first of the ids, if the search has claimed it.</summary>
        public string? Own { get; init; }

        /// <summary>Whether other requests had claimed all matches, so that this one queues up behind them.</summary>
        public bool AreClaimed { get; init; }
    }
}
