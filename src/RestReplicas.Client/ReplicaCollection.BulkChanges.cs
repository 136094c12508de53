using RestReplicas.Client.Filters;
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
        if (!await MayChange(query, all, cancelled).ConfigureAwait(false))
        {
            return new(Deleted: 0, Request: null);
        }

        var request = WithSelection(new Request(HttpMethod.Delete, _path), query, all);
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
        if (patch.Steps is [] || !await MayChange(query, all, cancelled).ConfigureAwait(false))
        {
            return new(Patched: 0, Unfit: 0);
        }

        var request = new Request(HttpMethod.Patch, _path) { Body = Encoding.UTF8.GetBytes(patch.Json) };
        var selecting = WithSelection(request, query, all);
        return await PatchAll(selecting, idempotencyKey, part => SendQuery(part, cancelled)).ConfigureAwait(false);
    }

    /// <summary>Throws if the query would not select what it means. Returns false if it is known to select nothing.</summary>
    private async Task<bool> MayChange(QueryParts query, bool all, CancellationToken cancelled)
    {
        ChangeChecks.Check(query, all);
        await CheckUndecided(query.ForBulkChange(Format.Untyped), cancelled).ConfigureAwait(false);
        return !query.IsEmpty;
    }

    /// <summary>Declares the fields of lambdas to the cluster's guard, because the compiler has checked their names.</summary>
    private Request WithSelection(Request change, QueryParts query, bool all)
    {
        var typed = all ? query.SentFilter : ChangeChecks.WithoutEmptySearches(query.SentFilter);
        var selecting = change with { Query = new RequestQuery(query.Given).Where(typed).Where(Format.StrictTypeFilter) };
        if (query.Given is [] && !QueryBody.IsNeeded(selecting))
        {
            return change with { Query = new(QueryParameter.All, QueryParameter.Of("keep", "indexes")) };
        }

        var paths = selecting.Query.Conditions.SelectMany(condition => condition.Leaves()).Cast<FieldTest>().Select(test => test.Path);
        string[] declared = [.. paths.Where(path => path is not ['.', ..]).Distinct()];
        var toGuard = declared is [] ? null : QueryParameter.OfPaths(ReservedParameters.Declared, declared);
        return selecting with { Query = selecting.Query.Append(all ? QueryParameter.All : toGuard) };
    }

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
