using RestReplicas.Api.OpenApi;

namespace RestReplicas.Tests.Manual.Reference;

/// <summary>Makes the reference of the routes: an index, and a page for each group of Swagger UI.</summary>
/// <param name="api">The OpenAPI document of Swagger UI.</param>
/// <param name="responses">The response to each route's example.</param>
internal sealed partial class RoutePages(List<Route> routes, JsonNode api, Dictionary<Route, string> responses)
{
    private const string Index = "docs/reference/routes.md";

    /// <summary>The parameters that the index explains once.</summary>
    private static readonly ParameterDocs[] Common =
        [SharedDocs.Collection, SharedDocs.Id, .. SharedDocs.ReadParameters, .. SharedDocs.WriteParameters, SharedDocs.Actor];

    /// <summary>Deletions, patches and restores have one type of response, of which each uses a part.</summary>
    private static readonly Dictionary<string, string[]> FieldsOfBulkChanges = new()
    {
        ["deleteDocuments"] = ["deleted"],
        ["patchDocuments"] = ["patched", "unfit", "unfitDocuments"],
        ["restoreDocuments"] = ["restored", "skipped", "conflicts", "conflicting", "invalid", "incomplete"],
    };

    private readonly FirstMentions _mentions = new();
    private readonly SchemaFields _fields = new(api["components"]!["schemas"]!);

    public IEnumerable<GeneratedPage> Generate() => routes.GroupBy(route => route.Page).Select(GenerateGroup).Prepend(GenerateIndex());

    private static string LinkTo(Route route, string heading, string page) =>
        $"{(route.Page == page ? "" : MarkdownText.LinkTo(route.Page, page))}#{MarkdownText.AnchorOf(heading)}";

    private static JsonNode? FindParameter(Route route, ParameterDocs docs) =>
        route.Operation["parameters"]?.AsArray().FirstOrDefault(parameter => (string?)parameter!["name"] == docs.Name);

    private static string[] ToRow(ParameterDocs docs, JsonNode parameter)
    {
        var schema = parameter["schema"]!;
        var values = string.Join(", ", docs.Values.Select(value => $"`{value}`"));
        var range = schema["maximum"] is { } most ? $" From {schema["minimum"]} to {most}." : "";
        var choices = values == "" ? "" : $" One of {values}.";
        return [docs.IsOpen ? "any other name" : $"`{docs.Name}`", docs.In, $"{parameter["description"]}{range}{choices}"];
    }

    private static void AddErrors(MarkdownText text, Route route)
    {
        var errors = from response in route.Operation["responses"]!.AsObject()
                     where response.Key[0] is '4' or '5'
                     from line in ((string)response.Value!["description"]!).Split("\n\n")
                     select $"{response.Key} {line.Split(": ", 2)[0]}";
        text.Add(errors.Any() ? $"[Errors](../problem-types.md): {string.Join(", ", errors)}." : null);
    }

    private static bool IsOwnField(Route route, string[] row)
    {
        var own = FieldsOfBulkChanges.FirstOrDefault(kind => route.Docs.Id.StartsWith(kind.Key, StringComparison.Ordinal)).Value;
        var name = row[0].Trim('`').Split('[')[0];
        return own is null || own.Contains(name) || !FieldsOfBulkChanges.Values.Any(fields => fields.Contains(name));
    }

    /// <summary>Adds a table of fields, or a link if an earlier route has the same one.</summary>
    private void AddFields(MarkdownText text, Route route, string owner, List<string[]> rows)
    {
        var table = $"{owner}|{string.Join('|', rows.SelectMany(row => row))}";
        if (rows is not [] && _mentions.LinkToEarlier(table, route.Page, route.Name) is { } link)
        {
            var subject = owner == "response" ? "A response with a body" : "The body";
            text.Add($"{subject} has the same fields as that of {link}.");
            return;
        }

        text.AddTable([$"field of the {owner}", "type", "meaning"], rows);
    }

    private GeneratedPage GenerateIndex()
    {
        var text = new MarkdownText();
        foreach (var group in routes.GroupBy(route => route.Group.Name))
        {
            text.Add($"## {group.Key}");
            var rows = from route in @group
                       select new[] { $"[`{route.Name}`]({LinkTo(route, route.Name, Index)})", route.Docs.Summary, route.Scope ?? "none" };
            text.AddTable(["route", "what it does", "scope"], rows);
        }

        AddCommonParameters(text, "Parameters in the path", [SharedDocs.Collection, SharedDocs.Id]);
        AddCommonParameters(text, "Parameters of reads", SharedDocs.ReadParameters);
        AddCommonParameters(text, "Parameters of writes", [.. SharedDocs.WriteParameters, SharedDocs.Actor]);
        text.Add("## Common errors and headers");
        text.Add(SharedPart().Match((string)api["info"]!["description"]!).Groups["text"].Value);
        return GeneratedPage.Within(Index, text);
    }

