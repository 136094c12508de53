namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>The real Prometheus, with the files from compose/, watches real replicas.</summary>
[MostlyWaiting]
[Tier(Tier.Full)]
public sealed class PrometheusTests : ClusterTest
{
    /// <summary>Panels of the dashboard that have no data here, and why.</summary>
    private static readonly Dictionary<string, string> Empty = new()
    {
        ["Certificates expire in"] = "the replicas speak no TLS",
    };

    [Fact]
    public async Task Prometheus_finds_the_leader_feeds_the_Grafana_panels_and_alerts_on_outages_and_overdue_backups()
    {
        var cluster = PrepareCluster(new() { Settings = ApiKeys.Settings("prometheus", "monitor") });
        foreach (var (key, value) in ApiKeys.Settings("shop", "read,write").Append(new("Documents__MaxBytes", "1024")))
        {
            cluster.Nodes.ToList().ForEach(node => node.Settings[key] = value);
        }

        cluster.Nodes[0].Settings["Backups__To"] = "/there/is/no/such/directory";
        cluster.Nodes[0].Settings["Backups__GuardBootstrap"] = "false";
        await cluster.Start();
        var port = Ports.Free(1)[0];
        var compose = Path.Combine(Programs.Repository, "compose", "prometheus");
        File.Copy(Path.Combine(compose, "alerts.yml"), Path.Combine(Folder, "alerts.yml"));
        var configuration = Path.Combine(Folder, "prometheus.yml");
        var text = (await File.ReadAllTextAsync(Path.Combine(compose, "prometheus.yml"), Cancelled)).Replace("5s", "500ms", StringComparison.Ordinal)
            .Replace("# authorization", "authorization", StringComparison.Ordinal).Replace("/run/secrets", Folder, StringComparison.Ordinal);
        await File.WriteAllTextAsync(Path.Combine(Folder, "prometheus-key"), ApiKeys.Of("prometheus"), Cancelled);
        for (var i = 0; i < cluster.Nodes.Count; i++)
        {
            text = text.Replace($"n{i + 1}:808{i + 1}", new Uri(cluster.Nodes[i].Url).Authority, StringComparison.Ordinal);
        }

        await File.WriteAllTextAsync(configuration, text, Cancelled);
        await using var prometheus = new ChildProcess(
            Needs.Program("prometheus"),
            [$"--config.file={configuration}", $"--storage.tsdb.path={Path.Combine(Folder, "data")}", string.Create(CultureInfo.InvariantCulture, $"--web.listen-address=127.0.0.1:{port}")]);
        using var http = new HttpClient { BaseAddress = new($"http://127.0.0.1:{port}") };

        // On a busy machine, a leader may hand over.
        await Eventually.Holds(
            async () => await IsFound("restreplicas_serving == 1", new Uri((await cluster.Leader()).Url).Authority),
            () => $"it sees who leads\n{string.Join('\n', prometheus.Output)}");
        await Finds("""ALERTS{alertname="ReplicaDown"}""", null);
        await Finds("""ALERTS{alertname="BackupOverdue"}""", new Uri(cluster.Nodes[0].Url).Authority);
        foreach (var (panel, query) in Panels())
        {
            await Eventually.Holds(
                async () =>
                {
                    await UseAll(cluster);
                    var numbers = (await Ask(query)).Select(series => series.GetProperty("value")[1].GetString());
                    return numbers.Any(number => number != "NaN") != Empty.ContainsKey(panel);
                },
                () => $"'{panel}' has data, if {nameof(Empty)} names no reason against it: {query}");
        }

        var follower = (await cluster.Followers())[0];
        await follower.Kill();
        await Finds("""ALERTS{alertname="ReplicaDown"}""", new Uri(follower.Url).Authority);
        await Finds("""ALERTS{alertname="NoWrites"}""", null);
        await Task.WhenAll(cluster.Nodes.Select(node => node.Kill()));
        await Eventually.Holds(
            async () => (await Ask("""ALERTS{alertname="NoWrites", job="restreplicas"}""")).Count == 1, () => "an alert says that nobody leads");

        Task Finds(string query, string? instance) => Eventually.Holds(
            () => IsFound(query, instance), () => $"{query} finds {instance ?? "nothing"}\n{string.Join('\n', prometheus.Output)}");

        // Whether the query returns exactly one series, of the instance. A null instance expects no series.
        async Task<bool> IsFound(string query, string? instance)
        {
            try
            {
                var instances = (await Ask(query)).Select(series => series.GetProperty("metric").GetProperty("instance").GetString());
                return instances.SequenceEqual(instance is null ? [] : [instance]);
            }
            catch (HttpRequestException)
            {
                return false;
            }
        }

        async Task<List<JsonElement>> Ask(string query)
        {
            var answer = JsonDocument.Parse(await http.GetStringAsync($"/api/v1/query?query={Uri.EscapeDataString(query)}", Cancelled));
            return [.. answer.RootElement.GetProperty("data").GetProperty("result").EnumerateArray()];
        }
    }

