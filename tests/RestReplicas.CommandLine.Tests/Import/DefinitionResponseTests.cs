namespace RestReplicas.CommandLine.Tests.Import;

/// <summary>Answers that a small cluster of this release does not give, from a scripted node.</summary>
[Tier(Tier.Full)]
public sealed class DefinitionResponseTests : FolderTest
{
    private const string Unique = """{"index":{"name":"n","paths":["n"],"unique":true}}""";
    private const string Plain = """{"index":{"name":"by-m","path":"m"}}""";
    private const string NoSchema = """{"type":"not-found","detail":"The collection has no schema."}""";

    [Theory]
    [InlineData(400, """{"type":"invalid-document","detail":"The body has a path."}""", "The body has a path")]
    public async Task Import_into_a_cluster_that_refuses_a_constraint_creates_plain_indexes_and_reports_the_skipped_constraints(
        int status, string refusal, string advice)
    {
        var hasPlain = false;
        await using var node = Node((method, path) =>
        {
            hasPlain |= path == "/v1/c/_indexes/by-m";
            return (method, path) switch
            {
                ("GET", "/v1/c/_schema") => (404, NoSchema),
                ("GET", "/v1/c/_indexes") => (200, """{"indexes":[]}"""),
                ("PUT", "/v1/c/_indexes/by-m") => (201, "{}"),
                _ => (status, refusal),
            };
        });

        var said = await Import(node, code: 2, Unique, """{"index":{"name":"_schema","schema":{}}}""", Plain);

        Assert.True(hasPlain, said);
        Assert.Matches($"schema of c was not defined: .*{advice}", said);
        Assert.Matches($"unique index n of c was not defined: .*{advice}", said);
    }

    [Theory]
    [InlineData("ready", 0)]
    [InlineData("failed", 2)]
    public async Task Import_waits_until_the_check_of_a_unique_index_succeeds_or_fails(string end, int code)
    {
        var reads = 0;
        await using var node = Node((method, _) =>
        {
            if (method == "PUT")
            {
                return (202, "{}");
            }

            var state = Interlocked.Increment(ref reads) == 1 ? "checking" : end;
            return (200, $$"""{"indexes":[{"name":"n","paths":["n"],"unique":true,"state":"{{state}}","progress":0.5,"ids":["a","b"]}]}""");
        });

        await Import(node, code, Unique);

        Assert.True(reads > 1);
    }

    /// <param name="answer">Returns the status and the body for a method and a path below <c>/v1</c>.</param>
    private static WebServer Node(Func<string, string, (int Status, string Body)> answer) => new(async context =>
    {
        await context.Request.InputStream.CopyToAsync(Stream.Null);
        var path = context.Request.Url!.AbsolutePath;
        var (status, body) = path.StartsWith("/v1", StringComparison.Ordinal) ? answer(context.Request.HttpMethod, path) : (404, "{}");
        context.Response.StatusCode = status;
        context.Response.Headers["Replica-Position"] = "1.1";
        await context.Response.OutputStream.WriteAsync(Encoding.UTF8.GetBytes(body));
    });

    private async Task<string> Import(WebServer node, int code, params string[] lines)
    {
        var file = Path.Combine(Folder, "export.ndjson");
        await File.WriteAllLinesAsync(file, lines, Cancelled);
        return await Cli.Output([.. Cli.Local, "import", file, "--to", node.Url, "--collection", "c"], code);
    }
}
