namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>
/// Scrapes real nodes, and replays their metrics to the unchanged rules of compose/ with promtool, so that no test waits for a rule's
/// minutes. It covers the alerts for readiness, voters and warnings.
/// </summary>
internal sealed class ScrapeRecording(TestCluster cluster, string folder)
{
    /// <summary>Longer than the delay of each covered rule.</summary>
    private const int LastingMinutes = 20;

    /// <summary>Warnings of a slow machine or network are left out, because they may be true.</summary>
    private const string Firing =
        """ALERTS{alertstate="firing", alertname=~"ReplicaNotReady|NoSpareVoter|ReplicaWarning", topic!~"machine|network"}""";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private readonly string _promtool = Needs.Program("promtool");

    /// <summary>For each recorded minute, the values by their series.</summary>
    private readonly List<Dictionary<string, string>> _minutes = [];

    /// <summary>Waits for a state in which exactly these alerts fire if it lasts. Records nothing.</summary>
    /// <param name="alerts">The node is null for an alert about the whole cluster.</param>
    public Task WaitForAlerts(params (string Name, ReplicaProcess? Node)[] alerts)
    {
        string? difference = null;
        return Eventually.Holds(Matches, () => difference ?? "");

        async Task<bool> Matches()
        {
            await Task.Delay(Pause, Cancelled);
            difference = await FindDifference([.. Enumerable.Repeat(await Scrape(), LastingMinutes)], alerts);
            return difference is null;
        }
    }

    public Task WaitForNoAlert() => WaitForAlerts();

    /// <summary>Records a minute in which the node is down and missed by the leader, and a minute of its first metrics.</summary>
    public async Task RecordRestart(ReplicaProcess node)
    {
        await node.Process.Stop();
        await Eventually.Holds(async () =>
        {
            var metrics = await (await cluster.Leader()).Http.Get("/metrics");
            return !metrics.Text.Contains("restreplicas_voters_spare 1", StringComparison.Ordinal);
        });
        _minutes.Add(await Scrape());

        node.Start();
        await node.WaitUntilLive();
        _minutes.Add(await Scrape());
        await cluster.AllReady();
    }

    /// <summary>Replays the restarts without a pause between them.</summary>
    public async Task AssertRestartsFireNoAlert()
    {
        var difference = await FindDifference(_minutes, []);
        Assert.True(difference is null, difference);
    }

    private static string SampleOf((string Name, ReplicaProcess? Node) alert)
    {
        var instance = alert.Node is null ? "" : $", instance=\"{alert.Node.Name}\"";
        return $$"""{ labels: '{alertname="{{alert.Name}}"{{instance}}}', value: 1 }""";
    }

    private async Task<Dictionary<string, string>> Scrape()
    {
        var values = new Dictionary<string, string>();
        foreach (var node in cluster.Nodes.Where(node => node.Runs))
        {
            var lines = (await node.Http.Get("/metrics")).Text.Split('\n');
            foreach (var line in lines.Where(line => line.StartsWith("restreplicas_", StringComparison.Ordinal)))
            {
                var parts = line.Split(['{', '}', ' '], StringSplitOptions.RemoveEmptyEntries);
                string[] labels = ["job=\"restreplicas\"", $"instance=\"{node.Name}\"", .. parts[1..^1]];
                values.Add($"{parts[0]}{{{string.Join(',', labels)}}}", parts[^1]);
            }
        }

        return values;
    }

    /// <summary>Returns promtool's report; null if exactly these alerts have fired.</summary>
    private async Task<string?> FindDifference(List<Dictionary<string, string>> minutes, (string Name, ReplicaProcess? Node)[] alerts)
    {
        var series = minutes.SelectMany(minute => minute.Keys).Distinct().Select(name => new
        {
            series = name,
            values = string.Join(' ', minutes.Select(minute => minute.GetValueOrDefault(name, "stale"))),
        });
        var file = Path.Combine(folder, "replay.yml");
        var test = $"""
            rule_files: ['{Path.Combine(Programs.Repository, "compose", "prometheus", "alerts.yml")}']
            tests:
              - interval: 1m
                input_series: {JsonSerializer.Serialize(series)}
                promql_expr_test:
                  - expr: group by (alertname, instance) (count_over_time({Firing}[1h]))
                    eval_time: {minutes.Count}m
                    exp_samples: [{string.Join(", ", alerts.Select(SampleOf))}]
            """;
        await File.WriteAllTextAsync(file, test, Cancelled);
        var (code, output) = await Cli.Run([_promtool, "test", "rules", file]);
        return code == 0 ? null : output;
    }
}
