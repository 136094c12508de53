namespace RestReplicas.Clients.Tests;

/// <summary>Runs each file of the JavaScript client's own tests. Its folder decides where it runs.</summary>
[Collection(OutsideClients.Name)]
public sealed class JavaScriptSuiteTests(ServedCluster served) : BrowserTest
{
    public static TheoryData<string> Files => new(
        Directory.EnumerateFiles(JavaScript.Folder, "*.test.mjs", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(JavaScript.Folder, path))
            .Order(StringComparer.Ordinal));

    [Theory]
    [MemberData(nameof(Files))]
    public async Task Every_JavaScript_test_in_the_file_passes(string file)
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

    private Task<JavaScriptResults> InPage(JavaScriptSuite suite) =>
        suite.InPage(Page, Site.UrlFor("127.0.0.1"), served.Cluster.Nodes[0].Url);
}
