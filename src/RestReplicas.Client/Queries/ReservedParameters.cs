using RestReplicas.Client.Sending;

namespace RestReplicas.Client.Queries;

/// <summary>The parameters that each route of queries reserves. The route takes any other name for a filter.</summary>
internal static class ReservedParameters
{
    public const string Preview = "preview";
    public const string Declared = ".declared";

    /// <summary>These stay in the URL of a request that has its query in the body.</summary>
    public static readonly string[] OfRequest = ["consistency", "maxStaleness", "minPosition", "timeout", "acks"];

    public static readonly string[] OfList =
        [.. OfRequest, ".offset", ".omit", ".sort", ".limit", "sort", "fields", "cursor", "limit", ".at"];
    public static readonly string[] OfSummary = [.. OfList, "group", "sum", "min", "max", ".avg", ".zone"];
    public static readonly string[] OfChange = [.. OfList, "all", "keep", Declared];
    public static readonly string[] OfRestore = [.. OfList, "all", Preview, ".until", ".request"];

    /// <param name="request">With its query in the URL.</param>
    public static string[] Of(Request request) => request.Path[request.Route.Length..] switch
    {
        "/_summary" => OfSummary,
        "/_restore" => OfRestore,
        _ => request.Method == HttpMethod.Get ? OfList : OfChange,
    };

    /// <summary>Returns a filter that no route takes for its parameter.</summary>
    public static QueryParameter WithOperator(QueryParameter filter, string[] reserved) => MayBeField(filter.Name, reserved)
        ? QueryParameter.Parse($"{filter.Name}[eq]={Uri.EscapeDataString(filter.Value)}")
        : filter;

    /// <summary>Refuses a filter that a route would take for its parameter.</summary>
    /// <param name="argument">The name of the call's argument that has the filters.</param>
    /// <param name="advice">The advice for a program that means the parameter.</param>
    public static void Refuse(IEnumerable<QueryParameter> filters, string[] reserved, string argument, string advice = "")
    {
        if (filters.Select(filter => filter.Name).FirstOrDefault(name => MayBeField(name, reserved)) is { } name)
        {
            throw new ArgumentException($"'{name}' is not a filter. {advice}For a field of that name, write {name}[eq]=.", argument);
        }
    }

    /// <summary>Whether the name is reserved, but may be a field's. One that begins with a dot cannot be.</summary>
    private static bool MayBeField(string name, string[] reserved) => !name.StartsWith('.') && reserved.Contains(name);
}
