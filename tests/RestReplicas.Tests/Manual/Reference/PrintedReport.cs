namespace RestReplicas.Tests.Manual.Reference;

/// <summary>Keeps a report that a page prints for as long as nodes send the same names and types. Its values differ in each run.</summary>
internal static partial class PrintedReport
{
    /// <summary>Returns the response that the route's page has, unless the recorded one has another form.</summary>
    public static string OrElse(Route route, string recorded)
    {
        var file = ManualPage.InRepository(route.Page);
        var section = File.Exists(file) ? File.ReadAllText(file).Split($"\n## {route.Name}\n").ElementAtOrDefault(1) : null;
        var printed = Response().Match(section ?? "").Value;
        return HaveSameForm(printed, recorded) ? printed : recorded;
    }

    public static bool HaveSameForm(string one, string other)
    {
        var (oneJson, otherJson) = (Json().Match(one), Json().Match(other));
        return TextAround(one) == TextAround(other)
            && oneJson.Success == otherJson.Success
            && (!oneJson.Success || HaveSameTypes(JsonNode.Parse(oneJson.Value), JsonNode.Parse(otherJson.Value)));
    }

    private static string TextAround(string response) => MetricValue().Replace(Json().Replace(response, ""), "");

    /// <summary>Null fits any type. Of an array, the first element counts, because the others depend on what has happened.</summary>
    private static bool HaveSameTypes(JsonNode? one, JsonNode? other) => (one, other) switch
    {
        (null, _) or (_, null) => true,
        (JsonArray left, JsonArray right) => HaveSameTypes(left.FirstOrDefault(), right.FirstOrDefault()),
        (JsonObject left, JsonObject right) =>
            left.Count == right.Count && left.All(field => right.ContainsKey(field.Key) && HaveSameTypes(field.Value, right[field.Key])),
        _ => KindOf(one) == KindOf(other),
    };

    private static JsonValueKind KindOf(JsonNode value) =>
        value.GetValueKind() is var kind && kind == JsonValueKind.False ? JsonValueKind.True : kind;

    [GeneratedRegex(@"HTTP/1\.1 .*?(?=\n```)", RegexOptions.Singleline)]
    private static partial Regex Response();

    [GeneratedRegex(@"(?<=\n\n|data: )\{.*", RegexOptions.Singleline)]
    private static partial Regex Json();

    [GeneratedRegex(@"(?<=^restreplicas_\S+ ).*", RegexOptions.Multiline)]
    private static partial Regex MetricValue();
}
