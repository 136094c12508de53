using RestReplicas.Tests.Api.History;

namespace RestReplicas.Tests.Api.Changes;

[Tier(Tier.Full)]
public sealed class FilteredFeedProperties
{
    private const int Rounds = 12;
    private const int Ids = 25;

    /// <summary>Each filter for the feed, and as the body of <c>_find</c>.</summary>
    private static readonly (string Feed, string Find)[] Filters =
    [
        ("n[gte]=5", """ "filters":"n[gte]=5" """),
        ("tags=red&n[ne]=3", """ "filters":"tags=red&n[ne]=3" """),
        (".id[prefix]=d1&n[exists]=false", """ "filters":".id[prefix]=d1&n[exists]=false" """),
        OfJson("""{"$or":[{"n":{"$lt":2}},{"tags":{"$size":2}}]}"""),
        OfJson("""{".id":{"$in":["d1","d2","d3"]},"n":{"$not":{"$gt":6}}}"""),
    ];

    /// <summary>The copies read from a follower, and fall behind at random.</summary>
    [Theory]
    [InlineData("1.00:00:00", false)]
    [InlineData("1.00:00:00", true)]
    [InlineData("00:00:00", true)]
    public async Task A_filtered_feed_applied_to_a_copy_equals_the_filtered_list(string keep, bool erases)
    {
        await using var cluster = await HistoryRequests.StartCluster(3, ("History:Keep", keep), ("Changes:TailBytes", "4096"));
        var leader = await cluster.Leader();
        var follower = await cluster.Follower();
        var random = new Random(GeneratedIds.Seed);
        var copies = Array.ConvertAll(Filters, filter => new Copy(filter.Feed, ClearsWhenEmptied: erases));
        for (var round = 1; round <= Rounds; round++)
        {
            for (var step = 0; step < 20; step++)
            {
                await Change(leader, random, erases);
            }

            await Eventually.Holds(() => !leader.Reader.Emptied().Collections.Any());
            await follower.CatchesUpWith(leader);
            foreach (var (copy, filter) in copies.Zip(Filters).Where(_ => round == Rounds || random.Next(3) > 0))
            {
                await copy.CatchUp(follower, limit: random.Next(1, 30));
                var list = (await leader.Post("/v1/things/_find", $"{{{filter.Find}}}")).Is(200).Json.GetProperty("items");
                var listed = list.EnumerateArray().Select(item => $"{item.GetProperty("id")} {item.GetProperty("document")}").ToList();
                var copied = copy.Documents.Select(each => $"{each.Key} {each.Value}").ToList();
                Assert.True(
                    listed.SequenceEqual(copied),
                    $"SEED={GeneratedIds.Seed}, round {round}, {filter.Find}:\n{string.Join(',', listed)}\n{string.Join(',', copied)}");
            }
        }
    }

    private static (string Feed, string Find) OfJson(string where) => (FeedRequests.Where(where), $"\"where\":{where}");

    private static async Task Change(WebNode node, Random random, bool erases)
    {
        var id = $"d{random.Next(Ids)}";
        var response = await (random.Next(40) switch
        {
            0 => node.Send("DELETE", "/v1/things?all=true"),
            < 3 when erases => node.Send("DELETE", $"/v1/things/{id}/_versions"),
            < 5 => node.Send("DELETE", $"/v1/things?n={random.Next(10)}"),
            < 11 => node.Send("DELETE", $"/v1/things/{id}"),
            < 20 => node.Post("/v1/_batch", Batch(random)),
            _ => node.Put($"/v1/things/{id}", Document(random)),
        });
        Assert.True(response.Status is < 300 or 404, response.Text);
    }

    private static string Batch(Random random)
    {
        var operations = Enumerable.Range(0, 4).Select(_ => random.Next(Ids)).Distinct()
            .Select(id => $$"""{"op":"put","collection":"things","id":"d{{id}}","document":{{Document(random)}}}""");
        return $$"""{"operations":[{{string.Join(',', operations)}}]}""";
    }

    private static string Document(Random random)
    {
        var tags = JsonSerializer.Serialize(((string[])["red", "green", "blue"]).Where(_ => random.Next(2) == 0));
        return random.Next(5) == 0 ? $$"""{"tags":{{tags}}}""" : $$"""{"n":{{random.Next(10)}},"tags":{{tags}}}""";
    }

    /// <param name="ClearsWhenEmptied">False to rely on the later changes, as the clients do. That needs the whole history.</param>
    private sealed record Copy(string Filter, bool ClearsWhenEmptied)
    {
        private string? _since = "0";

        public SortedDictionary<string, string> Documents { get; } = new(StringComparer.Ordinal);

        public async Task CatchUp(WebNode node, int limit)
        {
            for (var more = true; more;)
            {
                var page = (await node.Get($"/v1/things/_changes?since={_since}&limit={limit}&include=document,previous&{Filter}")).Is(200);
                if (ClearsWhenEmptied && page.Field("emptied") != "[]")
                {
                    Documents.Clear();
                }

                var events = page.Json.GetProperty("events").EnumerateArray();
                foreach (var change in events.SelectMany(entry => entry.GetProperty("changes").EnumerateArray()))
                {
                    Apply(change);
                }

                _since = page.Field("next");
                more = page.Json.GetProperty("more").GetBoolean();
            }
        }

        private void Apply(JsonElement change)
        {
            var id = change.GetProperty("id").GetString()!;
            var matched = change.GetProperty("matched");
            if (!ClearsWhenEmptied && change.TryGetProperty("previous", out var previous))
            {
                var expected = matched.GetProperty("before").GetBoolean() ? previous.GetRawText() : null;
                Assert.True(expected == Documents.GetValueOrDefault(id), $"SEED={GeneratedIds.Seed}, {Filter}: {change}");
            }

            Documents.Remove(id);
            if (matched.GetProperty("after").GetBoolean())
            {
                Documents[id] = change.GetProperty("document").GetRawText();
            }
        }
    }
}
