using System.Net.Http.Json;
using System.Runtime.Versioning;
using RestReplicas.Client;
using RestReplicas.Operations.Backups;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;
using RestReplicas.Operations.Export;
using RestReplicas.Operations.Import;
using RestReplicas.Protocol;

namespace RestReplicas.CommandLine.Tests.Import;

/// <summary>Into a real cluster, and out of it again.</summary>
[Collection(ToolCommands.Name)]
[Tier(Tier.Full)]
public sealed class ImportClusterTests(ServedCluster served) : FolderTest
{
    /// <summary>It waits long, because a thread of low priority copies the data for a backup.</summary>
    private HttpClient Http { get; } = new() { BaseAddress = served.Urls[0], Timeout = Eventually.Limit };

    private static ClusterCredentials Credentials => new(null, null);

    [Fact]
    public async Task An_export_under_concurrent_writes_is_a_consistent_snapshot_at_the_log_position_it_reports()
    {
        const int Documents = 4000, Writers = 4;
        var file = Path.Combine(Folder, "changing.ndjson");
        await File.WriteAllLinesAsync(file, Enumerable.Range(0, Documents).Select(i => $$"""{"id":"{{i:d4}}","n":0}"""), Cancelled);
        Assert.Equal(0, await ImportRun.Run(new([file], served.Urls[0], "changing", new() { Id = "id" }, Replace: false, Strict: false, DryRun: false, Credentials)));

        // A few documents, far apart, change by themselves again and again.
        using var ending = new CancellationTokenSource();
        var written = new ConcurrentBag<(string Id, long Position, int Value)>();
        var writing = Task.WhenAll(Enumerable.Range(0, Writers).Select(writer => Task.Run(
            async () =>
            {
                for (var n = 1; !ending.IsCancellationRequested; n++)
                {
                    var id = (((writer * 2) + (n % 2)) * Documents / (Writers * 2)).ToString("d4", CultureInfo.InvariantCulture);
                    using var response = await Http.PutAsJsonAsync($"/v1/changing/{id}?timeout=60000", new { n }, Cancelled);
                    (await Http.PutAsJsonAsync($"/v1/unasked/{writer}?timeout=60000", new { n }, Cancelled)).Dispose();
                    written.Add((id, Position.Parse(response.EnsureSuccessStatusCode().Headers.ETag!.Tag.Trim('"')).Index, n));
                }
            },
            Cancelled)));

        var exports = new List<(long Position, Dictionary<string, int> Values)>();
        for (var round = 0; round < 5; round++)
        {
            using var store = await Credentials.Open(served.Urls[round % 3], Cancelled);
            using var state = new ConsistentState();
            var position = Position.Parse(await new StateReader(store, "changing", state).ReadAll()).Index;
            exports.Add((position, state.Read().ToDictionary(d => d.Id, d => JsonElement.Parse(d.Body!).GetProperty("n").GetInt32())));
        }

        await ending.CancelAsync();
        await writing;
        foreach (var (position, values) in exports)
        {
            var last = written.Where(w => w.Position <= position).GroupBy(w => w.Id).ToDictionary(w => w.Key, w => w.MaxBy(x => x.Position).Value);
            Assert.Equal(Documents, values.Count);
            Assert.All(values, v => Assert.Equal(last.GetValueOrDefault(v.Key), v.Value));
        }
    }

    [Fact]
    public async Task An_import_of_a_MongoDB_export_keeps_its_ids()
    {
        const string Id = "64b1f0a2c3d4e5f601234567";
        var file = Path.Combine(Folder, "users.json");
        await File.WriteAllLinesAsync(file, [$$"""{"_id":{"$oid":"{{Id}}"},"n":1}""", """{"_id":2,"n":2}"""], Cancelled);

        Assert.Equal(0, (await Import(file, "mongo")).Code);

        Assert.Equal($$"""{"_id":"{{Id}}","n":1}""", await Http.GetStringAsync($"/v1/mongo/{Id}?consistency=linearizable", Cancelled));
    }

