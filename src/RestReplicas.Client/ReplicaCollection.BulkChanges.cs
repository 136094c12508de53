using RestReplicas.Client.Json;
using RestReplicas.Client.Patches;
using RestReplicas.Client.Queries;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client;

// Deletes and patches the documents that a query selects.
public sealed partial class ReplicaCollection<T>
{
    internal async Task<UndoableDeletion> Delete(QueryParts query, bool all, string? idempotencyKey, CancellationToken cancelled)
    {
        var request = new Request(HttpMethod.Delete, _path) { IdempotencyKey = idempotencyKey };
        if (!await MayChange(query, all, written: [], cancelled).ConfigureAwait(false))
        {
            return new(Deleted: 0, Request: null);
        }

        var result = await ChangeAll(request, query with { IsConfirmed = all }, cancelled).ConfigureAwait(false);
        return new(result.Deleted, result.Request);
    }

    internal async Task<PatchResult> Patch(
        QueryParts query, TypedPatch patch, bool all, string? idempotencyKey, CancellationToken cancelled)
    {
        if (patch.Steps is [] || !await MayChange(query, all, patch.WrittenPaths, cancelled).ConfigureAwait(false))
        {
            return new(Patched: 0, Unfit: 0);
        }

        var request = new Request(HttpMethod.Patch, _path) { Body = Encoding.UTF8.GetBytes(patch.Json), IdempotencyKey = idempotencyKey };
        var result = await ChangeAll(request, query with { IsConfirmed = all }, cancelled).ConfigureAwait(false);
        return new(result.Patched, result.Unfit) { Request = result.Request };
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

    private Task<BulkChangeResponse> ChangeAll(Request change, QueryParts query, CancellationToken cancelled) =>
        ChangeAll(change, query, step => SendQuery(step, cancelled));

    private async Task<BulkChangeResponse> ChangeAll(Request change, QueryParts query, Func<Request, Task<Response>> send)
    {
        var filters = query.FiltersOfChange.Where(Format.StrictTypeFilter);
        var keyed = change with { Query = filters, IdempotencyKey = change.IdempotencyKey ?? Names.Create() };
        var request = Confirmed(keyed, query);
        var total = new BulkChangeResponse(Deleted: 0, Patched: 0, Unfit: 0, Next: null);
        for (var next = request; next is not null; next = request.After(total.Next))
        {
            var answer = await send(next with { AcceptsPart = true }).ConfigureAwait(false);
            total = total.Add(answer.Read(WireFormat.Default.BulkChangeResponse));
            total.Request = answer.RequestName;
        }

        return total;
    }
}
