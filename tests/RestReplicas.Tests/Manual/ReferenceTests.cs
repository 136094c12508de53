using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Routing;
using RestReplicas.Api.Errors;
using RestReplicas.Api.OpenApi;
using RestReplicas.Telemetry;
using RestReplicas.Tests.Api.Access;
using RestReplicas.Tests.Api.Swagger;

namespace RestReplicas.Tests.Manual;

/// <summary>The reference pages that are written by hand have what the code has, and nothing else.</summary>
[Tier(Tier.Full)]
public sealed partial class ReferenceTests : FolderTest
{
    [Fact]
    public async Task The_documented_headers_match_the_OpenAPI_document()
    {
        await using var node = await StartWithAllFeatures();
        var description = await Description.Of(node);
        var operations = description.Operations.Values.ToList();
        var inRequests = operations.SelectMany(Description.Parameters)
            .Where(parameter => parameter.GetProperty("in").GetString() == "header")
            .Select(parameter => parameter.GetProperty("name").GetString()!)
            .Append("Replica-Needs-Leader") // only load balancers send it
            .Concat(["X-Api-Key", "Authorization"]); // OpenAPI has these as security schemes
        var inResponses = operations.SelectMany(description.Responses).SelectMany(answer => description.Headers(answer.Answer).Keys);

        var page = new ManualPage("docs/reference/headers.md");
        AssertSame(inRequests, Column(page, "Request headers", 0));
        AssertSame(inResponses, Column(page, "Response headers", 0));
    }

    [Fact]
    public async Task The_documented_metrics_match_the_metrics_of_a_node()
    {
        await using var node = await StartWithAllFeatures();
        node.Services.GetRequiredService<MetricsCollector>(); // creates the instruments
        var meters = node.Services.GetRequiredService<IMeterFactory>();
        var names = new List<string>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Name == NodeMetrics.Name && instrument.Meter.Scope == meters)
            {
                names.Add(new MetricFamily(instrument).Name);
            }
        };
        listener.Start();

        var documented = Column(new ManualPage("docs/reference/metrics-and-alerts.md"), "Metrics and alerts", 0);
        AssertSame(names, documented.Select(name => $"restreplicas_{name}"));
    }

    [Fact]
    public void The_documented_alerts_match_the_Prometheus_alert_rules()
    {
        var rules = File.ReadAllText(ManualPage.InRepository("compose/prometheus/alerts.yml"));
        var alerts = Alert().Matches(rules).Select(match => match.Groups["name"].Value);
        var documented = Column(new ManualPage("docs/reference/metrics-and-alerts.md"), "Metrics and alerts", 2);
        AssertSame(alerts, documented.Append("ReplicaDown")); // has no metric of ours, and stands below the table
    }

    [Fact]
    public async Task The_documented_problem_types_match_the_code_and_the_HAProxy_configuration()
    {
        await using var node = await StartWithAllFeatures();
        var described = node.Services.GetRequiredService<EndpointDataSource>().Endpoints
            .SelectMany(route => route.Metadata.GetMetadata<RouteDocs>()?.Problems ?? [])
            .Select(problem => $"{problem.Status} {problem.Type}");
        var made = Directory.EnumerateFiles(ManualPage.InRepository("src/RestReplicas/Api"), "*.cs", SearchOption.AllDirectories)
            .SelectMany(source => ProblemInCode().Matches(File.ReadAllText(source)));
        var balanced = ProblemInHAProxy().Matches(File.ReadAllText(ManualPage.InRepository("compose/haproxy/haproxy.cfg")));
        var problems = described.Concat(made.Concat(balanced).Select(StatusAndType)).ToList();

        var rows = new ManualPage("docs/reference/problem-types.md").Rows("Problem types");
        var pairs = from row in rows
                    from status in row[0].Split(", ")
                    from type in ManualPage.CodeIn(row[1])
                    select $"{status} {type}";
        Assert.Empty(problems.Except(pairs));
        AssertSame(problems.Select(problem => problem.Split(' ')[1]), rows.SelectMany(row => ManualPage.CodeIn(row[1])));
    }

    private static IEnumerable<string> Column(ManualPage page, string heading, int column) =>
        page.Rows(heading).SelectMany(row => ManualPage.CodeIn(row[column]));

    private static void AssertSame(IEnumerable<string> inCode, IEnumerable<string> onPage)
    {
        var code = inCode.ToHashSet(StringComparer.OrdinalIgnoreCase);
        var page = onPage.ToHashSet(StringComparer.OrdinalIgnoreCase);
        var missing = string.Join(", ", code.Where(name => !page.Contains(name)));
        var unknown = string.Join(", ", page.Where(name => !code.Contains(name)));

        Assert.NotEmpty(code);
        Assert.True(code.SetEquals(page), $"Not on the page: {missing}. Not in the code: {unknown}.");
    }

    private static string StatusAndType(Match match)
    {
        var constant = match.Groups["constant"];
        var type = constant.Success ? typeof(Problems).GetField(constant.Value)!.GetValue(null) : match.Groups["type"].Value;
        return $"{match.Groups["status"].Value} {type}";
    }

    [GeneratedRegex(@"- alert: (?<name>\w+)")]
    private static partial Regex Alert();

    [GeneratedRegex("""\(\s*(?:"(?<type>[a-z-]+)"|(?<constant>\w+Type)),\s*(?:StatusCodes\.Status)?(?<status>[45]\d\d)""")]
    private static partial Regex ProblemInCode();

    [GeneratedRegex("""return status (?<status>\d{3}) .*?"type":"(?<type>[a-z-]+)""")]
    private static partial Regex ProblemInHAProxy();

    /// <summary>Some headers, metrics and problems exist only with keys, backups or the session cookie.</summary>
    private Task<WebNode> StartWithAllFeatures()
    {
        var backups = Directory.CreateDirectory(Path.Combine(Folder, "backups")).FullName;
        (string Key, string Value)[] settings = [("Sessions:Cookie", "true"), ("Backups:To", backups), .. Keys.Setting("reader", "read")];
        return WebNode.StartAlone(Path.Combine(Folder, "data"), settings);
    }
}
