using Microsoft.AspNetCore.Http.Features;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Parameters;

namespace RestReplicas.Api.Http.Bodies;

/// <summary>Reads a query from the body of a request, for the handlers that also read it from the URL.</summary>
public sealed class QueryBodyReader(RequestBodyReader bodies, RequestWork work, DocumentOptions limits)
{
    /// <summary>
    /// The size from which a filter's memory is counted. Smaller filters are exempt, so that ordinary reads go on while waiting writes take
    /// all memory.
    /// </summary>
    private const int CountedFilterBytes = 64 * 1024;

    private static readonly string[] MediaTypes = [RequestBodyReader.MediaType];

    /// <summary>Reads the query, and passes it to the handler unless the body is refused.</summary>
    public async Task<IResult> Serve(HttpContext context, QueryRoute route, Func<QueryStringReader, Task<IResult>> handler)
    {
        var (body, problem) = await Read(context, route);
        if (problem is not null)
        {
            return problem;
        }

        return await handler(new QueryStringReader(context.Request, body));
    }

    /// <summary>Refuses a GET or DELETE with a filter in its body. Other bodies are ignored: some clients always send one.</summary>
    /// <param name="route">The route that takes the filter.</param>
    /// <param name="mayBeDocument">Whether the request names one id, so that its body may be that document, of any size.</param>
    public async ValueTask<Problem?> RefuseIgnoredFilter(HttpContext context, QueryRoute route, bool mayBeDocument = false)
    {
        if (context.Features.Get<IHttpRequestBodyDetectionFeature>() is not { CanHaveBody: true })
        {
            return null;
        }

        var (json, problem) = await bodies.ReadBytes(context.Request, QueryBody.MaxBytes, mediaTypes: null);
        context.Features.Set<RequestBody>(null);
        if (problem is not null)
        {
            return mayBeDocument && problem.Status == StatusCodes.Status413PayloadTooLarge ? null : problem;
        }

        if (await work.Run(context, json.Length, () => QueryBody.FindFilter(json, mayBeDocument)) is not { } field)
        {
            return null;
        }

        return Problems.InvalidRequest(
            field,
            $"A {context.Request.Method} takes no '{field}' in its body. POST all conditions to the collection's {route.Name}: "
            + """{"where": {"owner": "ann", "paid": false}}.""");
    }

    /// <summary>Does work whose cost grows with the query's size. For a large body, it does not use the thread pool.</summary>
    public ValueTask<T> Run<T>(HttpContext context, QueryStringReader query, Func<T> read) =>
        work.Run(context, query.Body?.Length ?? 0, read);

    /// <summary>
    /// Parses a query's filter, and reserves its memory until the response is sent. Returns null after an error, which is recorded in
    /// <paramref name="query"/>.
    /// </summary>
    /// <param name="filterOf">Returns the filter of what was parsed.</param>
    public ValueTask<T?> Parse<T>(HttpContext context, QueryStringReader query, Func<T?> parse, Func<T, JsonFilter?> filterOf)
        where T : class
    {
        return JsonFilter.MayHavePattern(query.Where.Span) ? work.Run(context, ParseAndReserve) : Run(context, query, ParseAndReserve);

        T? ParseAndReserve()
        {
            var parsed = parse();
            var bytes = parsed is null ? 0 : filterOf(parsed)?.Bytes ?? 0;
            if (bytes >= CountedFilterBytes && bodies.Reserve(context.Request, query.Body!.Length + (int)bytes) is { } full)
            {
                query.Refuse(full);
                return null;
            }

            return parsed;
        }
    }

    /// <summary>Reads the query from the body. Returns neither a body nor a problem if the query is in the URL.</summary>
    private async ValueTask<(QueryBody? Body, Problem? Problem)> Read(HttpContext context, QueryRoute route)
    {
        // Some clients send {} or null with every POST, with any media type. So the type is checked only for a body with a query.
        if (route.IsBodyOptional && context.Request.ContentLength <= "null".Length)
        {
            return default;
        }

        var (json, problem) = await bodies.ReadBytes(context.Request, QueryBody.MaxBytes, mediaTypes: null);
        if (problem is not null)
        {
            return (null, problem.Status == StatusCodes.Status413PayloadTooLarge ? Problems.QueryTooLarge(QueryBody.MaxBytes) : problem);
        }

        if (json.Length == 0)
        {
            return (null, route.IsBodyOptional ? null : Empty(route));
        }

        var body = await work.Run(context, json.Length, () => QueryBody.Parse(route, json, limits));
        if (route.IsBodyOptional && body.IsBlank)
        {
            return default;
        }

        return (body, RequestBodyReader.CheckType(context.Request, MediaTypes) ?? body.Fault);
    }

    /// <summary>
    /// Refuses an empty body. It never means "no filter", because a proxy or a client that follows a redirect may have dropped it.
    /// </summary>
    private static Problem Empty(QueryRoute route)
    {
        var detail = $"The body is empty. {route.Name} takes its query as a JSON object: {route.Example}.";
        return Problems.InvalidQuery(new(detail, 0, ""));
    }
}
