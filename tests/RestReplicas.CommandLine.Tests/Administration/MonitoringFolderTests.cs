namespace RestReplicas.CommandLine.Tests.Administration;

[Tier(Tier.Full)]
public sealed class MonitoringFolderTests : ClusterFolderTest
{
    [Fact]
    public async Task Prometheus_accepts_the_job_and_the_alerts()
    {
        await Init("n1=127.0.0.1 n2=::1 n3=localhost:8443 --name shop");

        var report = await Cli.Output([Needs.Program("promtool"), "check", "config", PathOf("monitoring/prometheus.yml")]);
        Assert.Contains("rules found", report);
        Assert.Contains("job_name: restreplicas-shop", Read("monitoring/prometheus.yml"));
        Assert.Contains("""["127.0.0.1:8081", "[::1]:8081", "localhost:8443"]""", Read("monitoring/prometheus.yml"));
        Assert.Equal(Read("monitor.key"), Read("monitoring/restreplicas.key"));
    }

    [Fact]
    public async Task An_edited_file_is_kept_until_it_is_replaced_by_the_new_one()
    {
        await Init("n1=127.0.0.1");
        var file = PathOf("monitoring/prometheus.yml");
        File.AppendAllText(file, "# mine");

        Assert.Contains("NOT updated", await Run("cluster add n2=127.0.0.2"));
        Assert.EndsWith("# mine", Read(file));

        File.Copy($"{file}.new", file, overwrite: true);
        Assert.DoesNotContain("NOT updated", await Run("cluster renew n2=127.0.0.3"));
        Assert.Contains("127.0.0.3", Read(file));
        Assert.False(File.Exists($"{file}.new"));
    }

    [Fact]
    public async Task A_node_may_be_called_monitoring_and_the_description_has_no_field_that_earlier_releases_refuse()
    {
        await Init("monitoring=127.0.0.1");

        Assert.False(File.Exists(PathOf("monitoring/prometheus.yml")));
        Assert.Equal(["Nodes", "Settings"], JsonNode.Parse(Read("cluster.json"))!.AsObject().Select(field => field.Key));
    }
}
