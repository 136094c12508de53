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

        await CheckComputed(query, cancelled).ConfigureAwait(false);
        var result = await ChangeAll(request, query with { IsConfirmed = all }, cancelled).ConfigureAwait(false);
        return new(result.Deleted, result.Request);
    }

    internal async Task<PatchResult> Patch(
        QueryParts query, IReadOnlyList<PatchStep> steps, bool all, string? idempotencyKey, CancellationToken cancelled)
    {
        new ComputedConditions(query.Predicate).RefuseForPatch();
        var filled = steps.Where(step => step.Variants.Any(variant => variant.Overwrites)).Select(step => step.Path);
        if (filled.Intersect(query.GivenPathsHoldingIfMissing).FirstOrDefault() is { } path)
        {
            throw new NotSupportedException(
                $"The patch needs the value of '{path}', but a string selects documents that lack it. Nothing was changed. "
                + "Select with a lambda, or Set the whole value.");
        }

        var request = PatchRequest(steps.Select(step => step.Variants[0])) with { IdempotencyKey = idempotencyKey };
        var written = steps.Where(step => !step.IsPreparation).Select(step => step.Path);
        if (steps is [] || !await MayChange(query, all, written, cancelled).ConfigureAwait(false))
        {
            return new(Patched: 0, Unfit: 0);
        }

        await ConvertAll(query, steps, cancelled).ConfigureAwait(false);
        var result = await ChangeAll(request, query with { IsConfirmed = all }, cancelled).ConfigureAwait(false);
        return new(result.Patched, result.Unfit) { Request = result.Request };
    }

    /// <summary>Converts documents of an earlier form. Lambdas still select the converted documents, but string filters may not.</summary>
    private async Task ConvertAll(QueryParts query, IEnumerable<PatchStep> steps, CancellationToken cancelled)
    {
        var conversions = steps.Where(step => !query.HasStringAbout(step.Path)).SelectMany(step => step.Variants);
        foreach (var conversion in conversions.Where(variant => variant.Documents is not null))
        {
            await ChangeAll(PatchRequest([conversion]), query.Where(conversion.Documents!), cancelled).ConfigureAwait(false);
        }
    }

    private Request PatchRequest(IEnumerable<PatchVariant> variants) =>
        new(HttpMethod.Patch, _path) { Body = Encoding.UTF8.GetBytes(PatchVariant.ToJson(variants)) };

    /// <summary>Throws if the query may select more than is meant. Returns false if it is known to select nothing.</summary>
    private async Task<bool> MayChange(QueryParts query, bool all, IEnumerable<string> written, CancellationToken cancelled)
    {
        ChangeGuard.Check(query, all);
        await CheckUndecided(query, cancelled).ConfigureAwait(false);
        if (all || query.IsEmpty)
        {
            return !query.IsEmpty;
        }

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

    /// <summary>Throws if a document matches only by the outdated value of a computed property.</summary>
    private async Task CheckComputed(QueryParts query, CancellationToken cancelled)
    {
        var computed = new ComputedConditions(query.Predicate);
        if (computed.IsEmpty)
        {
            return;
        }

        var latest = query.WithoutOrder() with { Consistency = ReadConsistency.Linearizable };
        await foreach (var document in List(RequestFor(latest), id: null, cancelled).ConfigureAwait(false))
        {
            computed.Check(document.Id, document.Value);
        }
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
        var keyed = change with { Query = WithType(query.Filters), IdempotencyKey = change.IdempotencyKey ?? Names.Create() };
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
