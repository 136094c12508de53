using RestReplicas.Client.Sending;

namespace RestReplicas.Client.Queries;

/// <summary>The parameters that each route of queries reserves. The route takes any other name for a filter.</summary>
internal static class ReservedParameters
{
    public const string Preview = "preview";

    /// <summary>These stay in the URL of a request that has its query in the body.</summary>
    public static readonly string[] OfRequest = ["consistency", "maxStaleness", "minPosition", "timeout", "acks"];

    /// <summary>The parameters that nodes of 1.0.1785 and earlier refuse.</summary>
    public static readonly string[] Newer = [".offset", ".omit", ".sort", ".limit"];

    public static readonly string[] OfList = [.. OfRequest, .. Newer, "sort", "fields", "cursor", "limit", ".at"];
    public static readonly string[] OfSummary = [.. OfList, "group", "sum", "min", "max", ".avg", ".zone"];
    public static readonly string[] OfChange = [.. OfList, "all", "keep"];
    public static readonly string[] OfRestore = [.. OfList, "all", Preview, ".until", ".request"];

    /// <param name="request">With its query in the URL.</param>
    public static string[] Of(Request request) => request.Path[request.Route.Length..] switch
    {
        "/_summary" => OfSummary,
        "/_restore" => OfRestore,
        _ => request.Method == HttpMethod.Get ? OfList : OfChange,
    };

    /// <summary>Refuses a filter that a route would take for its parameter. A name that begins with a dot is no field's.</summary>
    /// <param name="argument">The name of the call's argument that has the filters; null if there is none.</param>
    public static void Refuse(IEnumerable<QueryParameter> filters, string[] reserved, string? argument)
    {
        if (filters.Select(filter => filter.Name).FirstOrDefault(name => !name.StartsWith('.') && reserved.Contains(name)) is { } name)
        {
            throw new ArgumentException($"'{name}' is not a filter. For a field of that name, write {name}[eq]=.", argument);
        }
    }
}
