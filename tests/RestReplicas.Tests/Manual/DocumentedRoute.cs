namespace RestReplicas.Tests.Manual;

/// <summary>A row in the tables of docs/reference/routes.md.</summary>
/// <param name="Name">The method and the path: <c>GET /v1/{collection}</c>.</param>
/// <param name="Scope">The scope, without a remark after a semicolon.</param>
/// <param name="Group">The heading above the table.</param>
internal sealed record DocumentedRoute(string Name, string[] Parameters, string[] Statuses, string Scope, string Group)
{
    private static readonly ManualPage Page = new("docs/reference/routes.md");

    public static IEnumerable<DocumentedRoute> All() =>
        from heading in Page.Headings.TakeWhile(heading => heading != "Parameters")
        from row in Page.Rows(heading)
        select new DocumentedRoute(row[0].Trim('`'), [.. ParametersIn(row[2])], row[3].Split(", "), row[4].Split(';')[0], heading);

    public static IEnumerable<string> ExplainedParameters() => Page.Rows("Parameters").SelectMany(row => ParametersIn(row[0]));

    private static IEnumerable<string> ParametersIn(string cell) =>
        cell.Split(", ", StringSplitOptions.RemoveEmptyEntries).SelectMany(Expand);

    private static string[] Expand(string name) => name switch
    {
        "read options" => ["consistency", "maxStaleness", "minPosition", "timeout"],
        "write options" => ["acks", "timeout"],
        _ => [name.Trim('`')],
    };
}
