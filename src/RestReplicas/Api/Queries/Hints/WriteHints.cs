using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Scheduling;
using RestReplicas.Storage;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Queries.Hints;

/// <summary>Gives a write that has found no document the hint of an empty list, if that hint can be found now.</summary>
public sealed class WriteHints(RequestWork work, DocumentReader reader)
{
    internal async ValueTask<string?> OfNoMatch(IResult response, QueryRequest list, QueryCost cost, HttpContext context)
    {
        // A retry gets no hint about the stored documents, which may have changed since its outcome was decided.
        if (response is WriteResponse { Replayed: true } or Problem { Replayed: true })
        {
            return null;
        }

        try
        {
            return await work.Run(context, () => QueryHints.OfEmpty(list, cost, isComplete: true, advise: _ => null, reader, context));
        }
        catch (Exception e) when (e is NoTurnException or DamagedStateException or RefusedQueryException)
        {
            return null;
        }
    }
}
