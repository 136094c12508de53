using Xunit.Sdk;

namespace RestReplicas.Clients.Tests;

/// <summary>Runs each file of the JavaScript client's own tests. Its folder decides where it runs.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class JavaScriptSuiteTests(ServedCluster served) : BrowserTest
{
    public static TheoryData<string> Files => new(
        Directory.EnumerateFiles(JavaScript.Folder, "*.test.mjs", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(JavaScript.Folder, path))
            .Order(StringComparer.Ordinal));

    [Theory]
    [MemberData(nameof(Files))]
    public async Task Each_test_file_of_the_JavaScript_client_passes_in_the_runtimes_it_targets(string file)
    {
        var suite = new JavaScriptSuite(file, string.Join(',', served.Urls));
        Task<JavaScriptResults>[] runs = Path.GetDirectoryName(file) switch
        {
            "node" => [suite.OnFetch()],
            "stubbed" => [suite.OnFetch(), InPage(suite)],
            "cluster" => [suite.OnFetch(), suite.OnNodeHttp(), InPage(suite)],
            _ => throw new ArgumentException($"Move {file} to the folder node, stubbed or cluster.", nameof(file)),
        };
        await JavaScriptResults.AssertPassed(runs);
    }

    [Fact]
    public async Task A_JavaScript_test_file_fails_if_Node_exits_with_code_0_before_the_last_test()
    {
        var run = new JavaScriptSuite("faulty/exit.mjs", nodes: "").OnFetch();

        Assert.Contains("Node.js exited with code 0 before it had reported all tests.", await FailureOf(run), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_JavaScript_test_file_fails_on_an_unhandled_rejection_in_Node_and_in_Chromium()
    {
        var suite = new JavaScriptSuite("faulty/rejection.mjs", nodes: "");

        Assert.Contains("Nobody awaits this.", await FailureOf(suite.OnFetch()), StringComparison.Ordinal);
        Assert.Contains("Nobody awaits this.", await FailureOf(InPage(suite)), StringComparison.Ordinal);
    }

    private static async Task<string> FailureOf(Task<JavaScriptResults> run)
    {
        await run; // a skip for a missing program is not the expected failure
        return (await Assert.ThrowsAsync<TrueException>(() => JavaScriptResults.AssertPassed(run))).Message;
    }

    private Task<JavaScriptResults> InPage(JavaScriptSuite suite) =>
        suite.InPage(Page, Site.UrlFor("127.0.0.1"), served.Cluster.Nodes[0].Url);
}
