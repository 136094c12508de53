using RestReplicas.Api.Http;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Scheduling;
using RestReplicas.Storage;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Queries.Hints;

/// <summary>Gives a write whose filters have matched nothing the hint of an empty page.</summary>
public sealed class NoMatchHints(RequestWork work, DocumentReader reader)
{
    /// <summary>
    /// Returns the hint; null if there is none, or it cannot be found now. The write has its outcome, so this method never refuses the
    /// write.
    /// </summary>
    internal async ValueTask<string?> Find(QueryRequest list, QueryCost cost, HttpContext context)
    {
        try
        {
            return await work.Run(context, () => QueryHints.OfEmpty(list, cost, isComplete: true, Advise, reader, context));
        }
        catch (Exception e) when (e is NoTurnException or DamagedStateException or CostlyDocumentException)
        {
            return null;
        }
    }

    private static string? Advise(string parameter) => parameter == "all"
        ? """Here it is a filter. To patch every document, POST {"all": true, "patch": …} to _patch."""
        : null;
}
