using RestReplicas.Tests.Api.Consistency;

namespace RestReplicas.Tests.Api.Http;

/// <summary>A browser that knows nothing of positions, and sends its cookies back.</summary>
[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public sealed class SessionCookieTests : FolderTest
{
    private static readonly (string, string) On = ("Sessions:Cookie", "true");

    [Fact]
    public async Task No_session_cookie_is_set_by_default()
    {
        await using var node = await LongTimeoutNode.Start(Folder);

        Assert.Null((await node.Put("/v1/books/x", "{}")).Is(201)["Set-Cookie"]);
        Assert.Null((await node.Get("/v1/books/x", ("Cookie", "replica-position=9.9.9"))).Is(200)["Set-Cookie"]);
    }

    [Fact]
    public async Task A_malformed_or_foreign_session_cookie_is_replaced()
    {
        await using var node = await LongTimeoutNode.Start(Folder, On);
        var own = Cookie(await node.Put("/v1/books/x", "{}"));
        var (position, cluster) = (own[(own.IndexOf('=', StringComparison.Ordinal) + 1)..own.LastIndexOf('.')], own[(own.LastIndexOf('.') + 1)..]);
        foreach (var value in new[]
        {
            "", ".", "x", "7.48213", $"7.{cluster}", $"x.1.{cluster}", $"-1.1.{cluster}", $"{position}.{Guid.NewGuid():N}", $"99.999999.{Guid.NewGuid():N}",
            $"99999999999999999999.1.{cluster}", $"{position}.{cluster}x", $"{position}.{cluster}%00", new string('9', 4000), $"9.1.{cluster}",
            $"1.{long.MaxValue}.{cluster}", // of this term, but this leader never gave it to anybody
        })
        {
            var answer = (await node.Get("/v1/books/x?timeout=300", ("Cookie", $"replica-position={value}"))).Is(200);
            Assert.Equal(own, Cookie(answer));
        }
    }

    [Fact]
    public async Task After_a_restore_old_log_positions_are_reported_as_lost_and_old_session_cookies_are_replaced()
    {
        var backup = Path.Combine(Folder, "backup.db");
        string cookie, position;
        await using (var node = await LongTimeoutNode.Start(Folder, On))
        {
            await node.Put("/v1/books/x", "{\"n\":1}");
            await File.WriteAllBytesAsync(backup, (await node.Get("/cluster/backup")).Is(200).Bytes, TestContext.Current.CancellationToken);
            for (var i = 0; i < 20; i++)
            {
                await node.Put("/v1/books/x", "{\"n\":2}");
            }

            var last = await node.Put("/v1/books/x", "{\"n\":3}");
            (cookie, position) = (Cookie(last), last["Replica-Position"]!);
        }

        var restored = Path.Combine(Folder, "restored");
        await ServerCommands.Recover(["--from", backup, "--data", Path.Combine(restored, "n1"), "--name", "n1", "--force"]);
        await using var again = await LongTimeoutNode.Start(restored, On);
        Assert.True(Position.TryParse(position, out var old) && old.Index > again.Node.Status.Applied.Index);

        (await again.Get($"/v1/books/x?minPosition={position}")).IsProblem(409, "write-lost");
        Assert.Equal("lost", (await again.Get($"/v1/_positions/{position}")).Field("state"));
        var read = (await again.Get("/v1/books/x", ("Cookie", cookie))).Is(200);
        Assert.Equal("{\"n\":1}", read.Text);
        Assert.StartsWith($"replica-position={again.Node.Status.Applied}.", read["Set-Cookie"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_with_a_session_cookie_reads_its_own_writes_on_every_node()
    {
        await using var cluster = await WebCluster.Start(3, On, ("Writes:OnFollower", "Forward"));
        var follower = await cluster.Follower();
        var cookie = "";
        for (var i = 0; i < 20; i++)
        {
            var put = await follower.Put("/v1/books/x", $$"""{"n":{{i}}}""", ("Cookie", cookie));
            Assert.True(put.Status is 200 or 201, put.Text);
            cookie = Cookie(put);
            foreach (var node in cluster.Nodes)
            {
                // It waits here, or asks the leader.
                Assert.Equal($$"""{"n":{{i}}}""", (await node.Get("/v1/books/x", ("Cookie", cookie))).Is(200).Text);
            }
        }
    }

    [Fact]
    public async Task A_follower_redirects_a_read_whose_session_cookie_is_ahead_of_its_log()
    {
        await using var cluster = await WebCluster.Start(3, On);
        var (leader, follower) = (await cluster.Leader(), await cluster.Follower());
        var own = Cookie(await leader.Put("/v1/books/x", "{}"));
        var ahead = ("Cookie", $"replica-position={leader.Node.Status.View.Term}.1000000{own[own.LastIndexOf('.')..]}");

        Assert.Null((await follower.Get("/v1/books/x", ahead)).Is(307)["Set-Cookie"]);
        (await follower.Get("/v1/books/x", ahead, ("Cache-Control", "only-if-cached"))).IsProblem(504, "too-stale");
        Assert.Equal(own, Cookie(await leader.Get("/v1/books/x?timeout=300", ahead)));
    }

    internal static string Cookie(TestResponse answer) => answer["Set-Cookie"]!.Split(';')[0];
}
