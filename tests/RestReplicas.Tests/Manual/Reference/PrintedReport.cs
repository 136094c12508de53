namespace RestReplicas.Tests.Manual.Reference;

/// <summary>Keeps a report that a page prints for as long as nodes send the same names and types. Its values differ in each run.</summary>
internal static partial class PrintedReport
{
    /// <summary>Returns the response that the route's page has; null if the recorded one has another form.</summary>
    public static string? FindSameForm(Route route, string recorded)
    {
        var file = ManualPage.InRepository(route.Page);
        var section = File.Exists(file) ? File.ReadAllText(file).Split($"\n## {route.Name}\n").ElementAtOrDefault(1) : null;
        var printed = Response().Match(section ?? "").Value;
        return HaveSameForm(printed, recorded) ? printed : null;
    }

    public static bool HaveSameForm(string printed, string recorded)
    {
        var printedJson = Json().Match(printed);
        var recordedJson = Json().Match(recorded);
        return TextAround(printed) == TextAround(recorded)
            && printedJson.Success == recordedJson.Success
            && (!printedJson.Success || HaveSameTypes(JsonNode.Parse(printedJson.Value), JsonNode.Parse(recordedJson.Value)));
    }

    private static string TextAround(string response) => MetricValue().Replace(Json().Replace(response, ""), "");

    /// <summary>A printed null fits any type. Of an array, the first element counts, because the others vary.</summary>
    private static bool HaveSameTypes(JsonNode? printed, JsonNode? recorded) => (printed, recorded) switch
    {
        (null, _) => true,
        (_, null) => false,
        (JsonArray left, JsonArray right) => HaveSameTypes(left.FirstOrDefault(), right.FirstOrDefault()),
        (JsonObject left, JsonObject right) =>
            left.Count == right.Count && left.All(field => right.ContainsKey(field.Key) && HaveSameTypes(field.Value, right[field.Key])),
        _ => KindOf(printed) == KindOf(recorded),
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
