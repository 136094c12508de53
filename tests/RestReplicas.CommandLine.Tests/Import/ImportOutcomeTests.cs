using System.Net.Http.Json;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;
using RestReplicas.Operations.Export;
using RestReplicas.Operations.Import;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.CommandLine.Tests.Import;

/// <summary>An import has the effect that its records would have one after the other, however it sends them.</summary>
[Collection(ToolCommands.Name)]
[Tier(Tier.Full)]
public sealed class ImportOutcomeTests(ServedCluster served) : IDisposable
{
    private const int Records = 60;
    private const string ByN = """{"name":"by-n","path":"n"}""";

    private readonly string _folder = TemporaryFolders.CreateFolder().FullName;
    private readonly string _name = $"outcome{Guid.NewGuid():N}";
    private readonly int _seed = int.TryParse(Environment.GetEnvironmentVariable("SEED"), out var given) ? given : 1;

    private static ClusterCredentials Credentials => new(null, null);

    public void Dispose()
    {
        Directory.Delete(_folder, recursive: true);
        foreach (var kept in Directory.GetFiles(Environment.CurrentDirectory, _name + "*"))
        {
            File.Delete(kept);
        }
    }

    /// <summary>Each kind of fault alone too, because one exit code tells of all.</summary>
    [Theory]
    [InlineData("")]
    [InlineData("different")]
    [InlineData("refused")]
    [InlineData("broken")]
    [InlineData("different refused broken")]
    [InlineData("different refused broken replace")]
    public async Task A_batched_import_has_the_same_result_as_importing_its_records_one_by_one(string kinds)
    {
        var random = new Random(_seed);
        var (replaces, content) = (kinds.Contains("replace", StringComparison.Ordinal), new Dictionary<string, int>());
        var (lines, broken, refused, differs) = (new List<string>(), new List<string>(), new List<string>(), false);
        for (var i = 0; i < Records; i++)
        {
            // Ids come again, so that a part is stored before the next is sent, and is compared with what is there.
            var (id, n) = ($"r{random.Next(Records / 2)}", kinds.Contains("different", StringComparison.Ordinal) ? random.Next(3) : 0);
            switch (random.Next(8))
            {
                case 0 when kinds.Contains("broken", StringComparison.Ordinal):
                    broken.Add($"broken {i}");
                    lines.Add(broken[^1]);
                    break;
                case 1 when kinds.Contains("refused", StringComparison.Ordinal):
                    refused.Add($"x{i}");
                    lines.Add($$"""{"id":"x{{i}}","n":1,"n":2}""");
                    break;
                default:
                    lines.Add($$"""{"id":"{{id}}","n":{{n}}}""");
                    differs |= !replaces && content.TryGetValue(id, out var earlier) && earlier != n;
                    content[id] = replaces ? n : content.GetValueOrDefault(id, n);
                    break;
            }
        }

        var code = await Import([await Write(_name + ".ndjson", lines)], new() { Id = "id" }, replaces);

        var stored = (await Documents()).ToDictionary(d => d.Id, d => d.Document.GetProperty("n").GetInt32());
        Assert.True(content.OrderBy(c => c.Key).SequenceEqual(stored.OrderBy(s => s.Key)), $"SEED={_seed}: other documents are stored");
        Assert.True(code == (differs || broken.Count > 0 || refused.Count > 0 ? 2 : 0), $"SEED={_seed}: exit code {code}");
        Assert.Equal(broken, Kept(".rejected.ndjson"));
        Assert.Equal(refused.Order(), Kept(".refused.ndjson").Select(line => JsonElement.Parse(line[..line.IndexOf(",\"document\"", StringComparison.Ordinal)] + "}").GetProperty("id").GetString()!).Order());
    }

    [Fact]
    public async Task Rerunning_a_partial_import_adds_the_missing_records_including_identical_duplicates()
    {
        var random = new Random(_seed);
        var lines = Enumerable.Range(0, Records).Select(_ => $$"""{"n":{{random.Next(Records / 4)}}}""").ToList();
        foreach (var stored in new[] { random.Next(2, Records), Records })
        {
            // As an interruption leaves it: a part is stored, and then comes everything. Two files are one input.
            await Import([await Write("a.ndjson", lines[..(stored / 2)]), await Write("b.ndjson", lines[(stored / 2)..stored])], new(), replaces: false);
        }

        Assert.True(Records == (await Documents()).Count, $"SEED={_seed}");
    }

