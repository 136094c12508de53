namespace RestReplicas.Tests.Api.Patches;

public class CounterTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private const string PlusOne = """[{"op":"increment","path":"/n","value":1}]""";
    private const string Patiently = "?timeout=60000";

    private static readonly (string, string) WantsResult = ("Prefer", "return=representation");

    private WebNode Node => fixture.Node;

    [Fact]
    public async Task An_increment_retried_with_its_idempotency_key_applies_once_and_returns_its_original_result()
    {
        await Node.Put("/v1/repeated/x", "{}");
        var key = ("Idempotency-Key", "repeated");
        var first = (await Node.Patch("/v1/repeated/x", PlusOne, key, WantsResult)).Is(200);
        (await Node.Patch("/v1/repeated/x", PlusOne)).Is(200);

        var again = (await Node.Patch("/v1/repeated/x", PlusOne, key, WantsResult)).Is(200);

        Assert.Equal(("""{"n":1}""", first["ETag"], "true"), (again.Text, again["ETag"], again["Idempotency-Replayed"]));
        Assert.Equal("""{"n":2}""", (await Node.Get("/v1/repeated/x")).Text);
    }

    [Fact]
    public async Task Incrementing_a_non_numeric_field_gets_409_and_a_retry_gets_the_same_error()
    {
        await Node.Put("/v1/texts/x", """{"n":"5"}""");
        for (var time = 0; time < 2; time++)
        {
            var refusal = (await Node.Patch("/v1/texts/x", PlusOne, ("Idempotency-Key", "texts"))).IsProblem(409, "patch-conflict")
                .AssertDetailContains("number", "replace");
            Assert.Equal(("0", "/n"), (refusal.Field("operation"), refusal.Field("target")));
        }
    }

    [Fact]
    public async Task Increments_in_a_retried_batch_or_patch_by_filter_apply_once()
    {
        await Node.Put("/v1/several/a", """{"k":1,"n":0.5}""");
        await Node.Put("/v1/several/b", """{"k":1,"n":"none"}""");
        var batch = $$"""{"operations":[{"op":"patch","collection":"several","id":"a","patch":{{PlusOne}}}]}""";
        for (var time = 0; time < 2; time++)
        {
            var ofBatch = (await Node.Post("/v1/_batch", batch, ("Idempotency-Key", "batch"), WantsResult)).Is(200);
            var ofFilter = (await Node.Patch("/v1/several?k=1", PlusOne, ("Idempotency-Key", "filter"))).IsIncomplete();
            Assert.Equal("""{"k":1,"n":1.5}""", ofBatch.Json.GetProperty("results")[0].GetProperty("document").GetRawText());
            Assert.Equal(("1", "1"), (ofFilter.Field("patched"), ofFilter.Field("unfit")));
        }

        Assert.Equal("""{"k":1,"n":2.5}""", (await Node.Get("/v1/several/a")).Text);
    }

    /// <summary>Patches are computed from queued ones, of which some then change nothing: twins of other requests, and refusals.</summary>
    [Fact]
    public async Task Concurrent_increments_each_return_a_different_number_despite_retries_and_failing_patches()
    {
        const string Url = "/v1/busy/x" + Patiently;
        await Node.Put(Url, "{}");
        var batch = $$"""{"operations":[{"op":"patch","collection":"busy","id":"x","patch":{{PlusOne}}}]}""";

        var numbers = await Task.WhenAll(Enumerable.Range(0, 120).Select(Count));

        Assert.Equal(Enumerable.Range(1, 120), numbers.Order());
        Assert.Equal("""{"n":120}""", (await Node.Get("/v1/busy/x")).Text);

        async Task<int> Count(int i)
        {
            if (i % 5 == 0)
            {
                return NumberIn((await Node.Post("/v1/_batch" + Patiently, batch, WantsResult)).Is(200)
                    .Json.GetProperty("results")[0].GetProperty("document"));
            }

            if (i % 20 == 1)
            {
                (await Node.Patch(Url, """[{"op":"increment","path":"/n","value":9},{"op":"test","path":"/n","value":0}]""")).Is(409);
                (await Node.Patch(Url, PlusOne, ("If-Match", "\"1.1\""))).Is(412);
            }

            var twins = Enumerable.Range(0, i % 10 == 2 ? 2 : 1)
                .Select(_ => Node.Patch(Url, PlusOne, ("Idempotency-Key", $"busy-{i}"), WantsResult));
            return Assert.Single((await Task.WhenAll(twins)).Select(answer => NumberIn(answer.Is(200).Json)).Distinct());
        }
    }

    [Fact]
    public async Task An_expiry_set_by_one_of_several_concurrent_increments_is_kept()
    {
        const string Url = "/v1/expiring/x" + Patiently;
        var created = (await Node.Put(Url, "{}"))["Replica-Position"];

        var answers = await Task.WhenAll(Enumerable.Range(0, 30).Select(i => Node.Patch(i == 10 ? Url + "&expires=1d" : Url, PlusOne)));

        var changes = (await Node.Get($"/v1/expiring/_changes?since={created}")).Is(200).Text;
        var expiries = Regex.Matches(changes, "\"expiresAt\":\"[^\"]+").Select(match => match.Value).ToList();
        var versions = answers.Select(answer => long.Parse(answer.Is(200)["Replica-Position"]!.Split('.')[1], CultureInfo.InvariantCulture))
            .ToList();
        Assert.Equal(versions.Count(version => version >= versions[10]), expiries.Count);
        Assert.Single(expiries.Distinct());
    }

    internal static int NumberIn(JsonElement document) => document.GetProperty("n").GetInt32();
}

[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public class CounterClusterTests
{
    private const string Url = "/v1/counters/x?timeout=60000";

    [Fact]
    public async Task Forwarded_increments_each_return_a_different_number_across_a_failover()
    {
        await using var cluster = await WebCluster.Start(3, WebNode.ReplacesSlowLeader, ("Writes:OnFollower", "Forward"));
        var leader = await cluster.Leader();
        var follower = cluster.Nodes.First(node => node != leader);
        (await follower.Put(Url, "{}")).Is(201);
        var halfDone = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

        var counting = Task.WhenAll(Enumerable.Range(0, 16).Select(Count));
        await Task.WhenAny(halfDone.Task, counting);
        await cluster.Kill(leader.Name);

        Assert.Equal(Enumerable.Range(1, 320), (await counting).SelectMany(numbers => numbers).Order());

        async Task<List<int>> Count(int client)
        {
            var numbers = new List<int>();
            for (var i = 0; i < 20; i++)
            {
                (string, string)[] headers = [("Prefer", "return=representation"), ("Idempotency-Key", $"{client}-{i}")];
                TestResponse? answer = null;
                await Eventually.Holds(async () => (answer = await follower.Patch(Url, """[{"op":"increment","path":"/n","value":1}]""",
                    headers)).Status is < 500 and not 429);
                numbers.Add(CounterTests.NumberIn(answer!.Is(200).Json));
                if (numbers[^1] >= 160)
                {
                    halfDone.TrySetResult();
                }
            }

            return numbers;
        }
    }
}
