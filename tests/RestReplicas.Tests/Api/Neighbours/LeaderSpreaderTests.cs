using Microsoft.Extensions.Logging.Abstractions;
using RestReplicas.Api.Cluster;
using RestReplicas.Api.Neighbours;
using RestReplicas.Common.Credentials;
using RestReplicas.Replication;
using RestReplicas.Telemetry;

namespace RestReplicas.Tests.Api.Neighbours;

/// <summary>Three nodes, and on the machine of n1 a neighbour, which that machine alone can lead. It speaks TLS.</summary>
[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public sealed class LeaderSpreaderTests : FolderTest, IAsyncLifetime
{
    private WebNode _neighbour = null!;
    private WebCluster _cluster = null!;

    public async ValueTask InitializeAsync()
    {
        using var authority = new TestAuthority(Folder);
        authority.Issue("tls");
        (string, string)[] tls = [("Tls:Certificate", authority.Certificate("tls")), ("Tls:Key", authority.Key("tls")), ("Tls:Authority", authority.File)];
        _neighbour = Own(await WebNode.StartAlone(Folder, [("Cluster:Name", "neighbour"), ("Node:PublicListen", $"https://127.0.0.1:{Ports.Free()}"), .. tls]));
        _cluster = Own(await WebCluster.Start(3, [("Cluster:Neighbours:neighbour", _neighbour.Url), .. tls]));
    }

    [Fact]
    public async Task Leaders_are_spread_across_machines_automatically_except_after_a_manual_leadership_transfer()
    {
        var leader = await _cluster.Leader();
        if (leader.Name == "n1")
        {
            await leader.Node.Transfer(new("n2"), Cancelled);
            leader = await _cluster.Leader();
        }

        await leader.Send("POST", "/cluster/transfer?to=n1");
        Assert.Equal("n1", (await _cluster.Leader()).Name);
        var spreader = Spreader(_cluster["n1"]);
        var neighbours = $$"""[{"name":"neighbour","url":"{{_neighbour.Url}}","leader":"n1","leaderUrl":"{{_neighbour.Url}}"}]""";
        await Eventually.Holds(
            async () =>
            {
                await spreader.Poll(Cancelled);
                var seen = (await _cluster["n1"].Get("/cluster")).Json;
                Assert.Equal("restreplicas", seen.GetProperty("name").GetString());
                return seen.GetProperty("neighbours").GetRawText() == neighbours;
            });
        Assert.Equal("n1", (await _cluster.Leader()).Name);

        leader.Reporter.HandedOver = null; // as after an hour
        await spreader.Poll(new(canceled: true)); // no neighbour answers, so its patience begins anew
        await Task.Delay(spreader.Patience, Cancelled);
        await spreader.Poll(Cancelled);
        Assert.True(_cluster["n1"].Node.Status.Leads);
        await Eventually.Holds(
            async () =>
            {
                await spreader.Poll(Cancelled);
                return !_cluster["n1"].Node.Status.Leads;
            });

        var next = (await _cluster.Leader()).Name;
        Assert.NotEqual("n1", next);
        var told = (await _cluster["n1"].Get("/cluster/history?event=transfer")).Json.GetProperty("items")[0];
        Assert.Equal(
            (next, true),
            (told.GetProperty("to").GetString(), told.GetProperty("why").GetString().ContainsAll("n1 leads 2 ", $"{next} none")));

        // Who asked n1 for its leader finds it without n1, too, and after a while in which nobody answered.
        using var others = new NeighbourClusters(new() { Neighbours = { ["restreplicas"] = _cluster["n1"].Url } }, _cluster["n1"].Services.GetRequiredService<NodeCredentials>());
        await UpdateUntil(others, next);
        await _cluster.Stop("n1");
        await others.Update(new(canceled: true));
        Assert.Null(others.Known[0].Leader);
        await UpdateUntil(others, next);
    }

    /// <summary>An update waits only briefly for each node.</summary>
    private static Task UpdateUntil(NeighbourClusters clusters, string leader) => Eventually.Holds(
        async () =>
        {
            await clusters.Update(Cancelled);
            return clusters.Known[0].Leader == leader;
        });

    private static LeaderSpreader Spreader(WebNode node)
    {
        T Get<T>()
            where T : notnull => node.Services.GetRequiredService<T>();
        return new(
            Get<Node>(), Get<ClusterOptions>(), Get<NeighbourClusters>(), Get<ClusterStatusCollector>(), Get<EventJournal>(),
            NullLogger<LeaderSpreader>.Instance)
        {
            Patience = TimeSpan.FromSeconds(0.5),
        };
    }
}