    /// <summary>As the output of the first import says: delete, import with --id, and correct with --replace.</summary>
    [Fact]
    public async Task Importing_with_ids_is_refused_if_the_records_were_already_imported_without_ids()
    {
        var file = await Write("bookings.csv", ["booking,price", "B-1,90", "B-2,120"]);
        Assert.Equal(0, await Import([file], new(), replaces: false));
        await Write("bookings.csv", ["booking,price", "B-1,90", "B-2,125"]);
        var refusal = await Assert.ThrowsAsync<UserErrorException>(() => Import([file], new() { Id = "booking" }, replaces: true));
        Assert.Contains($"/v1/{_name}?all=true", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(2, (await Documents()).Count);

        using var http = new HttpClient();
        (await http.DeleteAsync(new Uri(refusal.Message.Split('\'')[1]), Cancelled)).EnsureSuccessStatusCode().Dispose();
        Assert.Equal(0, await Import([file], new() { Id = "booking" }, replaces: false));
        await Write("bookings.csv", ["booking,price", "B-1,95", "B-2,125"]);
        Assert.Equal(0, await Import([file], new() { Id = "booking" }, replaces: true));
        Assert.Equal([("B-1", 95), ("B-2", 125)], (await Documents()).Select(d => (d.Id, d.Document.GetProperty("price").GetInt32())));
    }

    [Fact]
    public async Task Nothing_is_imported_if_one_of_several_files_has_an_ambiguous_date_format()
    {
        string[] files = [await Write("clear.csv", ["id,town", "1,Bonn"]), await Write("ambiguous.csv", ["id,day", "2,01/02/2024"])];
        Assert.Contains("--dates", (await Assert.ThrowsAnyAsync<Exception>(() => Import(files, new(), replaces: false))).Message, StringComparison.Ordinal);
        Assert.Empty(await Documents());
    }

    [Theory]
    [InlineData(',')]
    [InlineData(';')]
    [InlineData('\t')]
    [InlineData('|')]
    public async Task A_record_that_import_saved_as_rejected_can_be_corrected_and_imported_again(char separator)
    {
        string[] lines = ["name,town,street", "Anna,Bonn,Kai", "Otto", "Ida,Ulm,Ufer"];
        var kept = await Write(Path.Combine(Environment.CurrentDirectory, _name + ".rejected.csv"), ["an earlier one, which all may read"]);
        Assert.Equal(2, await Import([await Write(_name + "-other.csv", ["a,b", "1"]), await Write(_name + ".csv", lines.Select(l => l.Replace(',', separator)))], new(), replaces: false));

        var corrected = (await File.ReadAllTextAsync(kept, Cancelled)).Replace("Otto", $"Otto{separator}Jena{separator}Markt", StringComparison.Ordinal);
        Assert.Equal(["""{"name":"Otto","town":"Jena","street":"Markt"}"""], ImportReader.Documents("corrected.csv", corrected));
        Permissions.AssertPrivate(kept);
    }

    [Fact]
    public async Task Importing_an_export_restores_only_the_named_collection_with_its_ids_and_indexes()
    {
        var other = _name + "-other";
        var random = new Random(_seed);
        var ids = Enumerable.Range(0, 50).Select(i => $"{i}{new string(random.GetItems<char>("aZ09-._~", 5))}").ToList();
        string[] lines =
        [
            .. new[] { _name, other }.Select(c => $$$"""{"collection":"{{{c}}}","index":{"name":"by-n","path":"n"}}"""),
            .. ids.SelectMany(id => new[] { _name, other }.Select(c => $$$"""{"collection":"{{{c}}}","id":"{{{id}}}","document":{"n":1}}""")),
        ];
        var file = await Write("export.ndjson", lines);
        Assert.Equal(0, await Import([file], new(), replaces: false));

        Assert.Equal(ids.Order(StringComparer.Ordinal), (await Documents()).Select(d => d.Id).Order(StringComparer.Ordinal));
        Assert.Equal([(_name, ByN)], await Indexes());

        // Without a name, all of them do, and nothing changes when they come again.
        Assert.Equal(0, await Import([file], new(), replaces: false, all: true));
        Assert.Equal(0, await Import([file], new(), replaces: false, all: true));
        Assert.Equal([(_name, ByN), (other, ByN)], await Indexes());

        async Task<List<(string, string)>> Indexes()
        {
            using var store = await Credentials.Open(served.Urls[0], Cancelled);
            var definitions = await new StateReader(store, collection: null, state: null!).ReadDefinitions([_name, other]);
            return [.. definitions.Select(each => (each.Collection, each.Definition.ToJson()))];
        }
    }

    private Task<int> Import(IReadOnlyList<string> files, InputOptions read, bool replaces, bool all = false) =>
        ImportRun.Run(new(files, served.Urls[0], all ? null : _name, read, replaces, Strict: false, DryRun: false, Credentials));

    private async Task<string> Write(string name, IEnumerable<string> lines)
    {
        var file = Path.Combine(_folder, name);
        await File.WriteAllLinesAsync(file, lines, Cancelled);
        return file;
    }

    /// <summary>The lines of a file that the import left in the current directory.</summary>
    private string[] Kept(string ending) => File.Exists(_name + ending) ? File.ReadAllLines(_name + ending) : [];

    private async Task<List<(string Id, JsonElement Document)>> Documents()
    {
        using var http = new HttpClient { BaseAddress = served.Urls[0] };
        var page = await http.GetFromJsonAsync<JsonElement>($"/v1/{_name}?limit=1000&consistency=linearizable&timeout=60000", Cancelled);
        return [.. page.GetProperty("items").EnumerateArray().Select(i => (i.GetProperty("id").GetString()!, i.GetProperty("document")))];
    }
}
