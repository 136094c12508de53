using RestReplicas.Api.Cluster;

namespace RestReplicas.Tests.Api.Cluster;

public sealed class PromotionTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    [Fact]
    public async Task A_node_that_the_status_lacks_is_not_promoted_beside_a_voter_that_names_only_itself()
    {
        var status = await fixture.Node.Services.GetRequiredService<ClusterStatusCollector>().Take(Cancelled);

        Assert.Equal("n2 has not caught up as a learner.", Promotion.FindObstacle(status, "n2"));
        Assert.Null(Promotion.FindObstacle(status, "n1"));
    }
}
