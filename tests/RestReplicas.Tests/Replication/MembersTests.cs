using RestReplicas.Replication;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Tests.Replication;

[Tier(Tier.Full)]
public sealed class MembersTests
{
    private static readonly TimeSpan Limit = Eventually.Limit;

    [Fact]
    public async Task A_new_node_replicates_as_a_learner_and_can_be_promoted_to_voter()
    {
        await using var cluster = await WebCluster.Start(3);
        var leader = await cluster.Leader();
        await Put(leader, "before");

        var fourth = await cluster.Start("n4");
        await fourth.Until(s => s.View.Role == Role.Learner && fourth.Body("before") is not null);
        leader = await cluster.Leader(); // on a busy machine it may be another one
        Assert.Equal(3, (await Put(leader, "as-learner")).Voters);
        await KnowsThatItHasAll(leader, fourth);

        var change = Assert.IsType<ConfigurationResult.Done>(await leader.Node.ChangeVoters(new("n4"), votes: true, Limit, Cancelled));

        Assert.Equal(["n1", "n2", "n3", "n4"], change.Configuration.Voters.Select(v => v.Name.Value).Order());
        Assert.Equal(4, (await Put(leader, "as-voter")).Voters);
        await fourth.Until(s => s.View.Role == Role.Follower);
    }

    [Fact]
    public async Task A_new_node_replicates_from_a_leader_that_is_not_in_its_configured_voter_list()
    {
        await using var cluster = await WebCluster.Start(2);
        var third = await cluster.Start("n3");
        await third.Until(s => s.View.Role == Role.Learner);
        var leader = await cluster.Leader();
        await KnowsThatItHasAll(leader, third);
        Assert.IsType<ConfigurationResult.Done>(await leader.Node.ChangeVoters(new("n3"), votes: true, Limit, Cancelled));
        Assert.IsType<TransferResult.Done>(await (await cluster.Leader()).Node.Transfer(new NodeName("n3"), Cancelled));
        await third.Until(s => s.Leads);
        await Put(third, "before");

        var fourth = await cluster.Start("n4");

        await fourth.Until(_ => fourth.Body("before") is not null);
    }

    /// <summary>So all of them can move, as from http to https, one after the other.</summary>
    [Fact]
    public async Task Nodes_use_the_URL_that_a_peer_advertises_instead_of_the_configured_URL()
    {
        await using var cluster = WebCluster.Empty(2);
        foreach (var (name, url) in cluster.Voters)
        {
            await cluster.Start(name, ("Node:PeerUrl", url.Replace("127.0.0.1", "localhost", StringComparison.Ordinal)));
        }

        await Eventually.Holds(() => cluster.Nodes.All(node => node.Peers.UrlOf(new(node.Name == "n1" ? "n2" : "n1"))?.Host == "localhost"));
    }

    [Fact]
    public async Task A_removed_voter_becomes_a_learner_and_the_leader_reports_an_error_until_it_is_added_back()
    {
        await using var cluster = await WebCluster.Start(3);
        var leader = await cluster.Leader();
        var gone = cluster.Nodes.First(n => n != leader);

        // A leader does not take itself out, nor a stranger in.
        Assert.IsType<ConfigurationResult.Refused>(await leader.Node.ChangeVoters(leader.Status.Name, votes: false, Limit, Cancelled));
        Assert.IsType<ConfigurationResult.Refused>(await leader.Node.ChangeVoters(new("n9"), votes: true, Limit, Cancelled));
        Assert.Equal("name", (await leader.Send("DELETE", "/cluster/voters/n9")).Is(409).Field("parameter"));
        Assert.Null((await leader.Send("DELETE", $"/cluster/voters/{leader.Name}")).Is(409).Field("parameter"));
        Assert.Equal(3, (await Put(leader, "before")).Voters);

        Assert.IsType<ConfigurationResult.Done>(await leader.Node.ChangeVoters(gone.Status.Name, votes: false, Limit, Cancelled));
        Assert.Equal(2, (await Put(leader, "after")).Voters);
        await gone.Until(s => s.View.Role == Role.Learner && gone.Body("after") is not null);
        await leader.Until(s => s.LastError.ContainsAll("Cluster:Voters", "n1, n2, n3"));

        Assert.IsType<ConfigurationResult.Done>(await leader.Node.ChangeVoters(gone.Status.Name, votes: true, Limit, Cancelled));
        await leader.Until(s => s.LastError is null);
    }

    [Fact]
    public async Task A_voter_with_a_wiped_disk_rejoins_automatically_and_votes_with_its_new_disk()
    {
        await using var cluster = await WebCluster.Start(3, ("Replication:ReplaceAfter", "00:00:01"));
        var leader = await cluster.Leader();
        await Put(leader, "before");
        var victim = cluster.Nodes.First(n => n != leader);
        var (name, old) = (victim.Status.Name, victim.Status.Disk);
        await cluster.Stop(victim.Name);
        Directory.Delete(Path.Combine(cluster.Folder, name.Value), recursive: true);

        var again = await cluster.Start(name.Value);

        var status = await again.Until(s => s.View.Configuration?.Names(name, s.Disk) == true && s.View.Role == Role.Follower && again.Body("before") is not null);
        Assert.NotEqual(old, status.Disk);
        var written = Assert.IsType<WriteResult.Applied>(await leader.Write("everywhere", acks: Acks.All));
        Assert.Equal((3, 3), (written.Acks, written.Voters));
    }

    /// <summary>A learner gets a vote by what it has told the leader, which may hear of it after the learner has applied all.</summary>
    private static async Task KnowsThatItHasAll(WebNode leader, WebNode learner)
    {
        var name = learner.Status.Name;
        await leader.Until(s => s.View.Followers.Any(follower => follower.Name == name && follower.Match == s.View.Last.Index));
    }

    private static async Task<WriteResult.Applied> Put(WebNode leader, string id) =>
        Assert.IsType<WriteResult.Applied>(await leader.Write(id));
}
