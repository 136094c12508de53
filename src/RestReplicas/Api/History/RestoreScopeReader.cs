using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Documents.History;

namespace RestReplicas.Api.History;

/// <summary>Reads the parameters that say which changes a restore undoes.</summary>
internal static class RestoreScopeReader
{
    private const string Request = ".request";

    /// <summary>Errors are recorded in <paramref name="query"/>, and the result may then be null.</summary>
    public static RestoreScope? Read(QueryStringReader query)
    {
        var at = query.TimeOrPosition(".at");
        var until = query.TimeOrPosition(".until");
        if (query.Text(Request) is not { } name)
        {
            return ReadPeriod(query, at, until);
        }

        var parameter = query.NameOf(Request);
        if ((at ?? until) is { } bound)
        {
            query.Refuse(Request, $"'{parameter}' undoes one request, and '{bound.Parameter}' a period. Send only one of them.");
            return null;
        }

        if (RequestName.Parse(name) is not { } request)
        {
            query.Refuse(Request, $"'{parameter}' is the {ReplicaHeaders.Request} header of a response, such as s7.48213.");
            return null;
        }

        return new RestoreScope(new PointInTime(name, Time: 0, request.First) { Parameter = parameter }, Request: request);
    }

    private static RestoreScope? ReadPeriod(QueryStringReader query, PointInTime? at, PointInTime? until)
    {
        if (at is null)
        {
            var example = query.IsFromBody ? "\"at\": \"2026-11-21T20:00\"" : ".at=2026-11-21T20:00";
            query.Refuse(
                ".at",
                "Give a time before the mistake: the documents that existed then and are missing now are restored. "
                + $"For example, {example}. To undo one request, send its {ReplicaHeaders.Request} header as '{query.NameOf(Request)}'.");
            return null;
        }

        var endsAtEarlierTime = until is { Position: null } && until.Time <= at.Time;
        var endsAtEarlierEntry = until?.Position?.Index <= at.Position?.Index;
        if (endsAtEarlierTime || endsAtEarlierEntry)
        {
            query.Refuse(".until", BulkRestore.ExplainBackwards(at, until!));
        }

        return new RestoreScope(at, until);
    }
}
