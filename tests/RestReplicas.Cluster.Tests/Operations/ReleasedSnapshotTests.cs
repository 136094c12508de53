namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>tests/e2e/upgrades/upgrade-newest.sh runs this with the path of a release's RestReplicas.dll in RESTREPLICAS_EARLIER.</summary>
public sealed class ReleasedSnapshotTests : ClusterTest
{
    private static string Earlier => Needs.EarlierRelease();

    [Theory, Tier(Tier.Release)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Snapshots_pass_in_both_directions_between_this_build_and_the_release(bool isSentByRelease)
    {
        Needs.EarlierRelease();
        var cluster = PrepareCluster(new() { Settings = { ["Storage__LogWindowBytes"] = "65536", ["Storage__LogBytes"] = "65536" } });
        var receiver = cluster.Nodes[2];
        foreach (var node in isSentByRelease ? cluster.Nodes.Except([receiver]) : [receiver])
        {
            node.Program = Earlier;
        }

        await cluster.Start();
        await receiver.Process.Stop();
        var last = (await Running()).Max(node => node.GetProperty("saved").GetInt64());
        for (var i = 0; i < 10; i++)
        {
            await cluster.Put($"/v1/scans/{i}", $$"""{"text":"{{new string('x', 50_000)}}"}""", receiver);
        }

        // A leader may keep all entries after a snapshot that it has made for the receiver, so wait only for the first one that it lacks.
        await Eventually.Holds(async () => (await Running()).All(node => node.GetProperty("logFrom").GetInt64() > last + 1));
        receiver.Start();
        await receiver.WaitUntilLive();

        await cluster.Put("/v1/scans/later", "{}");
        await cluster.WaitForDocumentOnAllNodes("/v1/scans/later");
        await cluster.WaitForDocumentOnAllNodes("/v1/scans/0");
        Assert.True(Directory.Exists(Path.Combine(receiver.Settings["Node__DataDirectory"]!, "gen-2")), "it has installed a snapshot");

        Task<List<JsonElement>> Running() => Eventually.NotNull(
            async () =>
            {
                var nodes = (await cluster.Nodes[0].Http.Get("/cluster")).Json.GetProperty("nodes").EnumerateArray().Take(2).ToList();
                return nodes.TrueForAll(node => node.GetProperty("reachable").GetBoolean()) ? nodes : null;
            },
            () => "both other nodes respond");
    }
}
