namespace RestReplicas.Tests.Api.Changes;

/// <summary>What the tests of filters and previous content ask of a node.</summary>
internal static class FeedRequests
{
    public static string Where(string json) => $".where={Uri.EscapeDataString(json)}";

    /// <summary>Writes a batch, whose versions every cluster stores, and returns its position. A null deletes its document.</summary>
    public static async Task<string> Write(this WebNode node, string collection, params (string Id, string? Json)[] writes)
    {
        var operations = writes.Select(write => write.Json is null
            ? $$"""{"op":"delete","collection":"{{collection}}","id":"{{write.Id}}"}"""
            : $$"""{"op":"put","collection":"{{collection}}","id":"{{write.Id}}","document":{{write.Json}}}""");
        return (await node.Post("/v1/_batch", $$"""{"operations":[{{string.Join(',', operations)}}]}""")).Is(200).Field("position")!;
    }

    /// <summary>Reads all pages after a position, and describes their changes.</summary>
    /// <param name="url">The feed with at least one parameter.</param>
    public static async Task<List<string>> ReadChanges(
        this WebNode node, string url, string? since, params (string Name, string Value)[] headers)
    {
        var changes = new List<string>();
        for (var more = true; more;)
        {
            var page = (await node.Get($"{url}&since={since}", headers)).Is(200);
            changes.AddRange(page.Json.GetProperty("events").EnumerateArray().SelectMany(Describe));
            since = page.Field("next");
            more = page.Json.GetProperty("more").GetBoolean();
        }

        return changes;
    }

    /// <summary>Describes each change of an event: its kind, its id, its matches, and its previous content or a question mark.</summary>
    public static IEnumerable<string> Describe(JsonElement entry) => entry.GetProperty("changes").EnumerateArray().Select(change =>
    {
        var matched = change.TryGetProperty("matched", out var sides)
            ? $" {sides.GetProperty("before").GetRawText()}>{sides.GetProperty("after").GetRawText()}"
            : "";
        var previous = change.TryGetProperty("previous", out var content) ? $" was {content.GetRawText()}" : "";
        var unknown = change.TryGetProperty("previousUnknown", out var flag) && flag.GetBoolean() ? " was ?" : "";
        return $"{change.GetProperty("kind")} {change.GetProperty("id")}{matched}{previous}{unknown}";
    });
}
