using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;
using RestReplicas.Operations.Export;

namespace RestReplicas.CommandLine.Tests.Export;

/// <summary><c>export --where</c>.</summary>
[Collection(ToolCommands.Name)]
[Tier(Tier.Full)]
public sealed class ExportFilterTests(ServedCluster served) : FolderTest
{
    private readonly string _name = $"filtered{Guid.NewGuid():N}";

    [Fact]
    public async Task Export_writes_the_matching_documents_of_all_pages_now_or_at_an_earlier_time()
    {
        const string Where = """{"$or": [{"n": {"$lt": 1100}}, {"n": 1199}]}""";
        using var http = new HttpClient { BaseAddress = served.Urls[0], Timeout = Eventually.Limit };
        foreach (var numbers in Enumerable.Range(0, 1200).Chunk(600))
        {
            var puts = numbers.Select(n => $$$"""{"op":"put","collection":"{{{_name}}}","id":"{{{n:d4}}}","document":{"n":{{{n}}}}}""");
            (await http.Ask("POST", "/v1/_batch?timeout=60000", $$"""{"operations":[{{string.Join(',', puts)}}]}""")).Succeeded();
        }

        var at = (await http.Ask("DELETE", $"/v1/{_name}?n[lt]=10&timeout=60000")).Succeeded().Header("Replica-At");
        var expected = Enumerable.Range(0, 1100).Append(1199).Select(n => $$$"""{"id":"{{{n:d4}}}","document":{"n":{{{n}}}}}""").ToList();
        var file = Path.Combine(Folder, "some.ndjson");
        string[] export = [.. Cli.Local, "export", "--from", served.Urls[0].AbsoluteUri, "--collection", _name, "--output", file];

        await Cli.Output([.. export, "--where", Where]);
        Assert.Equal(expected.Skip(10), await File.ReadAllLinesAsync(file, Cancelled));

        await Cli.Output([.. export, "--where", Where, "--at", at]);
        Assert.Equal(expected, await File.ReadAllLinesAsync(file, Cancelled));
    }

    /// <summary>The reader starts at an earlier position, so all these writes reach it through the feed.</summary>
    [Fact]
    public async Task A_document_that_changes_during_the_export_is_selected_by_its_last_version()
    {
        const string Where =
            """{"at": {"$gte": "2027-01-01T00:00:00Z"}, ".id": {"$ne": "excluded"}, ".updatedAt": {"$gt": "2020-01-01"}}""";
        const string Early = """{"at":"2027-01-01T00:30:00+01:00"}""";
        const string Late = """{"at":"2026-12-31T23:30:00-01:00"}""";
        using var store = await new ClusterCredentials(null, null).Open(served.Urls[0], Cancelled);
        var start = await store.GetPositionAsync(Cancelled);
        (string Id, string Json)[] writes = [("leaves", Late), ("enters", Early), ("excluded", Late), ("leaves", Early), ("enters", Late)];
        foreach (var (id, json) in writes)
        {
            await served.Put($"/v1/{_name}/{id}", json);
        }

        using var state = new ConsistentState();
        await new StateReader(store, _name, state, since: start, filter: ExportFilter.Parse(Where)).ReadAll();

        Assert.Equal(["enters"], state.Read().Select(document => document.Id));
    }

    [Theory]
    [InlineData("status=open", null, "filter in JSON")]
    [InlineData("[1]", null, "A filter is an object")]
    [InlineData("""{"n":{"$near":1}}""", null, "at /n/$near")]
    [InlineData("""{"n":1}""", "1.1", "--since")]
    [InlineData("""{".valid":false}""", null, "--at")]
    public async Task A_filter_that_cannot_be_exported_is_refused_with_the_reason(string where, string? since, string reason)
    {
        var refusal = await Assert.ThrowsAsync<UserErrorException>(
            () => new ExportRun(served.Urls[0], _name, ExportFormat.Ndjson, null, new(null, null), since, filter: ExportFilter.Parse(where))
                .Run());

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }
}
