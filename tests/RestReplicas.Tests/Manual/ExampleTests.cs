namespace RestReplicas.Tests.Manual;

/// <summary>Runs the guides' curl commands in order on a new node, and compares its responses with those on the pages.</summary>
[Tier(Tier.Full)]
public sealed partial class ExampleTests : FolderTest
{
    private const string ShownUrl = "http://127.0.0.1:8081";

    /// <summary>The pages on one line share their documents.</summary>
    private static readonly string[] Guides = File.ReadAllLines(ManualPage.InRepository("tests/e2e/guides"));

    public static TheoryData<string> GuideNames => [.. Guides];

    internal static IEnumerable<ManualPage> Pages => Guides.SelectMany(PagesOf);

    [Theory]
    [MemberData(nameof(GuideNames))]
    public async Task A_node_responds_as_the_guide_shows(string guide)
    {
        Needs.Programs("bash", "curl");
        await using var node = await WebNode.StartAlone(Folder, ("Reads:TimeLimit", "00:00:50"));
        var examples = PagesOf(guide).SelectMany(page => page.Examples()).ToList();
        var matcher = new ResponseMatcher();

        Assert.Contains(examples, example => example.Response is not null);
        foreach (var example in examples)
        {
            var response = await Run(example with { Commands = matcher.WithRealValues(example.Commands) }, node, node);
            Assert.True(example.Response is null || matcher.Match(example.Response, response), $"{example.Block} gets:\n{response}");
        }
    }

    [Fact]
    public async Task A_follower_responds_as_the_README_shows()
    {
        Needs.Programs("bash", "curl");
        await using var cluster = await WebCluster.Start(3, WebNode.KeepsLeading);
        var leader = await cluster.Leader();
        var follower = await cluster.Follower();
        var examples = new ManualPage("README.md").Examples().ToList();

        Assert.NotEmpty(examples);
        foreach (var example in examples)
        {
            await follower.CatchesUpWith(leader);
            await Eventually.Holds(async () => (await follower.Get("/health/ready")).Status == 200);
            var response = await Run(example, leader, follower);
            Assert.True(new ResponseMatcher().Match(example.Response!, response), $"{example.Block} gets:\n{response}");
        }
    }

    [Theory]
    [InlineData("""{ "version": "1.2" }""", """{"version":"3.40"}""", true)]
    [InlineData("""{"version":"1.2"}""", """{"version":"2026-12-22T18:27:05.123Z"}""", false)]
    [InlineData("""{"price": 1.2}""", """{"price": 1.3}""", false)]
    [InlineData("""{"id":"a"}""", """{"id":"a","hint":null}""", false)]
    [InlineData("""{"detail":"No."}""", """{"detail":"Never."}""", false)]
    [InlineData("HTTP/1.1 200 OK\nAge: 1\n\n{}", "HTTP/1.1 200 OK\nVia: n2\nAge: 1\n\n{}", true)]
    [InlineData("HTTP/1.1 200 OK\nAge: 1\n\n{}", "HTTP/1.1 200 OK\n\n{}", false)]
    [InlineData("HTTP/1.1 200 OK", "HTTP/1.1 201 Created", false)]
    [InlineData("HTTP/1.1 200 OK", "HTTP/1.1 200 OK\n\n{}", false)]
    public void A_response_may_differ_only_in_layout_in_further_headers_and_in_values_that_vary(string shown, string real, bool matches) =>
        Assert.Equal(matches, new ResponseMatcher().Match(shown, real));

    [Fact]
    public void Later_requests_get_the_values_of_real_responses()
    {
        var matcher = new ResponseMatcher();
        matcher.Match("""{"next":"1.2"}""", """{"next":"3.40"}""");
        Assert.Equal("?since=3.40&price=1.25", matcher.WithRealValues("?since=1.2&price=1.25"));
    }

    private static IEnumerable<ManualPage> PagesOf(string guide) => guide.Split(' ').Select(name => new ManualPage(name));

    /// <summary>Returns the output. A request whose response is not shown has to succeed.</summary>
    private static async Task<string> Run(PageExample example, WebNode leader, WebNode follower)
    {
        var fail = example.Response is null ? "--fail" : "";
        var script = $$"""
            curl() { command curl --disable --silent --show-error --noproxy '*' {{fail}} "$@"; }
            {{LocalNode().Replace(example.Commands, shown => shown.Value == ShownUrl ? leader.Url : follower.Url)}}
            """;
        await using var shell = new ChildProcess("bash", ["-e", "-c", script]);
        var exitCode = await shell.WaitForExit();
        var output = string.Join('\n', shell.Output);

        Assert.True(exitCode == 0, $"{example.Block} fails:\n{output}");
        return output.Replace(leader.Url, ShownUrl, StringComparison.Ordinal);
    }

    [GeneratedRegex(@"http://127\.0\.0\.1:808[123]")]
    private static partial Regex LocalNode();
}
