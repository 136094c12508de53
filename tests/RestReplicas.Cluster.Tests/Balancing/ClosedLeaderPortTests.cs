using System.Net.Http.Json;

namespace RestReplicas.Cluster.Tests.Balancing;

[MostlyWaiting]
[Tier(Tier.Full)]
public sealed class ClosedLeaderPortTests : BalancedTest
{
    [Fact, Tier(Tier.Extended)]
    public async Task Errors_and_the_status_name_the_closed_port_until_the_advised_restart()
    {
        var cluster = PrepareCluster(Shape);
        var relays = AddRelays(cluster);
        await cluster.Start();
        var leader = await cluster.Leader();
        var follower = (await cluster.Followers())[0].Http;
        var haproxy = Own(await HaproxyProcess.Start(cluster));

        relays[leader].Close();
        Reply[] replies =
        [
            await follower.Put("/v1/books/edda", "{}"),
            await follower.Put(haproxy.Url + "/v1/books/edda", "{}"),
            await follower.Get("/v1/books/edda?consistency=leader"),
            await follower.Ask("POST", "/cluster/transfer"),
            await follower.Get("/cluster"),
        ];
        Assert.All(replies, reply => Assert.True(reply.Text.ContainsAll(leader.Url, "firewall", $"restart {leader.Name}"), reply.Text));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, replies[0].Status);

        leader.Process.Signal(Posix.SigTerm);
        await leader.Process.WaitForExit();
        Assert.Equal(HttpStatusCode.Created, (await follower.Put("/v1/books/edda", "{}")).Status);
        await Eventually.Holds(async () => !(await follower.Get("/cluster")).Text.ContainsAll("address for clients"));
    }

    [Fact]
    public async Task A_write_of_unknown_length_is_forwarded_while_the_follower_reaches_the_leader()
    {
        var cluster = PrepareCluster(new() { HasStableLeader = true });
        var relays = AddRelays(cluster);
        await cluster.Start();
        var port = relays[await cluster.Leader()];
        var follower = (await cluster.Followers())[0].Http;

        port.Close();
        Assert.Equal(HttpStatusCode.TemporaryRedirect, await PutChunked());
        port.Open();
        await Eventually.Holds(async () => await PutChunked() == HttpStatusCode.Created);

        Assert.Equal("""{"n":1}""", (await follower.Get("/v1/books/edda?consistency=linearizable")).Text);
        Assert.Equal(HttpStatusCode.TemporaryRedirect, (await follower.Put("/v1/books/edda", "{}")).Status);
        Assert.Equal(HttpStatusCode.TemporaryRedirect, (await follower.Ask("DELETE", "/v1/books/edda")).Status);

        async Task<HttpStatusCode> PutChunked() => (await follower.PutAsJsonAsync("/v1/books/edda", new { n = 1 }, Cancelled)).StatusCode;
    }
}
