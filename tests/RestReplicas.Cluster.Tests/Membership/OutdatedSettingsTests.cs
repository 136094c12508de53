using static RestReplicas.Cluster.Tests.Membership.HandMadeCluster;

namespace RestReplicas.Cluster.Tests.Membership;

/// <summary>The voters change, and nobody updates <c>Cluster:Voters</c>.</summary>
[MostlyWaiting]
[Tier(Tier.Full)]
public sealed class OutdatedSettingsTests : ClusterTest
{
    private readonly HandMadeCluster _cluster;

    public OutdatedSettingsTests() => _cluster = new HandMadeCluster(PrepareCluster(Shape));

    [Fact]
    public async Task A_cluster_grows_only_when_its_first_node_would_find_the_others_after_the_loss_of_its_disk()
    {
        await _cluster.Bootstrap(voters: 1);
        SetVoters(_cluster[2], _cluster[1]);
        SetVoters(_cluster[3], _cluster[1]);
        await Start(_cluster[2], _cluster[3]);

        var refusal = await _cluster.AskForVote(_cluster[2]);
        Assert.Equal(HttpStatusCode.Conflict, refusal.Status);
        Assert.Contains($"Cluster__Voters__n1={PeerUrlOf(_cluster[1])} Cluster__Voters__n2={PeerUrlOf(_cluster[2])},", refusal.Text);
        Assert.True((await _cluster.AskForVote(_cluster[1])).IsSuccess);

        await _cluster.Promote(_cluster[2]);
        await _cluster.Promote(_cluster[3]);
        await _cluster.AssertWorks();
        await Kill(_cluster.Voters);
        EraseDisk(_cluster[1]);
        _cluster[1].Start();
        await _cluster[1].Process.WaitForLine("n2 does not respond");
        Assert.False(await _cluster[1].Leads());

        await Start(_cluster[2], _cluster[3]);
        await _cluster.AssertWorks();
    }

    [Fact]
    public async Task A_cluster_that_grew_from_one_node_survives_that_node_also_after_a_restart_and_a_restore()
    {
        await _cluster.GrowFromOneToThree();
        await KillAsLeader(_cluster[1]);
        await _cluster.AssertWorks();

        await RestartRunning();

        SetVoters(_cluster[1], _cluster[1]); // the votes return all the same
        await Start(_cluster[1]);
        await _cluster.Restore(_cluster[1]);
        await KillAsLeader(_cluster[1]);
        await _cluster.AssertWorks();
    }

    [Fact]
    [Tier(Tier.Extended)]
    public async Task Voters_with_new_names_and_a_learner_outlive_all_voters_in_their_settings()
    {
        await _cluster.Bootstrap(voters: 3);
        var first = _cluster.Voters.ToList();
        var learner = _cluster[7];
        SetVoters(learner, first);
        await Start(learner);
        for (var i = 1; i <= 3; i++)
        {
            SetVoters(_cluster[i + 3], first);
            await Start(_cluster[i + 3]);
            await _cluster.Promote(_cluster[i + 3]);
            await _cluster.TransferTo(_cluster[3]);
            await _cluster.Remove(_cluster[i]);
        }

        await _cluster.AssertWorks();
        await RestartRunning();

        await WaitForWarning(learner, "Cluster:Voters names none of the other voters");
    }

    [Fact]
    public async Task A_learner_that_was_stopped_finds_another_learner_that_has_become_the_only_voter()
    {
        await _cluster.Bootstrap(voters: 1);
        SetVoters(_cluster[2], _cluster[1]);
        SetVoters(_cluster[3], _cluster[1]);
        await Start(_cluster[2], _cluster[3]);
        await Eventually.Holds(() => File.Exists(Path.Combine(DataOf(_cluster[3]), "peers")));
        await Kill(_cluster[3]);
        await _cluster.Promote(_cluster[2]);
        await _cluster.Remove(_cluster[1]);

        await Start(_cluster[3]);

        await _cluster.AssertWorks();
        Assert.Contains("n3", (await _cluster.Status()).Keys);
    }

    [Fact]
    [Tier(Tier.Extended)]
    public async Task Two_machines_at_new_addresses_survive_the_third()
    {
        await _cluster.Bootstrap(voters: 3);
        await _cluster.TransferTo(_cluster[1]);
        await _cluster.ReplaceMachine(_cluster[2]);
        await _cluster.ReplaceMachine(_cluster[3]);

        await KillAsLeader(_cluster[1]);

        await _cluster.AssertWorks();
    }

