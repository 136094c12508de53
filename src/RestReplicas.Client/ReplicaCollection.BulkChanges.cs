using RestReplicas.Client.Json;
using RestReplicas.Client.Patches;
using RestReplicas.Client.Queries;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client;

// Deletes and patches the documents that a query selects.
public sealed partial class ReplicaCollection<T>
{
    private bool AllowsIncomplete { get; init; }

    /// <summary>
    /// Returns the same collection, whose patches and updates by query, restores and undos return their result even if they leave out
    /// documents. Otherwise they throw an <see cref="IncompletePatchException"/> or an <see cref="IncompleteRestoreException"/>.
    /// </summary>
    /// <example><c>var (patched, unfit) = await accounts.AllowIncomplete().Where(a =&gt; a.IsActive).ModifyAsync(fee);</c></example>
    public ReplicaCollection<T> AllowIncomplete() => new(_store, Name, Format) { AllowsIncomplete = true };

    internal async Task<UndoableDeletion> Delete(QueryParts query, bool all, string? idempotencyKey, CancellationToken cancelled)
    {
        if (!await MayChange(query, all, written: [], cancelled).ConfigureAwait(false))
        {
            return new(Deleted: 0, Request: null);
        }

        var request = WithSelection(new Request(HttpMethod.Delete, _path), query with { IsConfirmed = all });
        var change = new BulkChange(idempotencyKey);
        var parts = change.SendParts(request, part => SendQuery(part, cancelled), WireFormat.Default.DeletionResponse);
        var deleted = 0L;
        await foreach (var part in parts.ConfigureAwait(false))
        {
            deleted += part.Deleted;
        }

        return new(deleted, change.RequestName);
    }

    internal async Task<PatchResult> Patch(
        QueryParts query, TypedPatch patch, bool all, string? idempotencyKey, CancellationToken cancelled)
    {
        if (patch.Steps is [] || !await MayChange(query, all, patch.WrittenPaths, cancelled).ConfigureAwait(false))
        {
            return new(Patched: 0, Unfit: 0);
        }

        var request = new Request(HttpMethod.Patch, _path) { Body = Encoding.UTF8.GetBytes(patch.Json) };
        var selecting = WithSelection(request, query with { IsConfirmed = all });
        return await PatchAll(selecting, idempotencyKey, part => SendQuery(part, cancelled)).ConfigureAwait(false);
    }

    /// <summary>Throws if the query may select more than is meant. Returns false if it is known to select nothing.</summary>
    private async Task<bool> MayChange(QueryParts query, bool all, IEnumerable<string> written, CancellationToken cancelled)
    {
        ChangeGuard.Check(query, all);
        var mayMatch = !query.IsEmpty && (all || await PassesGuard(query, written, cancelled).ConfigureAwait(false));
        await CheckUndecided(query.ForBulkChange(Format.Untyped), cancelled).ConfigureAwait(false);
        return mayMatch;
    }

    /// <summary>Throws if the query looks mistaken. Returns false if it is known to select nothing.</summary>
    private async Task<bool> PassesGuard(QueryParts query, IEnumerable<string> written, CancellationToken cancelled)
    {
        foreach (var (documents, reason) in FormGuard.FindSuspects(query, written))
        {
            if (await Exists(query.Where(documents)).ConfigureAwait(false))
            {
                throw ChangeGuard.Refusal(reason);
            }
        }

        var refusal = await ChangeGuard.FindUnknownFields(query, written, Exists).ConfigureAwait(false);
        if (refusal is not null && await Exists(query).ConfigureAwait(false))
        {
            throw refusal;
        }

        return refusal is null;

        async Task<bool> Exists(QueryParts some) => await FindId(some, cancelled).ConfigureAwait(false) is not null;
    }

    /// <summary>
    /// Turns off the cluster's guard if the program says so, and for lambdas that are not simple. <see cref="ChangeGuard"/> judges those.
    /// </summary>
    private Request Confirmed(Request change, QueryParts query)
    {
        if (change.Query.Parameters is [] && !QueryBody.IsNeeded(change))
        {
            return change with { Query = new(QueryParameter.All, QueryParameter.Of("keep", "indexes")) };
        }

        var hasOnlyStrings = query is { Given.Count: > 0, Predicate.IsTrue: true } && Format.TypeFilter.IsTrue;
        var plain = change with { Query = WithType(query.PlainFilters) };
        var isSimple = !QueryBody.IsNeeded(plain) && !plain.Query.HasFilterForMissing && !ChangeGuard.HasEmptySearch(query);
        var staysGuarded = !query.IsConfirmed && (hasOnlyStrings || isSimple);
        return staysGuarded ? change : change with { Query = change.Query.Append(QueryParameter.All) };
    }

    private Request WithSelection(Request change, QueryParts query) =>
        Confirmed(change with { Query = query.Filters.Where(Format.StrictTypeFilter) }, query);

    private async Task<PatchResult> PatchAll(Request request, string? idempotencyKey, Func<Request, Task<Response>> send)
    {
        var change = new BulkChange(idempotencyKey);
        var result = new PatchResult(Patched: 0, Unfit: 0);
        await foreach (var part in change.SendParts(request, send, WireFormat.Default.PatchResponse).ConfigureAwait(false))
        {
            result = result.Add(part) with { Request = change.RequestName };
        }

        return result.Unfit == 0 || AllowsIncomplete ? result : throw new IncompletePatchException(result, change.IdempotencyKey);
    }
}