    [Theory]
    [InlineData("Writes", "{instance=\"n1\"}", 1)]
    [InlineData("Reads", "{instance=\"n1\"}", 6)]
    [InlineData("Requests that were refused or failed", "{http_response_status_code=\"503\"}", 7)]
    public async Task Grafana_counts_a_find_as_a_read_and_no_health_check_as_a_failure(string title, string labels, int rate)
    {
        const string Requests = "http_server_request_duration_seconds_count";
        const string Series = $$"""{{Requests}}{job="restreplicas", instance="n1", http_response_status_code="503", http_request_method""";
        var query = Panels().Single(panel => panel.Panel == title && panel.Query.Contains(Requests, StringComparison.Ordinal)).Query;
        var file = Path.Combine(Folder, "panels.yml");
        await File.WriteAllTextAsync(
            file,
            $$"""
            tests:
              - interval: 1s
                input_series:
                  - { series: '{{Series}}="POST", http_route="/v1/{collection}"}', values: '0+1x60' }
                  - { series: '{{Series}}="GET", http_route="/v1/{collection}"}', values: '0+2x60' }
                  - { series: '{{Series}}="POST", http_route="/v1/{collection}/_find"}', values: '0+4x60' }
                  - { series: '{{Series}}="GET", http_route="/health/leader"}', values: '0+8x60' }
                promql_expr_test:
                  - { expr: 'round({{query}})', eval_time: 1m, exp_samples: [{ labels: '{{labels}}', value: {{rate}} }] }
            """,
            Cancelled);

        await using var promtool = new ChildProcess(Needs.Program("promtool"), ["test", "rules", file]);

        Assert.True(await promtool.WaitForExit() == 0, string.Join('\n', promtool.Output));
    }

    /// <summary>At each scrape, the leader's time is 10 s old, and a follower's 110 s. One cluster's log stops after 5 minutes.</summary>
    [Theory]
    [InlineData(5)]
    [InlineData(60)]
    [InlineData(120)]
    public async Task The_LogOverdue_alert_fires_only_when_log_backups_stop_regardless_of_the_scrape_interval(int scrapeSeconds)
    {
        const string Metric = "restreplicas_backup_restorable_timestamp_seconds";
        var scrapes = 1200 / scrapeSeconds;
        var stopping = Enumerable.Range(0, scrapes + 1).Select(scrape => Math.Min((scrape * scrapeSeconds) - 10, 300));
        var rules = Path.Combine(Folder, "rules.yml");
        await File.WriteAllTextAsync(
            rules,
            $$"""
            rule_files: ['{{Path.Combine(Programs.Repository, "compose", "prometheus", "alerts.yml")}}']
            evaluation_interval: 59s # so that rules meet samples of every age
            tests:
              - interval: {{scrapeSeconds}}s
                input_series:
                  - { series: '{{Metric}}{job="healthy", instance="n1"}', values: '-10+{{scrapeSeconds}}x{{scrapes}}' }
                  - { series: '{{Metric}}{job="healthy", instance="n2"}', values: '-110+{{scrapeSeconds}}x{{scrapes}}' }
                  - { series: '{{Metric}}{job="stopped", instance="n1"}', values: '{{string.Join(' ', stopping)}}' }
                promql_expr_test:
                  - expr: count by (job) (count_over_time(ALERTS{alertname="LogOverdue"}[20m]))
                    eval_time: 6m
                    exp_samples: []
                  - expr: count by (job) (count_over_time(ALERTS{alertname="LogOverdue", alertstate="firing"}[20m]))
                    eval_time: 11m
                    exp_samples: [{ labels: '{job="stopped"}', value: 1 }]
            """,
            Cancelled);

        await using var promtool = new ChildProcess(Needs.Program("promtool"), ["test", "rules", rules]);

        Assert.True(await promtool.WaitForExit() == 0, string.Join('\n', promtool.Output));
    }

    /// <summary>Every query of the dashboard, with its variables filled in as Grafana does for all nodes.</summary>
    private static IEnumerable<(string Panel, string Query)> Panels()
    {
        using var dashboard = JsonDocument.Parse(File.ReadAllText(Path.Combine(Programs.Repository, "compose", "grafana.json")));
        var panels = dashboard.RootElement.GetProperty("panels").EnumerateArray().Where(panel => panel.TryGetProperty("targets", out _)).ToList();
        Assert.NotEmpty(panels);
        return
        [
            .. from panel in panels
               from target in panel.GetProperty("targets").EnumerateArray()
               select (panel.GetProperty("title").GetString()!, target.GetProperty("expr").GetString()!
                   .Replace("$job", "restreplicas", StringComparison.Ordinal).Replace("$node", ".*", StringComparison.Ordinal).Replace("$__rate_interval", "10s", StringComparison.Ordinal)),
        ];
    }

    /// <summary>A write, reads on every node, and a request beyond a limit.</summary>
    private static async Task UseAll(TestCluster cluster)
    {
        var leader = await cluster.Leader();
        await Send(leader, "PUT", "{}");
        await Send(leader, "PUT", $"\"{new string('x', 2000)}\"");
        await Task.WhenAll(cluster.Nodes.Select(node => Send(node, "GET", null)));

        static Task Send(ReplicaProcess node, string method, string? body) =>
            node.Http.Ask(method, "/v1/books/edda", body, ("Authorization", $"Bearer {ApiKeys.Of("shop")}"));
    }
}
