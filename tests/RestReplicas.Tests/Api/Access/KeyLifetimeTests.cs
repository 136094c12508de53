using Microsoft.AspNetCore.Http;
using RestReplicas.Api.Access;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;

namespace RestReplicas.Tests.Api.Access;

/// <summary>What a request waits for or sends ends with its key. (Feeds: KeysFileTests.)</summary>
[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public sealed class KeyLifetimeTests : FolderTest
{
    private const string Long = "timeout=60000";

    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Requests_waiting_for_a_leader_get_401_when_their_API_key_is_revoked()
    {
        await using var node = await WebNode.Start("n1", Folder, WebNode.Voters(3), Keys.Setting("shop", "read,write")); // no majority, so no leader
        await EndWithTheKey(node, () =>
        [
            node.Put($"/v1/orders/x?{Long}", "{}", Keys.Header("shop")),
            node.Put($"/v1/orders/x?{Long}", "{}", Keys.Header("shop"), ("Idempotency-Key", "k")),
            node.Get($"/v1/orders/x?consistency=leader&{Long}", Keys.Header("shop")),
            node.Get($"/v1/orders?maxStaleness=0&{Long}", Keys.Header("shop")),
        ]);
    }

    [Fact]
    public async Task A_forwarded_write_in_progress_gets_504_outcome_unknown_when_its_API_key_is_revoked()
    {
        await using var cluster = await WebCluster.Start(
            3, [("Writes:OnFollower", "Forward"), .. Keys.Setting("shop", "read,write")]);
        var (leader, follower) = (await cluster.Leader(), await cluster.Follower());
        await cluster.Stop(cluster.Nodes.First(node => node != leader && node != follower).Name);

        var write = follower.Put($"/v1/orders/x?acks=all&{Long}", "{}", Keys.Header("shop"));
        await Eventually.Holds(async () => (await leader.Get("/v1/orders/x", Keys.Header("shop"))).Status == 200);
        follower.Services.GetRequiredService<KeyRing>().Replace([]);

        (await write.WaitAsync(Soon, TestContext.Current.CancellationToken)).IsProblem(504, "outcome-unknown", "unknown");
    }

    [Fact]
    public async Task A_read_waiting_for_minPosition_gets_401_when_its_API_key_is_revoked()
    {
        await using var node = await WebNode.StartAlone(Folder, [.. Keys.Setting("shop", "read"), .. Keys.Setting("all", "read,write")]);
        var next = node.Node.Status.Applied;
        await EndWithTheKey(node, () => [node.Get($"/v1/orders/x?minPosition={next.Term}.{next.Index + 2}&{Long}", Keys.Header("shop"))]);
    }

    [Theory]
    [InlineData("local")]
    [InlineData("linearizable")]
    public async Task A_read_returns_nothing_from_a_state_that_has_revoked_its_API_key(string consistency)
    {
        await using var node = await WebNode.StartAlone(Folder, Keys.Setting("shop", "read"));
        var context = new DefaultHttpContext { Request = { Method = "GET", QueryString = new($"?consistency={consistency}") } };
        context.Features.Set(node.Services.GetRequiredService<KeyRing>().Find(Keys.Of("shop")));
        var reads = node.Services.GetRequiredService<ReadCoordinator>();

        await Assert.ThrowsAsync<OperationCanceledException>(() => reads.Serve(context, Read));

        (Position, IResult) Read()
        {
            node.Data.RevokedKeys.Add([Keys.Hash(Keys.Of("shop"))]);
            return (node.Status.Applied, Results.Text("written after the revocation"));
        }
    }

    [Fact]
    public async Task A_feed_sends_nothing_that_was_written_after_its_API_key_was_revoked_even_if_its_request_is_cancelled_late()
    {
        await using var node = await WebNode.StartAlone(Folder, Keys.Setting("shop", "read"));
        using var feed = await node.Open("/v1/_changes", Keys.Header("shop"), ("Accept", "text/event-stream"));
        using var ended = new ManualResetEventSlim();

        // The newest callback runs first, and holds up the one that cancels the request.
        node.Services.GetRequiredService<KeyRing>().Find(Keys.Of("shop"))!.Revoked.Register(() => ended.Wait(Soon));
        node.Data.RevokedKeys.Add([Keys.Hash(Keys.Of("shop"))]);
        await node.Write("secret");

        var events = await feed.Content.ReadAsStringAsync(Cancelled);
        ended.Set();
        Assert.DoesNotContain("secret", events, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/cluster/backup")]
    [InlineData("/v1/orders?limit=1000")]
    public async Task A_download_is_aborted_when_its_API_key_is_revoked(string target)
    {
        await using var node = await WebNode.StartAlone(Folder, Keys.Setting("ops", "read,write,admin"));
        var large = $$"""{"text":"{{new string('x', 1_000_000)}}"}""";
        for (var i = 0; i < 30; i++)
        {
            (await node.Put($"/v1/orders/{i}", large, Keys.Header("ops"))).Is(201);
        }

        // Callbacks run in reverse order, so this one runs after that of the download.
        var ring = node.Services.GetRequiredService<KeyRing>();
        var revoked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = ring.Find(Keys.Of("ops"))!.Revoked.Register(() => revoked.SetResult());

        using var client = new SlowClient(node); // the kernel may take the whole page on behalf of others
        using var response = await client.Open(target, TestContext.Current.CancellationToken, Keys.Header("ops"));
        ring.Replace([]);
        await revoked.Task.WaitAsync(Soon, Cancelled);

        var rest = response.Content.CopyToAsync(Stream.Null, TestContext.Current.CancellationToken).WaitAsync(Soon, TestContext.Current.CancellationToken);
        await Assert.ThrowsAnyAsync<Exception>(() => rest);
        Assert.False(rest.Exception?.InnerException is TimeoutException);
    }

    /// <summary>Revokes the key while the requests wait. If one was not waiting yet, its response differs, and all are sent again with a longer delay.</summary>
    private static async Task EndWithTheKey(WebNode node, Func<Task<TestResponse>[]> ask)
    {
        var (ring, keys) = (node.Services.GetRequiredService<KeyRing>(), node.Services.GetRequiredService<AccessOptions>().Keys);
        var answers = Array.Empty<TestResponse>();
        for (var pause = 50; pause < 20_000 && (answers.Length == 0 || answers.Any(answer => !HasWaited(answer))); pause *= 2)
        {
            ring.Replace(keys);
            var requests = ask();
            await Task.WhenAny([.. requests, Task.Delay(pause, TestContext.Current.CancellationToken)]);
            Assert.All(requests, request => Assert.False(request.IsCompleted));
            ring.Replace([]);
            answers = await Task.WhenAll(requests).WaitAsync(Soon, TestContext.Current.CancellationToken);
        }

        Assert.All(answers, answer => Assert.True(HasWaited(answer.IsProblem(401, "key-required")), answer.Text));

        static bool HasWaited(TestResponse answer) => answer.Field("detail") == Problems.KeyEnded().Detail;
    }
}