    /// <summary>Its documents are removed, and named by the feed, only step by step.</summary>
    [Fact]
    public async Task An_export_omits_the_old_documents_of_a_collection_that_is_emptied_during_the_export()
    {
        const int Documents = 4000;
        var file = Path.Combine(Folder, "emptied.ndjson");
        await File.WriteAllLinesAsync(file, Enumerable.Range(0, Documents).Select(i => $$"""{"id":"{{i:d4}}"}"""), Cancelled);
        Assert.Equal(0, await ImportRun.Run(new([file], served.Urls[0], "emptied", new() { Id = "id" }, Replace: false, Strict: false, DryRun: false, Credentials)));
        using var http = new HttpClient(new EmptyingHandler());
        var limit = Eventually.Limit; // the handler's requests count as time of the one for the first page
        using var store = new ReplicaStore(
            new ReplicaStoreOptions { Nodes = served.Urls[0].OriginalString, Timeout = limit, NodeTimeout = limit }, http);
        var before = await store.GetPositionAsync(Cancelled);

        using var all = new ConsistentState();
        await new StateReader(store, "emptied", all).ReadAll();
        Assert.Equal(["new"], all.Read().Select(d => d.Id));
        using var changes = new ConsistentState();
        await new StateReader(store, "emptied", changes, before).ReadAll();
        Assert.Equal(Documents, changes.Read(withDeleted: true).Count(d => d.Body is null));
    }

    [Fact]
    public async Task Importing_an_incremental_export_brings_a_copy_of_the_collection_up_to_date()
    {
        await Put("changed", "1");
        await Put("deleted", "1");
        await Put("_Kept", "1&expires=2099-01-01T00:00:00Z");
        await Put("renewed", "1&expires=2099-01-01T00:00:00Z");
        using var store = await Credentials.Open(served.Urls[0], Cancelled);
        await Copy(null);
        var position = await store.GetPositionAsync(Cancelled);
        await Put("changed", "2");
        await Put("renewed", "1&expires=2099-12-31T12:00:00.5Z");
        await Put("passing", "1");
        (await Http.PutAsJsonAsync("/v1/unasked/a?timeout=60000", new { n = 1 }, Cancelled)).Dispose();
        (await Http.DeleteAsync("/v1/original/passing?timeout=60000", Cancelled)).Dispose();
        (await Http.DeleteAsync("/v1/original/deleted?timeout=60000", Cancelled)).Dispose();
        await Copy(position);

        Assert.Equal(
            [("_Kept", "1", "2099-01-01T00:00:00.000Z"), ("changed", "2", null), ("renewed", "1", "2099-12-31T12:00:00.500Z")],
            (await Http.GetFromJsonAsync<JsonElement>("/v1/copy?consistency=linearizable&timeout=60000", Cancelled)).GetProperty("items").EnumerateArray().Select(item => (
                item.GetProperty("id").GetString()!, item.GetProperty("document").GetProperty("n").GetRawText(), item.TryGetProperty("expiresAt", out var time) ? time.GetString() : null)));

        async Task Put(string id, string value) =>
            (await Http.Put($"/v1/original/{id}?timeout=60000{value[1..]}", $$"""{"n":{{value[0]}}}""")).Succeeded();

        async Task Copy(string? since)
        {
            var file = Path.Combine(Folder, "copy.ndjson");
            Assert.Equal(0, await new ExportRun(served.Urls[0], "original", ExportFormat.Ndjson, file, Credentials, since).Run());
            Assert.Equal(0, await ImportRun.Run(new([file], served.Urls[0], "copy", new(), Replace: true, Strict: false, DryRun: false, Credentials)));
        }
    }

