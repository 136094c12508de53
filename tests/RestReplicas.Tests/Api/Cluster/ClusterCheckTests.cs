using RestReplicas.Api.Cluster;
using RestReplicas.Backups.Locations;
using RestReplicas.Operations.Administration;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Connections;
using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Replication.Status;

namespace RestReplicas.Tests.Api.Cluster;

public sealed class ClusterCheckTests
{
    private static readonly string[] Names = ["n1", "n2", "n3"];

    [Fact]
    public void A_healthy_cluster_has_one_result_for_each_check()
    {
        var checks = ClusterChecks.Run(ClusterOf(node => node));

        Assert.Equal(Check.All.Select(check => check.Name), checks.Select(check => check.Name));
        Assert.EndsWith("Not configured: backups.\nAll is well. Of the voters, 1 may fail.\n", Print(checks), StringComparison.Ordinal);
    }

    [Fact]
    public void A_note_is_no_warning_and_the_last_line_does_not_hide_it()
    {
        var note = new Finding("backup-directory", CheckStates.Note, "It is local.") { Check = Check.Backups.Name };
        var cluster = ClusterOf(node => node with { Findings = [note] });

        Assert.Contains("n1, n2, n3: It is local.\nAll is well, but see the note on backups.", Print(ClusterChecks.Run(cluster)));
    }

    [Fact]
    public void Redis_is_named_if_it_keeps_all_voters_from_leading()
    {
        var finding = new Diagnostic("Any words.") { Effect = Effects.PreventsLeading }.Under(Topics.Lease);
        var cluster = ClusterOf(node => node with { Findings = [finding] });

        Assert.Contains("- Nobody can lead because of Redis.", Print(ClusterChecks.Run(cluster with { Leader = null })));
    }

