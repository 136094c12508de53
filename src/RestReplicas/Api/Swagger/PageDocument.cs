using RestReplicas.Api.OpenApi;

namespace RestReplicas.Api.Swagger;

/// <summary>
/// Rewrites the OpenAPI document for Swagger UI: groups and orders the operations as <see cref="PageOutline"/> says, adds their rare cases,
/// and moves their <see cref="SharedParts"/> to the introduction. The other documents cannot do that, because generated clients depend on
/// their tags and responses.
/// </summary>
internal static class PageDocument
{
    public static void Rewrite(JsonNode api, bool needsKey)
    {
        var paths = api["paths"]!.AsObject().Select(path => path.Value!.AsObject()).ToList();
        foreach (var path in paths)
        {
            path.Remove("head");
            path.Remove("options");
        }

        var operations = paths.SelectMany(path => path).Select(operation => operation.Value!).ToList();
        var shared = new SharedParts(api["components"]!, operations);
        api["info"]!["description"] = string.Join("\n\n", PageOutline.Steps, needsKey ? PageOutline.KeyNeeded : "", shared.Explain());
        api["tags"] = new JsonArray([.. PageOutline.Groups.Select(Tag)]);
        foreach (var operation in operations)
        {
            Place(operation);
            AddRareCases(operation);
            ExplainFilters(operation);
            shared.RemoveFrom(operation);
        }
    }

    private static JsonObject Tag(PageOutline.Group group) => new() { ["name"] = group.Name, ["description"] = group.Description };

    /// <summary>Adds Markdown that is folded until the reader opens it.</summary>
    private static void AddRareCases(JsonNode operation)
    {
        var cases = RareCase.Of((string)operation["operationId"]!).Select(rare => $"**{rare.Title}**\n\n{rare.TextWithoutLinks}").ToList();
        if (cases is not [])
        {
            string[] blocks = [$"{operation["description"]}", "<details><summary>Rare cases</summary>", .. cases, "</details>"];
            operation["description"] = string.Join("\n\n", blocks);
        }
    }

    /// <summary>Swagger UI takes the parameters with free names only as one JSON object.</summary>
    private static void ExplainFilters(JsonNode operation)
    {
        const string Help = """In Swagger UI, write the filters as a JSON object: `{"pages[gte]":"100"}` sends `pages[gte]=100`.""";
        foreach (var parameter in (operation["parameters"]?.AsArray() ?? []).Where(each => (string?)each!["name"] == "filters"))
        {
            parameter!["description"] = $"{Help}\n\n{parameter["description"]}";
        }
    }

    private static void Place(JsonNode operation)
    {
        var id = (string)operation["operationId"]!;
        var group = Array.Find(PageOutline.Groups, group => group.Operations.Contains(id))
            ?? throw new InvalidOperationException($"Add {id} to a group in {nameof(PageOutline)}.");
        operation["tags"] = new JsonArray(group.Name);
        operation["x-order"] = Array.IndexOf(group.Operations, id); // for page.js: OpenAPI keeps the operations of a path together
    }
}