    [Fact]
    public async Task A_voter_knows_a_later_voter_before_it_needs_that_vote()
    {
        await _cluster.Bootstrap(voters: 2);
        await _cluster.TransferTo(_cluster[1]);
        SetVoters(_cluster[3], _cluster.Voters);
        await Start(_cluster[3]);
        await _cluster.Promote(_cluster[3]);
        var file = Path.Combine(DataOf(_cluster[2]), "peers");
        await Eventually.Holds(() => File.Exists(file) && File.ReadLines(file).Contains($"n3={PeerUrlOf(_cluster[3])}"));

        await KillAsLeader(_cluster[1]);

        await _cluster.AssertWorks();
    }

    [Fact]
    [Tier(Tier.Extended)]
    public async Task A_node_that_names_only_itself_shows_the_setting_with_which_it_survives_the_loss_of_its_disk()
    {
        await _cluster.GrowFromOneToThree();
        await Restart(_cluster[1], [_cluster[1]]);
        var settings = _cluster.Voters.Select(node => $"Cluster__Voters__{node.Name}={PeerUrlOf(node)}");
        await WaitForWarning(_cluster[1], $"second cluster after losing its disk. Replace the setting with {string.Join(' ', settings)} ");

        SetVoters(_cluster[1], _cluster.Voters);
        await _cluster.ReplaceMachine(_cluster[1]);

        await _cluster.AssertWorks();
        await Eventually.Holds(async () => (await _cluster.Status()).Values.All(node => !Warns(node, "Cluster:Voters")));
    }

    [Fact]
    [Tier(Tier.Extended)]
    public async Task A_node_that_cannot_save_the_addresses_says_so_and_still_fails_over()
    {
        var obstacle = Directory.CreateDirectory(Path.Combine(DataOf(_cluster[2]), "peers"));
        await _cluster.GrowFromOneToThree();
        await WaitForWarning(_cluster[2], "cannot save the other nodes");

        await KillAsLeader(_cluster[1]);
        await _cluster.AssertWorks();

        obstacle.Delete();
        await Eventually.Holds(async () => File.Exists(obstacle.FullName) && !Warns((await _cluster.Status())["n2"], "cannot save"));
    }

    [Fact]
    [Tier(Tier.Extended)]
    public async Task A_copy_with_other_settings_and_a_restored_directory_send_nothing_to_the_original_nodes()
    {
        await _cluster.GrowFromOneToThree();
        var files = _cluster.Voters.Select(node => Path.Combine(DataOf(node), "peers"));
        await Eventually.Holds(() => files.All(file => File.Exists(file) && File.ReadLines(file).Count() > 1));
        await _cluster.AssertWorks();
        await Kill(_cluster.Voters);
        using var original = new TcpListener(IPAddress.Loopback, new Uri(PeerUrlOf(_cluster[3])).Port);
        original.Start();

        var copy = _cluster[2];
        ChangeAddress(copy);
        SetVoters(copy, copy);
        copy.Start();
        await copy.Process.WaitForLine("n3 does not respond: its address is not known");
        SetVoters(_cluster[1], _cluster[1]);
        await Cli.Output([Programs.DotNet, Programs.Replica, "recover", "--force"], environment: _cluster[1].Settings);
        await Start(_cluster[1]);

        Assert.Equal(["n1"], (await _cluster.Status()).Keys);
        Assert.False(original.Pending());
    }

    /// <summary>upgrade-newest.sh runs this with the path of a release's RestReplicas.dll in RESTREPLICAS_EARLIER.</summary>
    [Fact, Tier(Tier.Release)]
    public async Task A_cluster_that_grew_under_the_release_fails_over_after_a_rolling_upgrade()
    {
        var release = Needs.EarlierRelease();
        ReplicaProcess[] nodes = [_cluster[3], _cluster[2], _cluster[1]];
        Array.ForEach(nodes, node => node.Program = release);
        await _cluster.GrowFromOneToThree();
        foreach (var node in nodes)
        {
            await node.Process.Stop();
            node.Program = Programs.Replica;
            await Start(node);
        }

        await KillAsLeader(_cluster[1]);
        await _cluster.AssertWorks();

        // The release must start with the addresses that this build has saved.
        _cluster[1].Program = release;
        await Start(_cluster[1]);
        await _cluster.AssertWorks();
    }

    private static bool Warns(JsonElement node, string part) =>
        node.GetProperty("warnings").GetRawText().Contains(part, StringComparison.Ordinal);

    private Task WaitForWarning(ReplicaProcess node, string part) => Eventually.Holds(
        async () => (await _cluster.Status()).TryGetValue(node.Name, out var status) && Warns(status, part),
        () => $"{node.Name} warns: {part}");

    private async Task KillAsLeader(ReplicaProcess node)
    {
        await _cluster.TransferTo(node);
        await node.Kill();
    }

    private async Task RestartRunning()
    {
        var running = _cluster.Running;
        await Kill(running);
        await Start(running);
        await _cluster.AssertWorks();
    }
}
