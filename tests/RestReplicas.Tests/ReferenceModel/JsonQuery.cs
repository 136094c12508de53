using RestReplicas.Tests.ReferenceModel.Generated;

namespace RestReplicas.Tests.ReferenceModel;

/// <summary>
/// The steps of a world write every query as a URL. A query with <c>where={…}</c> among its filters is sent as a POST with a JSON body
/// instead, so the same checks apply to both forms.
/// </summary>
internal sealed record JsonQuery(string Url, string Body)
{
    public const string Where = "where=";

    /// <summary>Returns null if the query stays in the URL.</summary>
    /// <param name="patch">Makes the body of a PATCH.</param>
    public static async Task<JsonQuery?> From(string method, string url, Func<HttpContent?>? patch)
    {
        if (url.Split('?', 2) is not [var path, var query] || !IsIn(query))
        {
            return null;
        }

        var fields = new List<(string Name, string? Json)>();
        var filters = new List<string>();
        var inUrl = new List<string>();
        foreach (var parameter in query.Split('&'))
        {
            var name = parameter.Split('=')[0];
            var value = parameter[(name.Length + 1)..];
            if (name is "where" or "limit" or "all" or "preview")
            {
                fields.Add((name, value));
            }
            else if (name is "sort" or "fields" or "cursor" or "group" or "sum" or "min" or "max" or ".at" or ".until")
            {
                fields.Add((name.TrimStart('.'), Dice.Quote(value)));
            }
            else
            {
                (name is "consistency" or "maxStaleness" or "minPosition" ? inUrl : filters).Add(parameter);
            }
        }

        using var content = patch?.Invoke();
        fields.Add(("patch", content is null ? null : await content.ReadAsStringAsync(Cancelled)));
        fields.Add(("filters", filters is [] ? null : Dice.Quote(string.Join('&', filters))));
        return new($"{path}{RouteOf(method, path)}?{string.Join('&', inUrl)}".TrimEnd('?'), Dice.ObjectOf(fields));
    }

    public static bool IsIn(string filters) => filters.Contains($"{Where}{{", StringComparison.Ordinal);

    private static string RouteOf(string method, string path) => method switch
    {
        _ when path.Contains("/_", StringComparison.Ordinal) => "",
        "GET" => "/_find",
        "DELETE" => "/_delete",
        _ => "/_patch",
    };
}