    [Fact]
    public async Task A_point_in_time_export_includes_a_collection_that_was_deleted_later()
    {
        var (file, documents) = (Path.Combine(Folder, "then.ndjson"), new[] { """{"id":"a","document":{"n":1}}""", """{"id":"b","document":{"n":2}}""" });
        await File.WriteAllLinesAsync(file, documents, Cancelled);
        Assert.Equal(0, await ImportRun.Run(new([file], served.Urls[0], "gone", new(), Replace: true, Strict: false, DryRun: false, Credentials)));
        using var store = new ReplicaStore(new ReplicaStoreOptions { Nodes = $"{served.Urls[0]}", Timeout = Eventually.Limit });
        var before = $"{(await store.CreateRestorePoint()).UtcDateTime:yyyy-MM-ddTHH:mm:ss.fffZ}";
        (await Http.DeleteAsync("/v1/gone?all=true&timeout=60000", Cancelled)).EnsureSuccessStatusCode().Dispose();

        Assert.Equal(0, await new ExportRun(served.Urls[0], "gone", ExportFormat.Ndjson, file, Credentials, at: before).Run());
        Assert.Equal(documents, await File.ReadAllLinesAsync(file, Cancelled));
    }

    [Fact]
    [UnsupportedOSPlatform("windows")]
    public async Task Export_backup_and_rejected_line_files_are_readable_only_by_their_owner()
    {
        Needs.Unix("read permissions");
        (await Http.PutAsJsonAsync("/v1/secrets/a?timeout=60000", new { a = 1 }, Cancelled)).Dispose();
        var (exported, backup) = (Path.Combine(Folder, "all.ndjson"), Path.Combine(Folder, "backup.db"));
        await File.WriteAllTextAsync(exported, "readable by all", Cancelled);
        await new ExportRun(served.Urls[0], "secrets", ExportFormat.Ndjson, exported, Credentials).Run();
        await new BackupDownload(Http, served.Urls[0], backup).Run(Cancelled);
        await File.WriteAllTextAsync(Path.Combine(Folder, "x.ndjson"), "{\"a\":1}\nbroken\n", Cancelled);
        Assert.Equal(2, (await Import(Path.Combine(Folder, "x.ndjson"), "secrets")).Code);
        foreach (var file in new[] { exported, backup, Path.Combine(Folder, "x.rejected.ndjson") })
        {
            Permissions.AssertPrivate(file);
        }
    }

