namespace RestReplicas.Cluster.Tests.Constraints;

/// <summary>With <c>DOCUMENTS=1000000</c> in the environment, so many. <c>-showLiveOutput</c> prints how long others waited.</summary>
public sealed class LargeUniqueIndexTests(ITestOutputHelper output) : ClusterTest
{
    private const string Index = "/v1/users/_indexes/email";
    private const string Definition = """{"path":"email","unique":true}""";
    private const int Writers = 4;

    private static readonly int Documents =
        int.Parse(Environment.GetEnvironmentVariable("DOCUMENTS") ?? "100000", CultureInfo.InvariantCulture);

    private readonly ConcurrentBag<TimeSpan> _waits = [];
    private int _written;

    [Fact, Tier(Tier.Extended)]
    public async Task A_large_unique_index_checks_every_document_despite_concurrent_writes_and_failovers()
    {
        var cluster = await StartCluster(new() { HasDefaultTimeouts = true });
        using var client = new RetryingClient(cluster);
        foreach (var numbers in Enumerable.Range(0, Documents).Chunk(1000))
        {
            var puts = numbers.Select(i => $$"""{"op":"put","collection":"users","id":"u{{i:D8}}","document":{{User($"u{i}")}}}""");
            (await client.Ask("POST", "/v1/_batch", $$"""{"operations":[{{string.Join(',', puts)}}]}""")).Succeeded();
        }

        (await client.Ask("PUT", "/v1/users/zzz", User("u0"))).Succeeded();
        var failed = await Define(cluster, client);
        Assert.Equal(HttpStatusCode.Conflict, failed.Status);
        Assert.Contains("""
            "ids":["u00000000","zzz"]
            """, failed.Text, StringComparison.Ordinal);

        (await client.Ask("DELETE", "/v1/users/zzz")).Succeeded();
        (await Define(cluster, client)).Succeeded();
        foreach (var taken in (string[])["u0", $"u{Documents - 1}", "new1"])
        {
            Assert.Equal(HttpStatusCode.Conflict, (await client.Ask("POST", "/v1/users", User(taken))).Status);
        }
    }

    private static string User(string name) => $$"""{"email":"{{name}}@example.org","note":"{{new string('x', 100)}}"}""";

    /// <summary>Defines the index, kills the leader, and returns the answer at the end of the check.</summary>
    private async Task<Reply> Define(TestCluster cluster, RetryingClient client)
    {
        _waits.Clear();
        var took = Stopwatch.StartNew();
        using var end = new CancellationTokenSource();
        var writing = Task.WhenAll(Enumerable.Range(0, Writers).Select(_ => Task.Run(() => Write(client, end.Token))));
        Assert.Equal(HttpStatusCode.Accepted, (await client.Ask("PUT", $"{Index}?timeout=300", Definition)).Status);
        var leader = await cluster.Leader();
        await leader.Kill();

        // Without the same key, a PUT that arrives just after the failure would restart the check.
        var key = ("Idempotency-Key", (string?)Guid.NewGuid().ToString());
        var successor = await cluster.Leader(leader);
        leader.Start();
        Reply reply;
        do
        {
            reply = await (await cluster.Leader()).Http.Ask("PUT", Index, Definition, key);
        }
        while (reply.Status is HttpStatusCode.Accepted or HttpStatusCode.TemporaryRedirect or >= HttpStatusCode.InternalServerError);

        await end.CancelAsync();
        await writing;
        output.WriteLine($"{reply.Status} after {took.Elapsed.TotalSeconds:F0} s, with {successor.Name} as the second leader");
        output.WriteLine($"{_waits.Count} writes of others, the longest in {_waits.Max().TotalSeconds:F2} s");
        return reply;
    }

    private async Task Write(RetryingClient client, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            var waited = Stopwatch.StartNew();
            (await client.Ask("POST", "/v1/users", User($"new{Interlocked.Increment(ref _written)}"))).Succeeded();
            _waits.Add(waited.Elapsed);
            await Task.Delay(10, CancellationToken.None);
        }
    }
}
