using RestReplicas.Model.Json;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;
using RestReplicas.Storage;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents.FirstMatches;

/// <summary>Finds the first document that matches a filter, and updates it (PROTOCOL.md, Updates of a first match).</summary>
public sealed class FirstMatchWriter(Node node, DocumentWriter writer, DocumentReader reader, QueryRunner runner, DocumentOptions limits)
{
    /// <summary>The most matches that a search returns. It asks for more each time that other requests have taken all of them.</summary>
    private const int MaxCandidates = 64;

    private readonly ClaimedDocuments _claimed = new();

    /// <summary>The queues of <see cref="RepeatInTurn"/>, by the hash of a collection's name.</summary>
    private readonly SemaphoreSlim[] _turns = [.. Enumerable.Range(0, 64).Select(_ => new SemaphoreSlim(1))];

    public async ValueTask<WriteResult> Write(WriteAttempt attempt, FirstMatchUpdate update, MemoryReserver reserve)
    {
        if (update.Template.Upsert is not null)
        {
            return await writer.Patch(attempt, update.Write, reserve);
        }

        var result = await FindAndWrite(attempt, update, reserve);
        if (result is not DocumentRefusal.NoMatch || attempt.Key is null)
        {
            return await writer.PreferEarlierOutcome(attempt, result);
        }

        // Propose a no-op to fetch the stored outcome: an earlier request with this key may have taken the last match.
        var none = CommandProposer.CheckOfNothing with { Refusal = new Refusal.NotFound() };
        return await writer.Write(attempt, [none]);
    }

    private async ValueTask<WriteResult> FindAndWrite(WriteAttempt attempt, FirstMatchUpdate update, MemoryReserver reserve)
    {
        try
        {
            return await WriteOrConfirm(attempt, update, reserve);
        }
        catch (NoTurnException)
        {
            return new WriteResult.TooSlow();
        }
        catch (WorkBudgetException)
        {
            return new DocumentRefusal.TooMuchWork();
        }
        catch (RefusedQueryException e)
        {
            return new DocumentRefusal.Unclear(e.Parameter, e.Message);
        }
        catch (DamagedStateException e)
        {
            node.ReportDamage(e.Damage);
            return new WriteResult.NotLeader();
        }
    }

    /// <summary>Says "no match" only of a state that has every write that was acknowledged before the request.</summary>
    private async ValueTask<WriteResult> WriteOrConfirm(WriteAttempt attempt, FirstMatchUpdate update, MemoryReserver reserve)
    {
        var searched = node.Status.Applied.Index;
        var result = await WriteFirst(attempt, update, reserve);
        if (result is not DocumentRefusal.NoMatch)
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
            return await writer.Patch(attempt, update.Try(id, bound: null), reserve);
        }

        var search = new FirstMatchSearch(update, _claimed, reader, limits, attempt.Deadline);
        WriteResult? result = null;
        for (var candidates = 1; result is null && candidates <= MaxCandidates; candidates *= 2)
        {
            result = await SearchAndWrite(candidates);
        }

        return result ?? await RepeatInTurn(update.Query.Collection, attempt, () => SearchAndWrite(MaxCandidates));

        async ValueTask<WriteResult?> SearchAndWrite(int candidates)
        {
            if (!writer.CanWrite)
            {
                return new WriteResult.NotLeader();
            }

            var found = await runner.Run(
                attempt.Caller.Client, attempt.Deadline, pause => search.Run(candidates, pause), attempt.Caller.Revoked);
            var written = found.End ?? await WriteFound(attempt, update, search, found, reserve);
            return written is null && attempt.Deadline.IsOver ? new WriteResult.TooSlow() : written;
        }
    }

    /// <summary>
    /// Repeats a request in its collection's queue. Requests that keep losing their matches run one at a time, so that none starves.
    /// </summary>
    private async ValueTask<WriteResult> RepeatInTurn(string collection, WriteAttempt attempt, Func<ValueTask<WriteResult?>> write)
    {
        var turn = _turns[(uint)collection.GetHashCode(StringComparison.Ordinal) % _turns.Length];
        if (!await turn.WaitAsync(attempt.Deadline.Remaining, attempt.Caller.Revoked))
        {
            return new WriteResult.TooSlow();
        }

        try
        {
            WriteResult? result = null;
            while (result is null)
            {
                result = await write();
            }

            return result;
        }
        finally
        {
            turn.Release();
        }
    }

    /// <summary>Tries the candidates in order. Returns null if other requests have taken or changed all that was found.</summary>
    private async ValueTask<WriteResult?> WriteFound(
        WriteAttempt attempt, FirstMatchUpdate update, FirstMatchSearch search, Found found, MemoryReserver reserve)
    {
        while (found.Candidates is [var candidate, ..])
        {
            try
            {
                if (await writer.Patch(attempt, update.Try(candidate), reserve) is not DocumentRefusal.NoMatch and var result)
                {
                    return result;
                }
            }
            finally
            {
                if (found.IsClaim)
                {
                    _claimed.Release(update.Query.Collection, candidate.Document.Id);
                }
            }

            if (found.Candidates is [_])
            {
                break;
            }

            found = await runner.RunOnce(attempt.Caller.Client, attempt.Deadline, _ => search.SkipFirst(found));
        }

        return null;
    }
}
