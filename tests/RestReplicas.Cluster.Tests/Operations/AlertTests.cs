namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>Alerts on the metrics of real nodes. <see cref="UpgradeTests"/> has the case of an earlier release.</summary>
[MostlyWaiting]
[Tier(Tier.Full)]
public sealed class AlertTests : ClusterTest
{
    private const string Secret = "the secret that all nodes of this test share";

    [Fact, Tier(Tier.Extended)]
    public async Task A_restarted_voter_that_cannot_talk_to_its_peers_fires_alerts_until_it_can()
    {
        var cluster = await StartCluster(new() { Settings = new() { ["Cluster__Secret"] = Secret } });
        var recording = new ScrapeRecording(cluster, Folder);
        var node = (await cluster.Followers())[0];

        await Restart(node, $"not {Secret}");
        await recording.WaitForAlerts(("ReplicaNotReady", node), ("NoSpareVoter", null));

        await Restart(node, Secret);
        await recording.WaitForNoAlert();
    }

    [Fact, Tier(Tier.Extended)]
    public async Task A_restore_that_leaves_one_voter_fires_alerts_until_the_others_vote()
    {
        var cluster = await StartCluster(new() { RedisServers = 0 });
        var recording = new ScrapeRecording(cluster, Folder);
        var restored = await cluster.Leader();
        await Task.WhenAll(cluster.Nodes.Select(node => node.Kill()));

        await Cli.Output([Programs.DotNet, Programs.Replica, "recover"], code: 0, restored.Settings);
        restored.Start();
        await restored.WaitUntilLive();
        await recording.WaitForAlerts(("NoSpareVoter", null), ("ReplicaWarning", restored));

        foreach (var node in cluster.Nodes.Except([restored]))
        {
            Directory.Delete(node.Settings["Node__DataDirectory"]!, recursive: true);
            node.Start();
            await node.WaitUntilLive();
        }

        await recording.WaitForNoAlert();
    }

    [Fact]
    public async Task A_single_node_fires_an_alert_only_while_it_has_a_warning()
    {
        var backups = Path.Combine(Folder, "backups");
        var settings = new Dictionary<string, string>
        {
            ["Backups__To"] = backups,
            ["Backups__GuardBootstrap"] = "false",
            ["Backups__Every"] = "00:00:10",
            ["Backups__LogEvery"] = "00:00:01",
        };
        var cluster = await StartCluster(new() { Replicas = 1, RedisServers = 0, Settings = settings });
        var recording = new ScrapeRecording(cluster, Folder);
        await recording.WaitForAlerts(("ReplicaWarning", cluster.Nodes[0]));

        Directory.CreateDirectory(backups);
        await recording.WaitForNoAlert();
    }

    [Fact, Tier(Tier.Extended)]
    public async Task A_rolling_restart_fires_no_alert()
    {
        var cluster = await StartCluster();
        var recording = new ScrapeRecording(cluster, Folder);
        foreach (var node in cluster.Nodes)
        {
            await recording.RecordRestart(node);
            await recording.WaitForNoAlert();
        }

        await recording.AssertRestartsFireNoAlert();
    }

    private static async Task Restart(ReplicaProcess node, string secret)
    {
        await node.Process.Stop();
        node.Settings["Cluster__Secret"] = secret;
        node.Start();
        await node.WaitUntilLive();
    }
}
