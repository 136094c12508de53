namespace RestReplicas.CommandLine.Tests.Import;

/// <summary>A copy that gets the exported changes of its source, as in import-and-export.md, always equals that source.</summary>
[Collection(ToolCommands.Name)]
[Tier(Tier.Full)]
public sealed class KeptCopyProperties(ServedCluster served) : ClusterTest
{
    private const int Rounds = 4;

    /// <summary>Enough for several batches, so that the two spellings of an id can be far apart in a file.</summary>
    private const int People = 700;

    private readonly string _source = $"source{Guid.NewGuid():N}";
    private readonly string _url = served.Cluster.Nodes[0].Url;
    private readonly SortedDictionary<string, int> _model = new(StringComparer.Ordinal);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_copy_equals_its_source_after_writes_deletions_and_changes_of_spelling(int seed)
    {
        var random = new Random(seed);
        var since = "";
        for (var round = 0; round < Rounds; round++)
        {
            await Write([.. Enumerable.Range(0, People).SelectMany(person => Change(person, random))], random);

            var exported = await Run($"export --from {_url} --collection {_source} {since} --output {_source}{round}.ndjson");
            var imported = await Run($"import {_source}{round}.ndjson --to {_url} --collection copy-{_source} --replace");

            Assert.DoesNotContain("Warning", imported, StringComparison.Ordinal);
            Assert.Equal(_model.Select(document => $"{document.Key} {document.Value}"), await Read($"copy-{_source}"));
            since = $"--since {Regex.Match(exported, @"position (\d+\.\d+)").Groups[1]}";
        }
    }

    /// <summary>Returns the writes for one person. A null value deletes the document.</summary>
    private static (string Id, int? Value)[] Change(int person, Random random)
    {
        string[] ids = [$"p{person}@example.org", $"p{person}~40example.org"];
        random.Shuffle(ids);
        return random.Next(5) switch
        {
            0 => [(ids[0], random.Next())],
            1 => [(ids[0], null)],
            2 or 3 => [(ids[0], random.Next()), (ids[1], null)],
            _ => [],
        };
    }

    private async Task Write((string Id, int? Value)[] writes, Random random)
    {
        random.Shuffle(writes);
        foreach (var batch in writes.Where(write => write.Value is not null || _model.ContainsKey(write.Id)).Chunk(100))
        {
            var operations = batch.Select(write => Apply(write.Id, write.Value)).ToList();
            var body = $$"""{"operations":[{{string.Join(',', operations)}}]}""";
            (await (await served.Cluster.Leader()).Http.Ask("POST", "/v1/_batch?timeout=60000", body)).Succeeded();
        }
    }

    /// <summary>Changes the model, and returns the operation that does the same in the source.</summary>
    private string Apply(string id, int? value)
    {
        if (value is not { } number)
        {
            _model.Remove(id);
            return JsonSerializer.Serialize(new { op = "delete", collection = _source, id });
        }

        _model[id] = number;
        return JsonSerializer.Serialize(new { op = "put", collection = _source, id, document = new { number } });
    }

    private Task<string> Run(string words) =>
        Cli.Output([.. Cli.Local, .. words.Split(' ', StringSplitOptions.RemoveEmptyEntries)], folder: served.Folder);

    private async Task<List<string>> Read(string collection)
    {
        using var http = new HttpClient();
        var page = (await http.Get($"{_url}/v1/{collection}?limit=1000&consistency=linearizable&timeout=60000")).Json;
        Assert.Equal(JsonValueKind.Null, page.GetProperty("next").ValueKind);
        var items = page.GetProperty("items").EnumerateArray();
        return [.. items.Select(item => $"{item.GetProperty("id")} {item.GetProperty("document").GetProperty("number")}")];
    }
}