    private void AddCommonParameters(MarkdownText text, string heading, ParameterDocs[] parameters)
    {
        text.Add($"## {heading}");
        var rows = from docs in parameters
                   let user = routes.First(route => route.Docs.Parameters.Contains(docs))
                   select ToRow(docs, FindParameter(user, docs)!);
        text.AddTable(["parameter", "in", "meaning"], rows);
    }

    private GeneratedPage GenerateGroup(IGrouping<string, Route> group)
    {
        var text = new MarkdownText();
        text.Add(
            "[Routes](../routes.md) lists all routes, and explains the parameters, errors and headers that they have in common. "
            + "The examples leave out the node's address, the API key and most headers.");
        text.AddList(group.Select(route => $"[`{route.Name}`]({LinkTo(route, route.Name, group.Key)}): {route.Docs.Summary}"));
        foreach (var route in group)
        {
            AddRoute(text, route);
        }

        return GeneratedPage.Whole(group.Key, group.First().Group.Name, text);
    }

    private void AddRoute(MarkdownText text, Route route)
    {
        text.Add($"## {route.Name}");
        text.Add($"**{route.Docs.Summary}.** {route.Docs.Description}");
        text.Add(route.Scope is null ? "The route needs no API key." : $"Scope of the API key: {route.Scope}.");
        text.AddCode("http", RouteExamples.Of(route).RequestOf(route));
        text.AddCode("http", responses[route]);
        AddParameters(text, route);
        AddBodies(text, route);
        AddResponses(text, route);
        AddErrors(text, route);
        AddRareCases(text, route);
    }

    private void AddParameters(MarkdownText text, Route route)
    {
        var rows = from docs in route.Docs.Parameters.Except(Common)
                   let parameter = FindParameter(route, docs)
                   where parameter is not null
                   select ToRow(docs, parameter);
        _mentions.AddTable(text, "parameters", ["parameter", "in", "meaning"], rows, route.Page, route.Name);
        var common = route.Docs.Parameters.Intersect(Common).Where(docs => docs.In != "path").ToList();
        if (common is not [])
        {
            var kind = common.Intersect(SharedDocs.ReadParameters).Any() ? "reads" : "writes";
            var names = string.Join(", ", common.Select(docs => $"`{docs.Name}`"));
            text.Add($"The route takes these [parameters of {kind}](../routes.md#parameters-of-{kind}): {names}.");
        }
    }

    private void AddBodies(MarkdownText text, Route route)
    {
        foreach (var body in route.Docs.Bodies)
        {
            var link = _mentions.LinkToEarlier(body.Description, route.Page, route.Name);
            var meaning = link is null ? body.Description : $"Its limits and its language are as in {link}.";
            text.Add($"**Body** (`{body.MediaType}`{(route.Docs.IsBodyOptional ? ", optional" : "")}). {meaning}");
            var schema = route.Operation["requestBody"]!["content"]![body.MediaType]!["schema"];
            AddFields(text, route, "body", [.. _fields.ListRows(schema)]);
        }
    }

    private void AddResponses(MarkdownText text, Route route)
    {
        var successes = route.Operation["responses"]!.AsObject().Where(response => response.Key[0] is '2' or '3').ToList();
        text.AddTable(["status", "meaning"], successes.Select(response => new[] { response.Key, $"{response.Value!["description"]}" }));
        var headers = successes.SelectMany(response => response.Value!["headers"]!.AsObject()).DistinctBy(header => header.Key);
        var rows = headers.Select(header => new[] { $"`{header.Key}`", $"{header.Value!["description"]}" });
        _mentions.AddTable(text, "headers of the response", ["header of the response", "meaning"], rows, route.Page, route.Name);
        var fields = successes.SelectMany(response => _fields.ListRows(response.Value!["content"]?["application/json"]?["schema"]));
        AddFields(text, route, "response", [.. fields.DistinctBy(row => row[0]).Where(row => IsOwnField(route, row))]);
    }

    /// <summary>A case stands under the first of its routes. The others link to it.</summary>
    private void AddRareCases(MarkdownText text, Route route)
    {
        var cases = RareCase.Of(route.Docs.Id).ToLookup(rare => routes.Single(home => home.Docs.Id == rare.Routes[0]));
        var links = from home in cases
                    where home.Key != route
                    from rare in home
                    select $"[{rare.Title}]({LinkTo(home.Key, rare.Title, route.Page)})";
        text.Add(links.Any() ? $"Rare cases that this route shares with others: {string.Join(", ", links)}." : null);
        foreach (var rare in cases[route])
        {
            text.Add($"### {rare.Title}");
            text.Add(LinkFromRoot().Replace(rare.Text, link => MarkdownText.LinkTo(link.Groups["file"].Value, route.Page)));
        }
    }

    [GeneratedRegex(@"(?<=\]\()/(?<file>[^#)]+)")]
    private static partial Regex LinkFromRoot();

    /// <summary>The folded part of Swagger UI's introduction, without its links to the node's documents.</summary>
    [GeneratedRegex(@"</summary>(?<text>.*)\[swagger\.json\]", RegexOptions.Singleline)]
    private static partial Regex SharedPart();
}
