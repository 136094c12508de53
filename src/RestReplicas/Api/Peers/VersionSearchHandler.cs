using RestReplicas.Api.Erasures;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Common;
using RestReplicas.Documents.Erasures;
using RestReplicas.Documents.Guard;
using RestReplicas.Replication;
using RestReplicas.Replication.Peers.Headers;
using RestReplicas.Scheduling;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Peers;

/// <summary>Searches this node's versions for an erasure that the leader runs. The work takes turns with that of clients.</summary>
internal sealed class VersionSearchHandler(
    INodeView node, VersionFinder finder, DocumentReader reader, Scheduler scheduler, DocumentOptions limits)
{
    private static readonly ClientId Client = new("erasures", IsKnown: false);

    /// <summary>The leader closes the connection earlier if its client has less time.</summary>
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(30);

    public async Task Serve(HttpContext context, byte[] body)
    {
        if (VersionQuestion.Parse(context.Request.Headers[VersionQuestion.Header].ToString()) is not { } question)
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
        }
        else if (await Search(context, question, body) is not { } page)
        {
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        }
        else
        {
            context.Response.Headers[PeerSecret.FromHeader] = node.Status.Name.Value;
            await context.Response.WriteAsJsonAsync(page, context.RequestAborted);
        }
    }

    private async Task<VersionPage?> Search(HttpContext context, VersionQuestion question, byte[] body)
    {
        var deadline = Deadline.After(TimeLimit);
        try
        {
            if (!await node.WaitForApplied(question.Applied, TimeLimit, context.RequestAborted) || node.Status.Damage is not null)
            {
                return null;
            }

            var query = await scheduler.Reads.Run(Client, deadline, () => Parse(context.Request, question.Collection, body));
            return query is null ? null : await finder.SearchHere(Client, query, question, deadline);
        }
        catch (Exception e) when (e is NoTurnException or OperationCanceledException)
        {
            return null;
        }
    }

    private GuardedQuery? Parse(HttpRequest request, string collection, byte[] json)
    {
        var body = QueryBody.Parse(QueryRoute.Erase, json, limits);
        var query = new QueryStringReader(request, body);
        return body.Fault is null ? ErasureParameters.Read(query, collection, limits)?.ToSearch(reader) : null;
    }
}
