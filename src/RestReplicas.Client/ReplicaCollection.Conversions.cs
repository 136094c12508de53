using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;
using RestReplicas.Client.Patches;
using RestReplicas.Client.Queries;
using RestReplicas.Client.Updates;

namespace RestReplicas.Client;

// Finds the documents that an update misses because of their stored form, and converts them or says why it cannot.
public sealed partial class ReplicaCollection<T>
{
    /// <summary>The number of first matches that are converted together, so that concurrent workers each find one.</summary>
    private const int ConvertedMatches = 100;

    internal async Task<StoredMatch?> FindFirstMatch(SingleUpdate update, CancellationToken cancelled) =>
        await FindMatches(update.Query, limit: 1, cancelled).ConfigureAwait(false) is [var first] ? first : null;

    /// <summary>Returns whether there are matches.</summary>
    internal async Task<bool> ConvertFirstMatches(SingleUpdate update, CancellationToken cancelled)
    {
        var matches = await FindMatches(update.Query, ConvertedMatches, cancelled).ConfigureAwait(false);
        var convertible = update.Legacy.Convertible;
        if (matches.Where(match => match.MayMeet(convertible)).Select(match => match.Id).ToList() is [_, ..] ids)
        {
            await ConvertAll(update.Query.WithPredicate(FieldTest.HasId(ids)), update.Legacy.Steps, cancelled).ConfigureAwait(false);
        }

        return matches.Count > 0;
    }

    /// <summary>Converts the version that the update requires, and returns the new version; null if there is nothing to convert.</summary>
    /// <param name="key">The call's idempotency key, with which a repeated call gets the same version.</param>
    internal async Task<string?> ConvertVersion(SingleUpdate update, string key, CancellationToken cancelled)
    {
        var match = await FindFirstMatch(update, cancelled).ConfigureAwait(false);
        if (match is not null && match.Version == update.IfVersion && !match.MayMeet(update.Legacy.Convertible))
        {
            return null;
        }

        try
        {
            var ownKey = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{PathOf(update.Id!)} {key}")));
            var attempt = new PatchAttempt(update.Id!, update.Legacy.Steps, update.IfVersion);
            return await Patch(attempt, ownKey, cancelled).ConfigureAwait(false);
        }
        catch (ReplicaStoreException refusal) when (refusal is { Outcome: WriteOutcome.NotApplied, StatusCode: not null })
        {
            return null;
        }
    }

    /// <summary>Returns why the update does not fit a document after its conversion; null if it fits.</summary>
    internal async Task<string?> FindObstacle(SingleUpdate update, StoredMatch match, CancellationToken cancelled)
    {
        var unconverted = new Obstacle(
            update.Legacy.Convertible, "has an earlier form that could not be converted. Write it again with UpdateAsync(id, d => d).");
        foreach (var obstacle in update.Legacy.Obstacles.Append(unconverted).Where(obstacle => match.MayMeet(obstacle.Documents)))
        {
            var unfit = update.Query.Where(Condition.And(FieldTest.HasId(match.Id), obstacle.Documents));
            if (await FindId(unfit, cancelled).ConfigureAwait(false) is not null)
            {
                return obstacle.Reason;
            }
        }

        return null;
    }

    /// <param name="cause">The node's refusal; null if the update was not sent.</param>
    internal ReplicaStoreException RefuseUpdate(StoredMatch match, string reason, HttpStatusCode status, ReplicaStoreException? cause) =>
        new($"The update was not applied: the document '{match.Id}' in '{Name}' {reason}", WriteOutcome.NotApplied, cause)
        {
            StatusCode = status,
            Problem = status == HttpStatusCode.Conflict ? "patch-conflict" : "precondition-failed",
            CurrentVersion = match.Version,
            Operation = cause?.Operation,
            IdempotencyKey = cause?.IdempotencyKey,
        };

    /// <summary>Makes sure that the update's filter does not skip the first match. Returns false if there is no match.</summary>
    private async Task<bool> PrepareSearch(SingleUpdate update, CancellationToken cancelled)
    {
        var first = await FindFirstMatch(update, cancelled).ConfigureAwait(false);
        if (first is not null && first.MayMeet(update.Legacy.Convertible))
        {
            await ConvertFirstMatches(update, cancelled).ConfigureAwait(false);
        }

        if (first is not null && await FindObstacle(update, first, cancelled).ConfigureAwait(false) is { } reason)
        {
            throw RefuseUpdate(first, reason, HttpStatusCode.Conflict, cause: null);
        }

        return first is not null;
    }

    private async Task<List<StoredMatch>> FindMatches(QueryParts query, int limit, CancellationToken cancelled)
    {
        var request = RequestFor(query);
        request = request with { Query = request.Query.Prepend(QueryParameter.Of("limit", limit)), PrefersLeader = true };
        var matches = new List<StoredMatch>();
        for (var next = request; next is not null && matches is [];)
        {
            var answer = await SendForPart(next, cancelled).ConfigureAwait(false);
            var page = answer.Read(WireFormat.Default.ListPage);
            LogHint(request, page.Hint);
            matches = [.. page.Items.Select(item => new StoredMatch(item.Id, item.Version, JsonText.Parse(item.Document.Of(answer.Body))))];
            next = request.After(page.Next);
        }

        return matches;
    }
}
