namespace RestReplicas.Tests.Telemetry;

public sealed class RuntimeMetricTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    [Theory]
    [InlineData("dotnet_thread_pool_thread_count_total")]
    [InlineData("dotnet_thread_pool_queue_length_total")]
    public async Task A_metric_of_the_runtime_has_the_same_name_on_every_runtime(string name) =>
        Assert.Contains($"\n{name} ", (await fixture.Node.Get("/metrics")).Is(200).Text, StringComparison.Ordinal);
}
