using RestReplicas.Tests.Api.Consistency;

namespace RestReplicas.Tests.Api.Changes;

/// <summary>Where the log begins, to the position.</summary>
[Tier(Tier.Full)]
public sealed class HistoryEndTests : FolderTest
{
    [Fact]
    public async Task The_feed_is_readable_from_exactly_the_oldest_position_and_earlier_positions_get_410()
    {
        await using var node = await LongTimeoutNode.Start(Folder, ("Storage:LogWindowBytes", "65536"), ("Storage:LogBytes", "65536"));
        var positions = new List<string>();
        var large = $$"""{"a":"{{new string('x', 4000)}}"}""";
        for (var i = 0; i < 60; i++)
        {
            positions.Add((await node.Put("/v1/books/x", large))["Replica-Position"]!);
        }

        // It may still be trimmed; once it was not during all these questions, the answers must be those of its end.
        await Eventually.Holds(
            async () =>
            {
                var oldest = await Oldest(node);
                if (oldest is null || positions.IndexOf(oldest) < 1)
                {
                    return false;
                }

                var answers = await Ask(node, positions, oldest);
                var held = await node.Get($"/v1/_changes?since={oldest}&limit=1000");
                if (await Oldest(node) != oldest)
                {
                    return false;
                }

                Assert.Equal([.. Enumerable.Repeat(new[] { $"410 {oldest}", "reset" }, 4).SelectMany(both => both), "200", "200"], answers);
                Assert.Equal(positions[(positions.IndexOf(oldest) + 1)..], held.Is(200).Json.GetProperty("events").EnumerateArray().Select(one => one.GetProperty("position").GetString()!));
                return true;
            });
    }

    /// <summary>As JSON and as a stream: from the beginning, the first write, the last position that is gone (twice); then the oldest that is held.</summary>
    private static async Task<List<string>> Ask(WebNode node, List<string> positions, string oldest)
    {
        Assert.True(Position.TryParse(oldest, out var first));
        var at = positions.IndexOf(oldest);
        Assert.InRange(at, 1, positions.Count - 2);
        var answers = new List<string>();
        foreach (var since in new[] { "0", positions[0], positions[at - 1], $"{first.Term}.{first.Index - 1}", oldest })
        {
            foreach (var accept in new[] { "application/json", "text/event-stream" })
            {
                var answer = await node.Get($"/v1/_changes?since={since}&limit=1", ("Accept", accept));
                answers.Add(answer.Status != 200 ? $"{answer.Status} {answer.Field("oldest")}" : answer.Text.Contains("event: reset", StringComparison.Ordinal) ? "reset" : "200");
            }
        }

        return answers;
    }

    private static async Task<string?> Oldest(WebNode node) =>
        await node.Get("/v1/_changes?since=0") is { Status: 410 } gone ? gone.Field("oldest") : null;
}
