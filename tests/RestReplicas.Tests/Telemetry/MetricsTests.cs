namespace RestReplicas.Tests.Telemetry;

[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public class MetricsTests
{
    [Fact]
    public async Task Each_node_exports_its_own_role_request_and_storage_metrics()
    {
        await using var cluster = await WebCluster.Start(3, WebCluster.LongTimeouts);
        var (leader, follower) = (await cluster.Leader(), await cluster.Follower());
        Assert.Equal(1, (await Scrape(leader))["restreplicas_serving"]);
        Assert.Equal(0, (await Scrape(follower))["restreplicas_serving"]);

        const int Writes = 3;
        for (var i = 0; i < Writes; i++)
        {
            (await leader.Put($"/v1/books/b{i}", $$"""{"x":"{{new string('x', 1_000_000)}}"}""")).Is(201);
        }

        var applied = leader.Node.Status.Applied.Index;
        var there = await Scrape(leader);
        Assert.Equal(Writes, there.Where(line => line.Key.StartsWith("http_server_request_duration_seconds_count{", StringComparison.Ordinal) && line.Key.Contains("\"PUT\"", StringComparison.Ordinal)).Sum(line => line.Value));
        Assert.InRange(there["restreplicas_save_duration_seconds_count"], Writes, 1000);
        Assert.Equal(there["restreplicas_save_duration_seconds_count"], there["restreplicas_save_duration_seconds_bucket{le=\"+Inf\"}"]);
        Assert.Equal((1, 0), (there["restreplicas_role{role=\"leader\"}"], there["restreplicas_role{role=\"follower\"}"]));
        Assert.Equal((leader.Status.View.Term.Value, 3, 1), (there["restreplicas_term"], there["restreplicas_voters"], there["restreplicas_lease{lease=\"not-configured\"}"]));
        Assert.Contains($"restreplicas_follower_lag_entries{{follower=\"{follower.Name}\"}}", there);
        Assert.InRange(there["restreplicas_storage_free_bytes"], 1, new DriveInfo(leader.Data.Generation).TotalSize);
        Assert.InRange(there["restreplicas_applied_index"], applied, leader.Node.Status.Applied.Index);

        var here = await Scrape(follower);
        Assert.Equal((0, 1), (here["restreplicas_role{role=\"leader\"}"], here["restreplicas_role{role=\"follower\"}"]));
        Assert.DoesNotContain(here, line => line.Key.Contains("\"PUT\"", StringComparison.Ordinal) || line.Key.Contains("follower_lag", StringComparison.Ordinal));
        Assert.InRange(here["restreplicas_staleness_seconds"], 0, 60);
        using var authority = new TestAuthority(cluster.Folder);
        authority.Issue("tls", days: 60);
        var learner = await cluster.Start("n4", ("Storage:MaxDatabaseBytes", "8000000"), ("Storage:Reserve", "2000000"), ("Tls:Certificate", authority.Certificate("tls")), ("Tls:Key", authority.Key("tls")));
        await Eventually.Holds(async () => (here = await Scrape(learner))["restreplicas_trouble{trouble=\"storage-low\"}"] == 1);
        Assert.Equal((0, 0, 1), (here["restreplicas_trouble{trouble=\"storage-full\"}"], here["restreplicas_trouble{trouble=\"damaged\"}"], here["restreplicas_role{role=\"learner\"}"]));
        Assert.Equal(1, here["restreplicas_warning{topic=\"storage\"}"]);
        Assert.DoesNotContain("restreplicas_voters_spare", here);
        await Eventually.Holds(async () => (await Scrape(leader))["restreplicas_voters_spare"] == 1);
        Assert.InRange(here["restreplicas_certificate_remaining_seconds{certificate=\"clients\"}"], 59 * 86_400, 60 * 86_400);
    }

    [Fact]
    public async Task A_former_leader_stops_exporting_follower_metrics()
    {
        await using var cluster = await WebCluster.Start(3);
        var old = await cluster.Leader();
        Assert.Contains(await Scrape(old), line => line.Key.StartsWith("restreplicas_follower_", StringComparison.Ordinal));

        (await old.Post("/cluster/transfer", "")).Is(200);
        Assert.NotNull(old.Reporter.HandedOver); // so that no leader undoes it

        Assert.DoesNotContain(await Scrape(old), line => line.Key.StartsWith("restreplicas_follower_", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_leader_counts_the_retries_and_circuit_breaks_of_a_stopped_follower()
    {
        await using var cluster = await WebCluster.Start(3, WebCluster.LongTimeouts);
        var leader = await cluster.Leader();
        var stopped = (await cluster.Follower()).Name;
        await cluster.Kill(stopped);

        (await leader.Put("/v1/books/edda", "{}")).Is(201);

        await Eventually.Holds(async () => await Count("circuit_breaks") > 0);
        Assert.InRange(await Count("push_retries"), 3, 1000);

        async Task<double> Count(string name) => (await Scrape(leader))[$"restreplicas_follower_{name}_total{{follower=\"{stopped}\"}}"];
    }

    /// <summary>By name and labels. Prometheus itself reads them in the cluster tests.</summary>
    private static async Task<Dictionary<string, double>> Scrape(WebNode node) => (await node.Get("/metrics")).Is(200).Text
        .Split('\n', StringSplitOptions.RemoveEmptyEntries)
        .Where(line => line[0] != '#')
        .ToDictionary(line => line[..line.LastIndexOf(' ')], line => double.Parse(line[(line.LastIndexOf(' ') + 1)..], CultureInfo.InvariantCulture));
}
