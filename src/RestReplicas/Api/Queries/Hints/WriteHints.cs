using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Scheduling;
using RestReplicas.Storage;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Api.Queries.Hints;

/// <summary>
/// Gives a write the hints that a list with its query has. A hint is null if it cannot be found now, because the write has its outcome.
/// </summary>
public sealed class WriteHints(RequestWork work, DocumentReader reader)
{
    internal ValueTask<string?> OfNoMatch(IResult response, QueryRequest list, QueryCost cost, HttpContext context) =>
        TryFind(response, context, () => QueryHints.OfEmpty(list, cost, isComplete: true, Advise, reader, context));

    /// <summary>A usual update, whose match has a plain value at each path of the sort, waits for no turn.</summary>
    internal ValueTask<string?> OfSort(IResult response, QueryRequest list, StoredDocument first, QueryCost cost, HttpContext context) =>
        list.Query.Order.ValuePaths.Any(path => first.ToListed().KeyAt(path) is [(byte)ValueKey.Kind.Missing or (byte)ValueKey.Kind.Array])
            ? TryFind(response, context, () => QueryHints.OfSort(list, first, cost, reader))
            : default;

    private async ValueTask<string?> TryFind(IResult response, HttpContext context, Func<string?> find)
    {
        // A retry gets no hint about the stored documents, which may have changed since its outcome was decided.
        if (response is WriteResponse { Replayed: true } or Problem { Replayed: true })
        {
            return null;
        }

        try
        {
            return await work.Run(context, find);
        }
        catch (Exception e) when (e is NoTurnException or DamagedStateException or RefusedQueryException)
        {
            return null;
        }
    }

    private static string? Advise(string parameter) => parameter == "all"
        ? """Here it is a filter. To patch every document, POST {"all": true, "patch": …} to _patch."""
        : null;
}
