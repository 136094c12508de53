using RestReplicas.Api.OpenApi;
using RestReplicas.Tests.Api.Access;

namespace RestReplicas.Tests.Manual.Reference;

/// <summary>Checks the generated pages of the reference. With the variable WRITE_REFERENCE, it writes them first.</summary>
[Tier(Tier.Full)]
public sealed class GeneratedPageTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private const string WriteCommand =
        "dotnet test --project tests/RestReplicas.Tests --filter-class '*GeneratedPageTests' --environment WRITE_REFERENCE=1";

    [Fact]
    public async Task The_pages_of_the_routes_are_up_to_date()
    {
        var api = await ReadApi();
        var routes = Route.ListAll(fixture.Node, api);
        var pages = new RoutePages(routes, api, await RecordResponses(routes)).Generate().ToList();

        AssertUpToDate(pages);
        var files = Directory.EnumerateFiles(ManualPage.InRepository("docs/reference/routes")).Select(Path.GetFileName);
        Assert.Empty(files.Except(pages.Select(page => Path.GetFileName(page.Name))));
    }

    [Fact]
    public void The_page_of_the_commands_is_up_to_date() => AssertUpToDate([CommandsPage.Generate()]);

    [Fact]
    public void The_page_of_the_settings_is_up_to_date() => AssertUpToDate([SettingsPage.Generate()]);

    [Fact]
    public async Task Each_route_documents_the_scopes_that_a_node_demands() =>
        Assert.All(Route.ListAll(fixture.Node, await ReadApi()), route =>
        {
            var expected = KeyTableTests.Table.First(row => row.Route == route.Name).Scopes switch
            {
                "" => null,
                "both" => "read and write",
                "read write" => "read or write",
                "all" => "read, write, monitor and admin",
                var scope => scope,
            };
            Assert.Equal(expected, route.Scope?.Split(" (")[0]);
        });

    [Fact]
    public async Task Swagger_UI_shows_each_rare_case_under_its_routes()
    {
        var routes = Route.ListAll(fixture.Node, await ReadApi()).ToDictionary(route => route.Docs.Id);

        Assert.NotEmpty(RareCase.All);
        Assert.All(RareCase.All, rare => Assert.All(rare.Routes, id =>
        {
            var description = (string)routes[id].Operation["description"]!;
            Assert.Contains($"**{rare.Title}**", description, StringComparison.Ordinal);
            Assert.DoesNotContain("](/", description, StringComparison.Ordinal);
        }));
    }

    [Theory]
    [InlineData("""{"lag":7,"leader":"n2","nodes":[{"up":false},{"late":1}]}""", true)]
    [InlineData("""{"lag":0,"leader":null,"nodes":[{"up":true}]}""", false)]
    [InlineData("""{"lag":0,"leader":"n1","nodes":[]}""", false)]
    [InlineData("""{"lag":"0","leader":"n1","nodes":[{"up":true}]}""", false)]
    [InlineData("""{"lag":0,"leader":"n1","nodes":[{"alive":true}]}""", false)]
    [InlineData("""{"lag":0,"leader":"n1"}""", false)]
    public void A_printed_report_is_stale_if_a_name_or_a_type_differs(string recorded, bool isSame)
    {
        const string Head = "HTTP/1.1 200 OK\n\n";

        Assert.Equal(isSame, PrintedReport.HaveSameForm(Head + """{"lag":0,"leader":"n1","nodes":[{"up":true}]}""", Head + recorded));
    }

    private static async Task<Dictionary<Route, string>> RecordResponses(List<Route> routes)
    {
        ConcurrentDictionary<Route, string> responses = [];
        var slowestFirst = routes.OrderByDescending(route => RouteExamples.Of(route).Stage == Stage.Upgraded);
        await Parallel.ForEachAsync(slowestFirst, new ParallelOptions { MaxDegreeOfParallelism = 2 }, async (route, _) =>
            responses[route] = await new ResponseRecorder(route, RouteExamples.Of(route)).Record());
        return new(responses);
    }

    private static void AssertUpToDate(List<GeneratedPage> pages)
    {
        if (Environment.GetEnvironmentVariable("WRITE_REFERENCE") is not null)
        {
            pages.ForEach(page => page.Write());
        }

        var stale = pages.Where(page => page.IsStale).Select(page => page.Name).ToList();
        Assert.True(stale is [], $"These pages differ from their source: {string.Join(", ", stale)}. To write them, run:\n{WriteCommand}");
    }

    private async Task<JsonNode> ReadApi() => JsonNode.Parse((await fixture.Node.Get("/swagger/v1/page.json")).Is(200).Json.GetRawText())!;
}
