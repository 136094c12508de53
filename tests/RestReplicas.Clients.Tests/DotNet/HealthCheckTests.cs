using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using static RestReplicas.Clients.Tests.DotNet.ScriptedNodes;

namespace RestReplicas.Clients.Tests.DotNet;

[Collection(KeyedNodeClients.Name)]
[Tier(Tier.Full)]
public sealed class HealthCheckTests(KeyedNode node)
{
    [Fact]
    public async Task The_health_check_of_the_store_is_healthy_only_with_a_valid_API_key()
    {
        var services = new ServiceCollection().AddLogging();
        services.AddRestReplicas(store => store.Nodes = $"{node.Urls[0]}");
        services.AddRestReplicas(store => store.ApiKey = ApiKeys.Of("shop"));
        services.AddKeyedRestReplicas("keyless", store => store.Nodes = $"{node.Urls[0]}");
        services.AddHealthChecks().AddRestReplicas(timeout: Eventually.Limit).AddRestReplicas("keyless", timeout: Eventually.Limit);

        var report = await Check(services);

        Assert.Equal(HealthStatus.Healthy, report.Entries["RestReplicas"].Status);
        var keyless = report.Entries["RestReplicas:keyless"];
        Assert.Equal((HealthStatus.Unhealthy, true), (keyless.Status, keyless.Description.ContainsAll("No key was sent")));
    }

    [Fact]
    public async Task The_health_check_reports_the_configured_failure_status_when_the_cluster_has_no_majority()
    {
        using var nodes = new ScriptedNodes(_ => Refusal(HttpStatusCode.ServiceUnavailable, "no-quorum"));
        var services = new ServiceCollection().AddLogging();
        var http = services.AddRestReplicas(store =>
        {
            store.Nodes = "http://n1";
            store.ApiKey = "rr_key";
            store.Timeout = Timeout.InfiniteTimeSpan;
        });
        http.ConfigurePrimaryHttpMessageHandler(() => nodes);
        services.AddHealthChecks().AddRestReplicas(
            name: "store", failureStatus: HealthStatus.Degraded, tags: ["ready"], timeout: TimeSpan.FromMilliseconds(200));

        var entry = (await Check(services)).Entries["store"];

        Assert.Equal(
            (HealthStatus.Degraded, "ready", true), (entry.Status, entry.Tags.Single(), entry.Description.ContainsAll("http://n1")));
        Assert.All(nodes.Received, got => Assert.EndsWith("consistency=linearizable", got.Target, StringComparison.Ordinal));
    }

    private static async Task<HealthReport> Check(IServiceCollection services)
    {
        await using var provider = services.BuildServiceProvider();
        return await provider.GetRequiredService<HealthCheckService>().CheckHealthAsync(Cancelled);
    }
}
