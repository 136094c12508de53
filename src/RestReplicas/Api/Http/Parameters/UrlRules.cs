using RestReplicas.Api.Errors;

namespace RestReplicas.Api.Http.Parameters;

/// <summary>Refuses names that no collection, document or index can have, and parameters of routes that take none.</summary>
public static class UrlRules
{
    /// <summary>Must come after routing.</summary>
    public static IApplicationBuilder UseUrlRules(this IApplicationBuilder app) => app.Use((context, next) =>
    {
        var problem = CheckNames(context.Request.RouteValues) ?? CheckQuery(context);
        return problem is null ? next(context) : problem.ExecuteAsync(context);
    });

    private static Problem? CheckNames(RouteValueDictionary names)
    {
        if (names["collection"] is not string collection)
        {
            return null;
        }

        if (NameRules.CheckCollection(collection) is { } problem)
        {
            return problem;
        }

        if (names["id"] is string id)
        {
            return NameRules.CheckId(id);
        }

        return names["name"] is string index ? NameRules.CheckIndex(index) : null;
    }

    private static Problem? CheckQuery(HttpContext context) =>
        context.Request.QueryString.HasValue && context.GetEndpoint()?.Metadata.GetMetadata<NoParameters>() is not null
            ? new QueryStringReader(context.Request).Finish()
            : null;
}

/// <summary>Marks a route without query parameters. Other handlers use a <see cref="QueryStringReader"/>.</summary>
public sealed record NoParameters;
