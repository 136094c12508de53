using System.Net.Http.Json;
using System.Runtime.Versioning;
using RestReplicas.Client;
using RestReplicas.Operations.Import;

namespace RestReplicas.Cluster.Tests.Balancing;

/// <summary>The script of compose/ that moves a collection. <c>tests/release moving</c> runs it with more documents.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class MoveCollectionTests(RoutedClusters clusters) : IClassFixture<RoutedClusters>
{
    /// <summary>"prefix:…" in the map begins with it.</summary>
    private const string Moving = "p";
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);
    private static readonly int Documents = int.TryParse(Environment.GetEnvironmentVariable("DOCUMENTS"), CultureInfo.InvariantCulture, out var given) ? given : 10_000;

    /// <summary>Between an answer and the next write.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private static readonly string[] OfLevel6 =
    [
        """{"index":{"name":"card","paths":["cards[].code"],"unique":true,"filter":{"deletedAt":null}}}""",
        """{"index":{"name":"by-name","path":"name[folded]"}}""",
    ];

    /// <summary>How long each write took, with its repetitions.</summary>
    private readonly ConcurrentBag<TimeSpan> _took = [];

    /// <summary>With DOCUMENTS=1000000 in the environment, so many.</summary>
    [Fact, Tier(Tier.Extended)]
    public async Task Moving_a_collection_under_write_load_loses_and_duplicates_no_write()
    {
        const int Programs = 8;
        var first = await clusters.First.Leader();
        await Import(first, Moving, Enumerable.Range(0, Documents).Select(i => $$"""{"document":{"n":{{i}},"text":"{{new string('x', 150)}}"},"id":"{{i:d7}}"}"""));
        (await first.Http.PutAsJsonAsync($"/v1/{Moving}/_indexes/by-n", new { path = "n" }, Cancelled)).Dispose();
        (await first.Http.PutAsJsonAsync($"/v1/{Moving}/_Own?expires=2099-12-31T12:00:00Z", new { n = 1 }, Cancelled)).Dispose();
        for (var i = 0; i < Programs; i++)
        {
            (await first.Http.PutAsJsonAsync($"/v1/{Moving}/counter-{i}", new { n = 0 }, Cancelled)).Dispose();
        }

        using var end = new CancellationTokenSource();
        using var store = new ReplicaStore(new ReplicaStoreOptions { Nodes = clusters.Haproxy.Url, Timeout = Limit });
        var made = new ConcurrentBag<string>();
        var writing = Enumerable.Range(0, Programs).Select(i => Task.Run(() => i % 2 == 0 ? Count(i, made, end.Token) : Count(store, i, end.Token))).ToList();

        // Interrupted when the first documents have arrived.
        await using (var interrupted = clusters.Move(Moving, "restreplicas-2"))
        {
            await Eventually.Holds(async () => interrupted.Ended || await CountDocuments(clusters.Second) > 0, () => "documents arrive", Limit);
            interrupted.Signal(15);
            Assert.NotEqual(0, await interrupted.WaitForExit(Limit));
        }

        Assert.Equal(HttpStatusCode.NoContent, (await clusters.Send("DELETE", $"/v1/{Moving}/0000001")).Status);
        await using var move = clusters.Move(Moving, "restreplicas-2");
        var code = await move.WaitForExit(Limit);
        var said = string.Join('\n', move.Output);
        await end.CancelAsync();
        var counted = await Task.WhenAll(writing);
        TestContext.Current.TestOutputHelper?.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{said}\n{_took.Count} writes; the longest took {_took.Max().TotalSeconds:F2} s"));

        Assert.True(code == 0, said);
        Assert.Matches("restreplicas-2, with [0-9,]+ documents.* [0-9]+ ms", said);
        var map = (await File.ReadAllLinesAsync(clusters.Map, Cancelled)).Except(["sessions restreplicas-2", "past restreplicas-2", "emptied restreplicas-2", "ruled restreplicas-2"]); // of the other tests
        Assert.Equal(["# comments stay", "orders restreplicas-2", "prefix:log-audit- restreplicas", "prefix:log- restreplicas-2", "log-old restreplicas", "pre restreplicas-2", "p restreplicas-2"], map);
        Assert.Equal("restreplicas", (await clusters.Send("GET", "/v1/others")).Response.Headers.GetValues("Replica-Cluster").Single());
        var second = clusters.Second.Nodes[0].Http;
        for (var i = 0; i < Programs; i++)
        {
            Assert.Equal($$"""{"n":{{counted[i]}}}""", await second.GetStringAsync($"/v1/{Moving}/counter-{i}", Cancelled));
        }

        Assert.Equal(Documents - 1 + 1 + Programs + made.Count, await CountDocuments(clusters.Second));
        Assert.All(await Task.WhenAll(made.Take(100).Select(place => clusters.Send("GET", place))), answer => Assert.Equal(HttpStatusCode.OK, answer.Status));
        Assert.Equal(HttpStatusCode.NotFound, (await clusters.Send("GET", $"/v1/{Moving}/0000001")).Status);
        Assert.Equal("2099-12-31", (await clusters.Send("GET", $"/v1/{Moving}/_Own")).Response.Content.Headers.Expires?.ToString(
            "yyyy-MM-dd", CultureInfo.InvariantCulture));
        Assert.Contains("by-n", await second.GetStringAsync($"/v1/{Moving}/_indexes", Cancelled), StringComparison.Ordinal);
    }

    /// <summary>Ten documents expire a second, and a program writes batches for as long as they go to the old cluster.</summary>
    [Fact, Tier(Tier.Extended)]
    public async Task Batch_writes_get_503_during_the_cutover_when_a_collection_with_expiring_documents_moves_to_another_cluster()
    {
        const string Sessions = "sessions";
        var now = DateTimeOffset.UtcNow;
        var expiring = Enumerable.Range(0, 2999).Select(i => Session(i, now.AddSeconds(15 + (i / 10.0))));
        await Import(await clusters.First.Leader(), Sessions, expiring.Append(Session(2999, now.AddDays(1))));

        // The script itself freezes the target, so that it cannot end before this test runs again.
        var target = clusters.Second.Nodes[0].Process;
        var freeze = $"! grep -q ^held: '{clusters.Map}' || kill -STOP {target.Id}";
        await using (var failing = clusters.Move(Sessions, "restreplicas-2", freeze, hasLongTimeout: false))
        {
            await failing.WaitForLine("Holding its writes", Limit);
            Assert.NotEqual(0, await failing.WaitForExit(TimeSpan.FromMinutes(1)));
            target.Thaw();
            Assert.Contains(failing.Output, line => line.Contains("still in restreplicas,", StringComparison.Ordinal));
        }

        await using var move = clusters.Move(Sessions, "restreplicas-2");
        var written = 0;
        HttpStatusCode status;
        while ((status = await WriteBatch(written + 1)) == HttpStatusCode.OK && !move.Ended)
        {
            written++;
        }

        var code = await move.WaitForExit(Limit);
        var said = string.Join('\n', move.Output);
        TestContext.Current.TestOutputHelper?.WriteLine(said);
        Assert.True(code == 0, said);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, status);
        Assert.Equal($$"""{"n":{{written}}}""", (await clusters.Send("GET", $"/v1/{Sessions}/batched")).Text);
        Assert.Equal("""{"user":2999}""", (await clusters.Send("GET", $"/v1/{Sessions}/s2999")).Text);

        static string Session(int user, DateTimeOffset end) =>
            $$"""{"id":"s{{user}}","document":{"user":{{user}}},"expiresAt":"{{end:O}}"}""";

        async Task<HttpStatusCode> WriteBatch(int n) =>
            (await clusters.Send("POST", "/v1/_batch", $$$"""{"operations":[{"op":"put","collection":"{{{Sessions}}}","id":"batched","document":{"n":{{{n}}}}}]}""")).Status;
    }

    /// <summary>The change feed names its documents as deleted only later, as their rows are removed.</summary>
    [Fact, Tier(Tier.Extended)]
    public async Task A_collection_emptied_during_its_move_is_empty_in_the_target_cluster()
    {
        const string Emptied = "emptied";
        await Import(await clusters.First.Leader(), Emptied, Enumerable.Range(0, 20_000).Select(i => $$"""{"id":"e{{i}}","document":{} }"""));
        await using var move = clusters.Move(
            Emptied, "restreplicas-2", $"case $* in *copy.ndjson*) curl -sfLo /dev/null -X DELETE '{clusters.First.Nodes[0].Url}/v1/{Emptied}?all=true' ;; esac"); // just before the first changes are read

        var code = await move.WaitForExit(Limit);
        var said = string.Join('\n', move.Output);
        Assert.True(code == 0 && said.Contains("restreplicas-2, with 0 documents", StringComparison.Ordinal), said);
        Assert.Equal(0, await CountDocuments(clusters.Second, Emptied));
    }

    /// <summary>They are made each time that the script looks at what it has written to the copy.</summary>
    [Fact, Tier(Tier.Extended)]
    public async Task The_move_script_detects_writes_that_bypass_HAProxy_to_the_source_or_target_cluster()
    {
        var (first, second) = (await clusters.First.Leader(), clusters.Second.Nodes[0]);
        await Import(first, "past", ["""{"id":"a","document":{}}""", """{"id":"b","document":{}}"""]);
        await using var failing = clusters.Move("past", "restreplicas-2", Write(second, "wrong"));
        Assert.Equal(1, await failing.WaitForExit(Limit));
        Assert.Contains(failing.Output, line => line.Contains("copy in restreplicas-2 is not the same", StringComparison.Ordinal));
        Assert.Contains(failing.Output, line => line.Contains("still in restreplicas,", StringComparison.Ordinal));

        await using var move = clusters.Move("past", "restreplicas-2", Write(first, "late"));
        Assert.Equal(0, await move.WaitForExit(Limit));
        var said = string.Join('\n', move.Output.Order(StringComparer.Ordinal));
        Assert.Matches(" 1 document .*: restreplicas export --from http:[^ ]+ --collection past --since [0-9]+[.][0-9]+\n(?s).*restreplicas-2, with 3 documents", said);
        Assert.Equal(["a", "b", "late"], JsonElement.Parse((await clusters.Send("GET", "/v1/past")).Text).GetProperty("items").EnumerateArray().Select(item => item.GetProperty("id").GetString()));

        static string Write(ReplicaProcess node, string id) =>
            $"case $* in *taken*) curl -sfo /dev/null -X PUT {node.Url}/v1/past/{id} -H 'Content-Type: application/json' -d '{{}}' ;; esac";
    }

    /// <summary>While the copy is compared, all values move on in one circle, and a rule is deleted. No document fits the schema.</summary>
    [Fact, Tier(Tier.Extended)]
    public async Task Moving_a_collection_carries_over_its_constraints_even_if_they_change_during_the_move()
    {
        const int Seats = 1500; // more than a batch has
        const string Seat = """{"index":{"name":"seat","paths":["seat"],"unique":true}}""";
        const string Schema = """{"index":{"name":"_schema","schema":{"required":["name"]}}}""";
        const string Dropped = """{"index":{"name":"dropped","paths":["row"],"unique":true}}""";
        var (first, second) = (await clusters.First.Leader(), clusters.Second.Nodes[0]);
        var seats = Enumerable.Range(0, Seats).Select(i => Line(i, seat: i, row: i));
        await Import(first, "ruled", [Seat, Schema, Dropped, .. OfLevel6, .. seats]);
        await Import(second, "ruled", ["""{"index":{"name":"_schema","schema":{"required":["left"]}}}"""]);
        var changes = $"{clusters.Map}.changes.ndjson";
        string[] names = ["seat", "dropped", "_schema"];
        var removals = names.Select(name => $$$"""{"index":{"name":"{{{name}}}","deleted":true}}""");
        var moved = Enumerable.Range(0, Seats).Select(i => Line(i, seat: (i + 1) % Seats, row: 1));
        await File.WriteAllLinesAsync(changes, [.. removals, Seat, Schema, .. moved], Cancelled);

        var change = $"'{Programs.DotNet}' '{Programs.Local}' import '{changes}' --to {first.Url} --collection ruled --replace";
        await using var move = clusters.Move("ruled", "restreplicas-2", $"case $* in *copy.ndjson*) {change} ;; esac");

        Assert.True(await move.WaitForExit(Limit) == 0, string.Join('\n', move.Output));
        Assert.Equal(Seats, await CountDocuments(clusters.Second, "ruled"));
        Assert.Equal("""{"seat":1,"row":1}""", (await second.Http.Get("/v1/ruled/d0")).Text);
        Assert.Equal(HttpStatusCode.Conflict, (await clusters.Send("PUT", "/v1/ruled/new", """{"name":"Ida","seat":1}""")).Status);
        Assert.Equal(HttpStatusCode.UnprocessableEntity, (await clusters.Send("PUT", "/v1/ruled/new", """{"seat":-1}""")).Status);
        Assert.Equal(HttpStatusCode.Created, (await clusters.Send("PUT", "/v1/ruled/new", """{"name":"Ida","row":1}""")).Status);

        const string Living = """{"name":"Ann","cards":[{"code":1}]}""";
        const string Deleted = """{"name":"Ann","cards":[{"code":1}],"deletedAt":"2026-12-22"}""";
        Assert.Equal(HttpStatusCode.Created, (await clusters.Send("PUT", "/v1/ruled/ann", Living)).Status);
        Assert.Equal(HttpStatusCode.Created, (await clusters.Send("PUT", "/v1/ruled/former", Deleted)).Status);
        Assert.Equal(HttpStatusCode.Conflict, (await clusters.Send("PATCH", "/v1/ruled/former", """{"deletedAt":null}""")).Status);
        Assert.Contains("name[folded]", (await second.Http.Get("/v1/ruled/_indexes/by-name")).Text, StringComparison.Ordinal);

        static string Line(int id, int seat, int row) => $$$"""{"id":"d{{{id}}}","document":{"seat":{{{seat}}},"row":{{{row}}}}}""";
    }

    private async Task Import(ReplicaProcess node, string collection, IEnumerable<string> lines)
    {
        var file = $"{clusters.Map}.{collection}"; // goes with the folder
        await File.WriteAllLinesAsync(file, lines, Cancelled);
        Assert.Equal(0, await ImportRun.Run(new([file], new(node.Url), collection, new(), Replace: false, Strict: false, DryRun: false, new(null, null))));
    }

    /// <summary>Adds one, if no addition before was lost or made twice.</summary>
    private static string Next(int count) => $$"""[{"op":"test","value":{{count}},"path":"/n"},{"op":"replace","value":{{count + 1}},"path":"/n"}]""";

    /// <summary>As a program that knows only that it may repeat what was refused with 503.</summary>
    /// <returns>What the counter has come to.</returns>
    private async Task<int> Count(int counter, ConcurrentBag<string> made, CancellationToken end)
    {
        var count = 0;
        while (!end.IsCancellationRequested)
        {
            await Write("PATCH", $"/v1/{Moving}/counter-{counter}", Next(count));
            made.Add((await Write("POST", $"/v1/{Moving}", "{}")).Headers.Location!.ToString());
            count++;
            await Task.Delay(Pause, Cancelled);
        }

        return count;
    }

    private async Task<HttpResponseMessage> Write(string method, string path, string body)
    {
        var watch = Stopwatch.StartNew();
        while (true)
        {
            var (status, text, answer) = await clusters.Send(method, path, body);
            if (answer.IsSuccessStatusCode)
            {
                _took.Add(watch.Elapsed);
                return answer;
            }

            Assert.True(status == HttpStatusCode.ServiceUnavailable && text.Contains("\"moving\"", StringComparison.Ordinal), $"{method} {path}: {status} {text}");
            Assert.Equal(TimeSpan.FromSeconds(1), answer.Headers.RetryAfter?.Delta);
            await Task.Delay(20, Cancelled);
        }
    }

    /// <summary>As a program with the .NET client.</summary>
    private async Task<int> Count(ReplicaStore store, int counter, CancellationToken end)
    {
        var (count, stock) = (0, store.Collection<JsonElement>(Moving));
        for (; !end.IsCancellationRequested; count++)
        {
            var watch = Stopwatch.StartNew();
            await stock.PatchAsync($"counter-{counter}", Next(count), cancellationToken: Cancelled);
            _took.Add(watch.Elapsed);
            Assert.Equal(count + 1, (await stock.GetAsync($"counter-{counter}", cancellationToken: Cancelled))!.Value.GetProperty("n").GetInt32());
            await Task.Delay(Pause, Cancelled);
        }

        return count;
    }

    private static async Task<long> CountDocuments(TestCluster cluster, string collection = Moving)
    {
        var json = JsonElement.Parse(await (await cluster.Leader()).Http.GetStringAsync("/v1", Cancelled));
        return json.GetProperty("collections").EnumerateArray().Where(c => c.GetProperty("name").GetString() == collection).Sum(c => c.GetProperty("count").GetInt64());
    }
}