    [Fact]
    public async Task A_truncated_gzip_file_is_refused()
    {
        var packed = ImportReader.Gzip(string.Concat(Enumerable.Range(0, 9999).Select(i => $$"""{"n":{{i}}}""" + "\n")));
        var file = Path.Combine(Folder, "broken.ndjson.gz");
        await File.WriteAllBytesAsync(file, packed[..^100], Cancelled);
        var (code, output) = await Import(file, "broken");
        Assert.Equal(1, code);
        Assert.Contains("broken.ndjson.gz cannot be read", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Import_reports_a_wrong_server_address_before_reading_the_file()
    {
        var https = new Uri(served.Urls[0].ToString().Replace("http:", "https:", StringComparison.Ordinal));
        Assert.Contains("try http://", await Refused(https), StringComparison.Ordinal);
        Assert.Contains("http://127.0.0.1:1", await Refused(new("http://127.0.0.1:1")), StringComparison.Ordinal);

        static async Task<string> Refused(Uri node) =>
            (await Assert.ThrowsAsync<UserErrorException>(() => ImportRun.Run(new(["no such file"], node, "c", new(), Replace: false, Strict: false, DryRun: false, Credentials)))).Message;
    }

    [Fact]
    public async Task Import_replaces_documents_only_on_request_and_saves_broken_lines_to_a_rejected_file()
    {
        var file = Path.Combine(Folder, "stock.csv");
        await File.WriteAllTextAsync(file, "sku,n\na,1\nb,2\n", Cancelled);
        Assert.Equal(0, (await Import(file, "stock", "--id", "sku")).Code);
        await File.WriteAllTextAsync(file, "sku,n\na,1\nb,3\nc\nd,4\n", Cancelled);

        var (code, output) = await Import(file, "stock", "--id", "sku");
        Assert.Equal(2, code);
        Assert.True(output.ContainsAll("stock.csv: line 3: stock/b ", "stock.csv: line 4: "), output);
        var rejected = Path.Combine(Folder, "stock.rejected.csv");
        Assert.Equal("sku,n\nc\n", await File.ReadAllTextAsync(rejected, Cancelled));
        await using (new FileStream(rejected, FileMode.Open, FileAccess.Write, FileShare.Read))
        {
            Assert.Contains("used by another process", (await Import(file, "stock", "--id", "sku")).Output, StringComparison.Ordinal); // by an import of the same name
        }

        Assert.Contains("1 replaced", (await Import(file, "stock", "--id", "sku", "--replace")).Output, StringComparison.Ordinal);
        Assert.Equal(1, (await Import(file, "stock", "--id", "sku", "--strict")).Code);
        Assert.Equal("""{"sku":"b","n":3}""", await Http.GetStringAsync("/v1/stock/b?consistency=linearizable&timeout=60000", Cancelled));
    }

    [Fact]
    public async Task Rerunning_a_killed_import_after_a_leader_change_stores_each_record_once()
    {
        const int Records = 60_000;
        var file = Path.Combine(Folder, "log.ndjson");
        await File.WriteAllLinesAsync(file, Enumerable.Range(0, Records).Select(i => $$"""{"n":{{i % (Records / 2)}},"text":"twice the same, and far apart"}"""), Cancelled);
        await using (var first = Start(file, "log"))
        {
            await Eventually.Holds(async () => await Count() > 0 || first.Ended, () => "some records are stored");
            using var transfer = await Http.PostAsync("/cluster/transfer", null, Cancelled);
            var before = await Count();
            await Eventually.Holds(async () => await Count() > before || first.Ended, () => "it goes on with the new leader");
            await first.Kill();
        }

        var (code, output) = await Import(file, "log");
        Assert.True(code == 0, output);
        Assert.Equal(Records, await Count());

        async Task<long> Count()
        {
            var collections = await Http.GetFromJsonAsync<JsonElement>("/v1?consistency=linearizable&timeout=60000", Cancelled);
            return collections.GetProperty("collections").EnumerateArray().Where(c => c.GetProperty("name").GetString() == "log").Select(c => c.GetProperty("count").GetInt64()).SingleOrDefault();
        }
    }

    private ChildProcess Start(string file, string collection, params string[] options) => new(
        Programs.DotNet,
        [Programs.Local, "import", file, "--to", served.Urls[0].ToString(), "--collection", collection, .. options],
        folder: Folder);

    private async Task<(int Code, string Output)> Import(string file, string collection, params string[] options)
    {
        await using var import = Start(file, collection, options);
        return (await import.WaitForExit(), string.Join('\n', import.Output));
    }

    /// <summary>Empties a collection when its first page has been read, and stores a new document there.</summary>
    private sealed class EmptyingHandler() : DelegatingHandler(new SocketsHttpHandler { AllowAutoRedirect = false })
    {
        private bool _isDone;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var answer = await base.SendAsync(request, cancellationToken);
            var place = request.RequestUri!;
            if (place.Query.Contains("limit=1000", StringComparison.Ordinal) && !place.AbsolutePath.EndsWith("_changes", StringComparison.Ordinal) && !_isDone)
            {
                _isDone = true;
                Assert.Contains("timeout=", place.Query, StringComparison.Ordinal);
                using var http = new HttpClient { BaseAddress = place };
                (await http.DeleteAsync($"{place.AbsolutePath}?all=true", cancellationToken)).EnsureSuccessStatusCode().Dispose();
                (await http.PutAsJsonAsync($"{place.AbsolutePath}/new", new { }, cancellationToken)).EnsureSuccessStatusCode().Dispose();
                await http.GetStringAsync($"{place.AbsolutePath}/new?consistency=linearizable", cancellationToken); // this node has applied it
            }

            return answer;
        }
    }
}
