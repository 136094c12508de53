namespace RestReplicas.Tests.Api.History;

/// <summary>
/// Clients write, change overlapping selections and undo at the same time, while leaders are killed. Each request has an actor of its own,
/// so the feed tells the model who made each change, without the names that are tested.
/// </summary>
[Tier(Tier.Full)]
public sealed class RequestUndoProperties
{
    private const int Documents = 60;
    private const int Rounds = 3;
    private const int RequestsInRound = 12;

    /// <summary>The authors of undone requests, by the author of the undo.</summary>
    private readonly ConcurrentDictionary<string, string> _undone = [];
    private volatile WebNode[] _nodes = [];
    private int _requests;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task An_undo_reverts_all_that_is_left_of_its_request_and_nothing_else(int seed)
    {
        await using var cluster = await WebCluster.Start(3, ("Writes:OnFollower", "Forward"));
        _nodes = [.. cluster.Nodes];
        await Task.WhenAll(Enumerable.Range(0, Documents).Select(number => Put(number, new Random(number))));
        var clients = Enumerable.Range(0, 4).Select(client => new Random((seed * 10) + client)).ToList();
        for (var round = 0; round < Rounds; round++)
        {
            var leader = await cluster.Leader();
            _nodes = [.. cluster.Nodes.Where(node => node != leader)];
            var halfway = _requests + RequestsInRound;
            var working = Task.WhenAll(clients.Select(Work));
            await Eventually.Holds(() => Volatile.Read(ref _requests) > halfway || working.IsCompleted);
            var name = leader.Name;
            await cluster.Kill(name);
            await cluster.Start(name);
            await working;
        }

        var lives = await ReadFeed(await cluster.Leader());
        Assert.All(lives, life => Check([.. life]));
        Assert.True(lives.Sum(life => life.Count(change => _undone.ContainsKey(change.Author))) > Documents, "too little was undone");
    }

    private static async Task<ILookup<string, Written>> ReadFeed(WebNode node)
    {
        var changes = new List<JsonElement>();
        TestResponse? page = null;
        while (page?.Field("more") != "False")
        {
            page = (await node.Get($"/v1/tickets/_changes?include=document&limit=1000&since={page?.Field("next") ?? "0"}")).Is(200);
            changes.AddRange(page.Json.GetProperty("events").EnumerateArray().SelectMany(e => e.GetProperty("changes").EnumerateArray()));
        }

        return changes.ToLookup(
            change => change.GetProperty("id").GetString()!,
            change => change.TryGetProperty("document", out var body)
                ? new Written(change.GetProperty("updatedBy").GetString()!, body.GetRawText())
                : new Written(change.GetProperty("deletedBy").GetString()!, Body: null));
    }

    /// <param name="changes">All changes of one id.</param>
    private void Check(List<Written> changes)
    {
        foreach (var (i, change) in changes.Index().Where(each => _undone.ContainsKey(each.Item.Author)))
        {
            Assert.Equal(_undone[change.Author], changes[i - 1].Author);
            Assert.Equal(changes[i - 2].Body, change.Body);
        }

        if (changes is [.., { Body: not null }, var last])
        {
            Assert.DoesNotContain(last.Author, _undone.Values);
        }
    }

    private async Task Work(Random random)
    {
        for (var i = 0; i < RequestsInRound; i++)
        {
            var selection = $"/v1/tickets?.id[gte]=d{random.Next(Documents):D2}&limit={random.Next(3, 12)}";
            var request = await (random.Next(10) switch
            {
                < 4 => Put(random.Next(Documents), random),
                < 6 => Batch(random),
                < 7 => Send("DELETE", $"{selection}&tenant={random.Next(3)}", body: null),
                _ => Send("PATCH", selection, $$"""{"value":{{random.Next()}}}"""),
            });
            while (random.Next(3) > 0 && request.Name is not null)
            {
                var undo = await Send("POST", $"/v1/tickets/_restore?.request={request.Name}&limit=20", body: null);
                _undone[undo.Author] = request.Author;
                request = undo;
            }
        }
    }

    private Task<Sent> Put(int number, Random random) =>
        Send("PUT", $"/v1/tickets/d{number:D2}?acks=majority", $$"""{"tenant":{{number % 3}},"value":{{random.Next()}}}""");

    private Task<Sent> Batch(Random random)
    {
        var puts = Enumerable.Range(random.Next(Documents - 5), 5).Select(number =>
            $$$"""{"op":"put","collection":"tickets","id":"d{{{number:D2}}}","document":{"tenant":0,"value":{{{random.Next()}}}}}""");
        return Send("POST", "/v1/_batch?acks=majority", $$"""{"operations":[{{string.Join(',', puts)}}]}""");
    }

    /// <summary>Continues and retries a request until it is complete.</summary>
    private async Task<Sent> Send(string method, string url, string? body)
    {
        var number = Interlocked.Increment(ref _requests);
        (string, string)[] headers = [("Idempotency-Key", $"r{number}"), ("Replica-Actor", $"r{number}")];
        var names = new HashSet<string?>();
        for (var cursor = ""; cursor is not null;)
        {
            var response = await _nodes[number % 2].Send(method, url + cursor, body is null ? null : WebNode.Content(body), headers);
            if (response.Status is not (429 or 502 or 503 or 504))
            {
                Assert.True(response.Status < 300 || response.Field("type") == "incomplete", response.Text);
                names.Add(response["Replica-Request"]);
                cursor = response.Field("next") is { } next ? $"&cursor={next}" : null;
            }
        }

        return new Sent($"/r{number}", names.SingleOrDefault(name => name is not null));
    }

    private sealed record Sent(string Author, string? Name);

    /// <param name="Body">Null for a deletion.</param>
    private sealed record Written(string Author, string? Body);
}
