namespace RestReplicas.Cluster.Tests.Balancing;

/// <summary>Each id comes back as it was, on every way to the leader. A document has its id in the field <c>own</c>.</summary>
[Tier(Tier.Full)]
public sealed class IdProperties : BalancedTest
{
    private const string Fresh = "consistency=linearizable";

    private readonly List<string> _ids = GeneratedIds.Create(12);
    private readonly Random _random = new(GeneratedIds.Seed);
    private string _node = "";
    private string _name = "";

    private string Collection => $"/v1/{_name}";

    [Fact, Tier(Tier.Extended)]
    public async Task Ids_are_kept_by_every_route_at_the_leader_at_followers_and_behind_both_balancers()
    {
        Needs.Programs("haproxy", "nginx");
        var shape = Shape with { HasStableLeader = true };
        var cluster = await StartCluster(shape);
        var follower = (await cluster.Followers())[0];
        foreach (var node in (string[])[(await cluster.Leader()).Url, follower.Url, .. await StartBalancers(cluster)])
        {
            await CheckAllRoutes(node);
        }

        await follower.Process.Stop();
        follower.Settings["Writes__OnFollower"] = "Redirect";
        follower.Start();
        await follower.WaitUntilLive();
        await cluster.AllReady();
        await CheckAllRoutes(follower.Url);
    }

    private static string Text(JsonElement value, string field) => value.GetProperty(field).GetString()!;

    private static IEnumerable<string> Texts(JsonElement value, string array, string field) =>
        value.GetProperty(array).EnumerateArray().Select(item => Text(item, field));

    private async Task CheckAllRoutes(string node)
    {
        _node = node;
        _name = $"ids{Guid.NewGuid():N}";
        var since = Text((await Send("GET", "/v1/_changes")).Json, "next");
        foreach (var id in _ids)
        {
            await Create(id);
        }

        Assert.Equal(_ids, await ReadPages($"{Collection}?limit=2&{Fresh}", "id"));
        Assert.Equal(_ids.AsEnumerable().Reverse(), await ReadPages($"{Collection}?limit=3&sort=-.id&{Fresh}", "id"));
        var groups = (await Send("GET", $"{Collection}/_summary?group=.id&{Fresh}")).Json.GetProperty("items");
        Assert.Equal(_ids, groups.EnumerateArray().Select(group => Text(group.GetProperty("by"), ".id")));
        foreach (var id in _ids)
        {
            await Change(id);
            await CheckFeed(id, since);
            await Remove(id);
        }
    }

    private async Task Create(string id)
    {
        var key = ("Idempotency-Key", $"{Guid.NewGuid()}");
        var created = await Send("PUT", PathOf(id), new { own = id }, key);
        var repeated = await Send("PUT", PathOf(id), new { own = id }, key);

        Assert.Equal((HttpStatusCode.Created, id), (created.Status, Text(created.Json, "id")));
        Assert.Equal((created.Text, "true"), (repeated.Text, repeated.Header("Idempotency-Replayed")));
        var location = created.Response.Headers.NonValidated["Location"].ToString();
        Assert.DoesNotContain('|', location);
        Assert.Equal(id, Text((await Send("GET", $"{location}?{Fresh}")).Json, "own"));
    }

    private async Task Change(string id)
    {
        var where = new Dictionary<string, string> { [".id"] = id };
        var byId = $".id={Uri.EscapeDataString(id)}";
        var patch = new { n = 1 };
        Assert.Equal(id, Text((await Send("PATCH", PathOf(id), new[] { new { op = "add", path = "/n", value = 0 } })).Json, "id"));
        var update = new Dictionary<string, object> { ["$inc"] = patch };
        Assert.Equal(id, Text((await Send("POST", $"{Collection}/_update", new { where, update })).Json, "id"));
        var batch = await Send("POST", "/v1/_batch", new { operations = new[] { new { op = "patch", collection = _name, id, patch } } });
        Assert.Equal([id], Texts(batch.Json, "results", "id"));
        Assert.Equal(1, await Count("patched", "POST", $"{Collection}/_patch", new { where, patch = new { n = 2 } }));
        var deletion = await Send("DELETE", $"{Collection}?{byId}");
        Assert.Equal(1, await Count("restored", "POST", $"{Collection}/_restore?.request={deletion.Header("Replica-Request")}"));

        Assert.Equal([id], Texts((await Send("POST", $"{Collection}/_find?{Fresh}", new { where })).Json, "items", "id"));
        Assert.Equal(id, Text((await Send("GET", $"{PathOf(id)}?.at={deletion.Header("Replica-At")}")).Json, "own"));
        Assert.InRange((await ReadPages($"{PathOf(id)}/_versions?limit=2&{Fresh}", "version")).Count, 3, 6);
    }

    private async Task CheckFeed(string id, string since)
    {
        var changed = new List<string>();
        await Eventually.Holds(async () =>
        {
            var page = (await Send("GET", $"{Collection}/_changes?since={since}&.id={Uri.EscapeDataString(id)}")).Json;
            changed.AddRange(page.GetProperty("events").EnumerateArray().SelectMany(change => Texts(change, "changes", "id")));
            since = Text(page, "next");
            return changed.Count >= 7;
        });
        Assert.Equal(Enumerable.Repeat(id, 7), changed);
    }

    private async Task Remove(string id)
    {
        Assert.Equal(HttpStatusCode.NoContent, (await Send("DELETE", PathOf(id))).Status);
        if (_random.Next(2) == 0)
        {
            (await Send("DELETE", $"{PathOf(id)}/_versions")).Succeeded();
        }
        else
        {
            var where = new Dictionary<string, string> { [".id"] = id };
            Assert.Equal(1, await Count("erased", "POST", $"{Collection}/_erase?timeout=60000", new { where }));
        }

        Assert.Empty(await ReadPages($"{PathOf(id)}/_versions?{Fresh}", "version"));
    }

    /// <summary>Encodes each character at random.</summary>
    private string PathOf(string id) => $"{Collection}/{string.Concat(id.Select(c => _random.Next(3) == 0 ? $"%{(int)c:x2}" : $"{c}"))}";

    private async Task<int> Count(string field, string method, string target, object? body = null) =>
        (await Send(method, target, body)).Json.GetProperty(field).GetInt32();

    private async Task<List<string>> ReadPages(string target, string field)
    {
        var page = await Send("GET", target);
        var rest = page.Response.Headers.Contains("Link") ? await ReadPages(page.Header("Link").Split('<', '>')[1], field) : [];
        return [.. Texts(page.Json, "items", field), .. rest];
    }

    private async Task<Reply> Send(string method, string target, object? body = null, params (string, string?)[] headers)
    {
        var json = body is null ? null : JsonSerializer.Serialize(body);
        var reply = await PlainClient.Send(method, _node + target, json, headers);
        return reply.Status == HttpStatusCode.TemporaryRedirect
            ? await PlainClient.Send(method, reply.Response.Headers.NonValidated["Location"].ToString(), json, headers)
            : reply;
    }
}