    [Fact]
    public void A_removed_voter_has_one_finding_with_both_remedies_whether_it_runs_or_not()
    {
        foreach (var runs in (bool[])[true, false])
        {
            var cluster = ClusterOf(node => node.Name == "n3"
                ? node with { Voter = false, Reachable = runs, ConfiguredVoters = runs ? Names : null }
                : node with { ConfiguredVoters = Names });

            var finding = Assert.Single(ClusterChecks.Run(cluster), check => check.State == "warning");

            Assert.Equal(["n3"], finding.Nodes);
            Assert.Equal(["restreplicas cluster promote n3"], finding.Commands);
            Assert.Contains("If you have removed it, take it out of Cluster:Voters", finding.Advice, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData("an id", true)]
    public void The_advice_for_a_silent_node_names_journalctl_only_under_systemd(string? invocation, bool isNamed)
    {
        var cluster = ClusterOf(node => node.Name == "n3" ? Silent(node) : node) with { Invocation = invocation };

        var finding = Assert.Single(ClusterChecks.Run(cluster), check => check.State == "warning");

        Assert.Equal(isNamed, finding.Advice!.Contains("journalctl", StringComparison.Ordinal));
        Assert.Equal(isNamed ? ["journalctl -u restreplicas"] : null, finding.Commands);
    }

    [Fact]
    public void A_stopped_voter_that_the_folder_lacks_gets_the_command_that_removes_it()
    {
        var description = new ClusterDescription { Nodes = [], Settings = [] };
        var views = new ClusterViews([ClusterOf(node => node with { Reachable = node.Name != "n3" })], description);

        Assert.Contains("restreplicas cluster remove n3", Print([.. FolderCheck.Run(views, description)]));
    }

    [Theory]
    [InlineData("n1", true)]
    [InlineData("n2", false)] // a former leader
    [InlineData(null, false)]
    public void Full_disks_are_critical_if_the_leader_reports_them(string? reporter, bool isCritical)
    {
        var cluster = ClusterOf(node => node with { StorageLow = true, StorageFull = node.Name == reporter ? true : null });

        var critical = ClusterChecks.Run(cluster).Where(check => check.Critical == true).Select(check => (check.Name, check.Topic));

        Assert.Equal(isCritical ? [("storage", "storage-full")] : [], critical);
    }

    [Theory]
    [InlineData(7, 3, "b", true)]
    [InlineData(7, 3, "a", false)]
    [InlineData(8, 3, "b", false)]
    [InlineData(7, 2, "b", false)]
    public void States_differ_only_if_the_digests_are_of_the_same_entry_and_version(long index, int version, string sum, bool differs)
    {
        var cluster = ClusterOf(node => node with { Digest = node.Name == "n3" ? new(index, version, sum) : new(7, 3, "a") });

        var warnings = ClusterChecks.Run(cluster).Where(check => check.State == "warning").Select(check => check.Topic);

        Assert.Equal(differs ? ["digest"] : [], warnings);
    }

    [Fact]
    public void A_node_of_another_cluster_is_named_as_such_and_neither_its_state_nor_its_vote_is_judged()
    {
        var cluster = ClusterOf(node => node.Name == "n3"
            ? node with { Cluster = "other", Voter = false, ConfiguredVoters = Names, Digest = new(7, 3, "b") }
            : node with { Cluster = "id", Digest = new(7, 3, "a") });

        var warning = Assert.Single(ClusterChecks.Run(cluster), check => check.State == "warning");

        Assert.Equal("n3: The node belongs to another cluster than n1.", warning.ToString());
    }

    [Fact]
    public void Leading_without_the_lease_is_a_note()
    {
        var checks = ClusterChecks.Run(ClusterOf(node => node with { Lease = node.Name == "n1" ? "failsafe" : "none" }));

        Assert.Contains("Note (redis): n1: The node leads without the lease.", Print(checks));
        Assert.Contains("All is well", Print(checks));
    }

    [Fact]
    public void A_check_that_lacks_only_a_silent_node_is_unknown_and_is_left_out_of_the_text()
    {
        var checks = ClusterChecks.Run(ClusterOf(node => node.Name == "n3" ? Silent(node) : node));

        var storage = Assert.Single(checks, check => check.Name == "storage");
        Assert.Equal(("unknown", "no-status"), (storage.State, storage.Topic));
        Assert.DoesNotContain("Could not tell", Print(checks));
    }

    [Fact]
    public void A_node_without_findings_is_reported_as_too_old()
    {
        var checks = ClusterChecks.Run(ClusterOf(node => node.Name == "n3" ? Silent(node) : node with { Findings = null }));

        Assert.Matches("n1, n2: The release of .* is too old", Print(checks));
    }

    [Fact]
    public void A_wait_of_a_deployment_advises_no_promotion()
    {
        var cluster = ClusterOf(node => node with { ConfiguredVoters = Names, Voter = node.Name != "n3", LagMs = null });

        Assert.Contains("has not caught up", cluster.DescribeWarnings());
        Assert.DoesNotContain("promote", cluster.DescribeWarnings());
    }

    [Fact]
    public void A_silent_node_that_gets_its_vote_automatically_is_not_to_be_promoted()
    {
        var voters = Names.ToDictionary(name => name, name => new NodeDescription { Address = name, Voter = true });
        var description = new ClusterDescription { Nodes = voters, Settings = [] };
        var awaited = new ClusterNode("n3") { AwaitsVote = true };
        var views = new ClusterViews([ClusterOf(node => node.Name == "n3" ? awaited : node)], description);

        var text = Print([.. views.RunChecks(), .. FolderCheck.Run(views, description)]);

        Assert.Contains("n3: The node does not answer.", text);
        Assert.DoesNotContain("promote", text);
    }

    /// <param name="blocked">Pairs of voters, of which the first cannot reach the second.</param>
    [Theory]
    [InlineData("123", "", 1)]
    [InlineData("123", "23", 0)]
    [InlineData("12345", "12", 2)]
    [InlineData("12345", "21 31 41 51", 1)]
    [InlineData("12345", "21 31 41 51 32 42 52", 0)]
    public void A_voter_may_fail_only_if_the_rest_can_elect_a_leader(string voters, string blocked, int expected)
    {
        var spare = voters.Length / 2;

        var count = FaultTolerance.CountConnected<char>(spare, spare + 1, [.. voters], (from, to) => blocked.ContainsAll($"{from}{to}"));

        Assert.Equal(expected, count);
    }

    [Theory]
    [InlineData("ext4", DriveType.Fixed, "rw", "ThisMachine")]
    [InlineData("nfs4", DriveType.Network, "rw,clientaddr=10.0.0.1,addr=10.0.0.9", "Network")]
    [InlineData("nfs4", DriveType.Network, "rw,clientaddr=10.0.0.1,addr=10.0.0.1", "ThisMachine")]
    [InlineData("nfs4", DriveType.Network, "rw,port=2049,clientaddr=127.0.0.1,addr=127.0.0.1", "ThisMachine")]
    [InlineData("nfs4", DriveType.Network, "rw,port=20385,clientaddr=127.0.0.1,addr=127.0.0.1", "Network")] // Amazon EFS
    [InlineData("fuse.sshfs", DriveType.Ram, "rw", "Unknown")]
    public void Backups_survive_their_machine_only_on_another_ones_share(string format, DriveType type, string options, string place) =>
        Assert.Equal(place, DirectoryPlaces.Of("/mnt/backups", format, type, [$"source /mnt {format} {options} 0 0"]).ToString());

    private static ClusterBody ClusterOf(Func<ClusterNode, ClusterNode> change)
    {
        var healthy = new ClusterNode("") { Reachable = true, Voter = true, LagMs = 1, Findings = [], Reach = new PeerReach(Names, []) };
        var nodes = Names.Select(name => change(healthy with { Name = name }));
        return new ClusterBody("id", "n1", "n1", LeaderUrl: null, Term: 1, Voters: 3, Quorum: true, Tolerates: 1, [.. nodes]);
    }

    private static ClusterNode Silent(ClusterNode node) => new(node.Name) { Voter = node.Voter };

    private static string Print(List<CheckResult> checks)
    {
        using var output = new StringWriter { NewLine = "\n" };
        CheckReport.Print(checks, tolerates: 1, output);
        return output.ToString();
    }
}
