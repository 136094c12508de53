using RestReplicas.Api.Cluster;

namespace RestReplicas.Tests.Api.Cluster;

[Tier(Tier.Full)]
public class ClusterStatusTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    [Fact]
    public async Task Concurrent_cluster_status_requests_share_results_that_include_the_latest_acknowledged_write()
    {
        var collector = fixture.Node.Services.GetRequiredService<ClusterStatusCollector>();
        for (var round = 0; round < 5; round++)
        {
            var written = (await fixture.Node.Put("/v1/status/d", $$"""{"round":{{round}}}"""))["Replica-Position"];
            var answers = await Task.WhenAll(Enumerable.Range(0, 500).Select(_ => collector.Take(TestContext.Current.CancellationToken)));

            Assert.InRange(answers.Distinct(ReferenceEqualityComparer.Instance).Count(), 1, 50);
            Assert.All(answers, answer => Assert.Equal(written, answer.Nodes[0].Applied));
        }
    }
}
