using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Tests.Replication.Status;

[Tier(Tier.Full)]
public sealed class ReportTests
{
    [Fact]
    public async Task The_status_report_of_each_node_matches_its_actual_state()
    {
        var began = Stopwatch.GetTimestamp();
        await using var cluster = await WebCluster.Start(3, WebNode.KeepsLeading);
        var leader = await cluster.Leader();
        await leader.Until(status => status.View.Level == ClusterLevel.Newest); // no entry of its own follows
        var last = Assert.IsType<WriteResult.Applied>(await leader.Write("a", acks: Acks.All)).Position;
        await Task.WhenAll(cluster.Nodes.Select(node => node.Until(status => status.Applied == last && status.View.Saved == last.Index)));
        var disks = cluster.Nodes.ToDictionary(node => node.Name, node => node.Status.Disk.ToString());
        Assert.Equal(3, disks.Values.Distinct().Count());
        foreach (var node in cluster.Nodes)
        {
            var report = node.Reporter.Describe();
            await Eventually.Holds(() => (report = WithoutNoteOnMemory(node.Reporter.Describe()))
                is { Reach.Reached.Count: 2, Findings: [], LeaderHeard: true, Space: not null, Settings: not null });
            var others = node == leader ? cluster.Nodes.Where(other => other != node) : [];
            var expected = new PeerStatus(node.Name)
            {
                Role = node == leader ? "leader" : "follower",
                Serving = node == leader,
                Disk = disks[node.Name],
                Term = last.Term.Value,
                PublicUrl = node.Url,
                PeerUrl = cluster.Voters[node.Name],
                Last = last.ToString(),
                Saved = last.Index,
                Commit = last.Index,
                Applied = last.ToString(),
                Digest = leader.Reporter.Describe().Digest,
                LogFrom = 1,
                StorageLow = false,
                Lease = "not-configured",
                Draining = false,
                ConfiguredVoters = [.. cluster.Voters.Keys],
                Cluster = leader.Status.View.Configuration!.Cluster.ToString(),
                Leader = leader.Name,
                LeaderHeard = true,
                Voters = [.. disks.Select(disk => new PeerStatus.VoterStatus(disk.Key, disk.Value))],
                AutomaticVoters = [.. cluster.Voters.Keys],
                Followers = [.. others.Select(AsFollower)],
                KnownPeers = [.. cluster.Nodes.Except([node]).Select(peer => new PeerAddress(peer.Status.Name, cluster.Voters[peer.Name]))],
                Pushes = node == leader ? [.. others.Select(other => new PushStatus(other.Name, 0, 0, Failing: false))] : null,
                Findings = [],
                Settings = new(HasRedis: false, HasBackups: false, HasCurrentReads: false, Keys: null, KeysAge: default),
                Reach = new(Reached: [.. disks.Keys.Except([node.Name])], Blocked: []),
                ClusterName = "restreplicas",
                Version = ProductVersion.Version,
                MaxLevel = ClusterLevel.Newest,
                Level = ClusterLevel.Newest,
            };
            Assert.Equal(last.Index, report.Digest!.Index);
            Assert.InRange(report.LeaderAgo!.Value, TimeSpan.Zero, Eventually.Limit);
            var told = report with { StalenessMs = null, LeaderAgo = null, LastRefusal = null, Followers = [.. report.Followers.Select(follower => follower with { LastAnswerMs = null })] };

            // A busy machine may have caused retries.
            told = told with { Pushes = told.Pushes?.Select(push => push with { Retries = 0, CircuitBreaks = 0 }).ToList() };

            Assert.InRange(report.Space!.FreeBytes, 1, report.Space.TotalBytes);
            Assert.InRange(report.Settings!.KeysAge, TimeSpan.Zero, Stopwatch.GetElapsedTime(began));
            told = told with { Space = null, Settings = report.Settings with { KeysAge = default } };
            Assert.Equivalent(expected, told, strict: true);
        }

        PeerStatus.FollowerStatus AsFollower(WebNode node) =>
            new(node.Name, disks[node.Name], node.Url, last.Index, null, true) { PeerUrl = cluster.Voters[node.Name] };
    }

    /// <summary>The machine's temporary folder may be on tmpfs.</summary>
    private static PeerStatus WithoutNoteOnMemory(PeerStatus report) =>
        report with { Findings = [.. report.Findings!.Where(finding => finding.Topic != Topics.StorageInMemory.Name)] };
}
