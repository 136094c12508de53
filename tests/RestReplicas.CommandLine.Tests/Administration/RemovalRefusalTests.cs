using RestReplicas.Api.Cluster;
using RestReplicas.Operations.Administration;
using RestReplicas.Operations.Connections;

namespace RestReplicas.CommandLine.Tests.Administration;

public sealed class RemovalRefusalTests
{
    /// <summary>n1 leads, and n2 does not vote. With two voters, the second is n2's lost disk.</summary>
    [Theory]
    [InlineData(HttpStatusCode.Conflict, "name", "1.0.1800", 1, true)]
    [InlineData(HttpStatusCode.Conflict, null, "1.0.1800", 1, false)]
    [InlineData(HttpStatusCode.Conflict, null, "1.0.1785", 1, true)]
    [InlineData(HttpStatusCode.Conflict, null, null, 1, true)]
    [InlineData(HttpStatusCode.Conflict, null, "1.0.1785", 2, false)]
    [InlineData(HttpStatusCode.ServiceUnavailable, null, "1.0.1785", 1, false)]
    public void A_node_without_a_vote_is_recognized_by_a_field_or_for_earlier_releases_by_the_status(
        HttpStatusCode status, string? parameter, string? release, int voters, bool hasNoVote)
    {
        ClusterNode[] nodes = [new("n1") { Voter = true, Version = release }, new("n2")];
        var state = ClusterStatuses.Of("n1", nodes) with { Leader = "n1", Voters = voters, Quorum = true };

        Assert.Equal(hasNoVote, ClusterChanges.HasNoVote(new ChangeRefusal(status, "Any words.", parameter), state, "n2"));
    }
}
