using RestReplicas.Api.Cluster;
using RestReplicas.Operations.Connections;
using RestReplicas.Operations.Systemd;

namespace RestReplicas.CommandLine.Tests.Systemd;

public sealed class RestartCheckTests
{
    private static readonly Uri Url = new("https://127.0.0.1");

    /// <param name="letters">The nodes, the restarting one first: a ready voter, one that is down, behind or stopping, a learner.</param>
    [Theory]
    [InlineData("vvv", false, false)]
    [InlineData("vvd", true, false)]
    [InlineData("vvb", true, false)]
    [InlineData("vvs", true, false)]
    [InlineData("vvdl", true, false)]
    [InlineData("lvvd", false, false)]
    [InlineData("vvvd", true, false)]
    [InlineData("vvvvd", false, false)]
    [InlineData("vvvdd", true, false)]
    [InlineData("vdd", false, true)]
    [InlineData("vv", false, true)]
    [InlineData("v", false, true)]
    public void A_restart_waits_only_if_that_can_keep_a_majority(string letters, bool waits, bool hasNote)
    {
        var nodes = letters.Select(CreateNode).ToList();
        var voters = nodes.FindAll(node => node.Voter);
        var state = ClusterStatuses.Of("n0", nodes) with
        {
            Voters = voters.Count,
            Quorum = voters.Count(node => node.Reachable) > voters.Count / 2,
        };

        var check = RestartCheck.Of(new NodeReply(Url) { State = state }, voters.Count);

        Assert.Equal(waits, check.Obstacle is not null);
        Assert.Equal(hasNote, check.Note is not null);
    }

    [Fact]
    public void A_node_that_gives_no_status_restarts_only_if_it_is_down_or_no_wait_can_help()
    {
        Assert.NotNull(RestartCheck.Of(new NodeReply(Url) { Error = "It does not answer." }, configuredVoters: 3).Obstacle);
        Assert.Null(RestartCheck.Of(new NodeReply(Url) { IsDown = true }, configuredVoters: 3).Obstacle);
        Assert.Null(RestartCheck.Of(new NodeReply(Url) { Error = "It does not answer." }, configuredVoters: 1).Obstacle);
    }

    private static ClusterNode CreateNode(char letter, int number) => new($"n{number}")
    {
        Voter = letter != 'l',
        Reachable = letter != 'd',
        Draining = letter == 's',
        LagMs = letter == 'b' ? null : 50,
    };
}
