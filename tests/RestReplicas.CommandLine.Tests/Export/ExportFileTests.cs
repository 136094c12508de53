using System.IO.Enumeration;
using System.Net.Http.Json;
using RestReplicas.Operations.Backups;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Export;

namespace RestReplicas.CommandLine.Tests.Export;

/// <summary>Where an export goes.</summary>
[Collection(ToolCommands.Name)]
[Tier(Tier.Full)]
public sealed class ExportFileTests(ServedCluster served) : FolderTest
{
    private const int TooManyForATable = 16_384;

    [Fact]
    public async Task A_failed_export_does_not_overwrite_the_previous_file()
    {
        await Put("wide", Enumerable.Range(0, TooManyForATable).ToDictionary(i => $"m{i}", i => i));
        var file = Path.Combine(Folder, "wide.csv");
        await File.WriteAllTextAsync(file, "the earlier one", Cancelled);
        await Assert.ThrowsAsync<UserErrorException>(() => new ExportRun(served.Urls[0], "wide", ExportFormat.Csv, file, new(null, null)).Run());
        Assert.Equal("the earlier one", await File.ReadAllTextAsync(file, Cancelled));
        Assert.Single(Directory.GetFiles(Folder));
    }

    [Theory]
    [InlineData("x.ndjson", "{\"id\"")]
    [InlineData("x.2", "{\"id\"")] // the second of several
    [InlineData("x.csv", "_id,n")]
    [InlineData("x.xlsx", "PK")]
    public async Task The_export_format_follows_the_file_extension(string name, string start)
    {
        await Put("formats", new { n = 1 });
        var file = Path.Combine(Folder, name);
        await Cli.Output([.. Cli.Local, "export", "--from", served.Urls[0].ToString(), "--collection", "formats", "--output", file]);
        Assert.StartsWith(start, await File.ReadAllTextAsync(file, Cancelled), StringComparison.Ordinal);
    }

    /// <summary>In lines of a shell: <c>"$@"</c> is an export, and <c>full</c> a folder on a disk without room.</summary>
    [Theory]
    [InlineData("\"$@\" 2>/dev/null", """{"id":"a","document":{"n":1}}""")]
    [InlineData("{ echo first; \"$@\" --output /dev/stdout; echo last; } >all 2>&1; cat all", "first", """{"id":"a","document":{"n":1}}""", "1 documents, *", "last")]
    [InlineData("\"$@\" --output /dev/fd/3 3>&1 >said 2>&1 | cat", """{"id":"a","document":{"n":1}}""")] // as >(gzip) names a pipe
    [InlineData("echo first >all; \"$@\" --output /dev/fd/3 3>>all 2>said; cat all", "first", """{"id":"a","document":{"n":1}}""")]
    [InlineData("{ \"$@\"; echo $? >&2; } | true", "Standard output *Broken pipe", "1")]
    [InlineData("\"$@\" >full/out || echo $?", "Standard output *No space left on device", "1")]
    [InlineData("\"$@\" --output full/b.csv || ls full", "full/b.csv *No space left on device*", "filler")]
    [InlineData("\"$@\" --output missing/b.csv || echo $?", "*/missing*", "1")]
    [InlineData("TMPDIR=full $1 $2 export --from $5 --collection large >/dev/null || echo $?", "*full* TMPDIR *", "1")]
    [InlineData("echo {} | TMPDIR=full $1 $2 import - --dry-run || echo $?", "stdin: *No space left on device* TMPDIR *", "Nothing was written.", "1")]
    [InlineData("$1 $2 key create shop --scopes read 2>&1 >full/out | tail -n 1", "*standard output*No space left on device")]
    public async Task Export_writes_to_stdout_or_a_pipe_and_reports_a_failed_write_as_a_one_line_error(
        string line, params string[] expected)
    {
        Needs.Programs("sh", "cat", "ls", "tail");
        using var disk = SmallDisk.TryMount(megabytes: 1);
        Needs.Root(disk is not null || !line.Contains("full", StringComparison.Ordinal), "mount a file system");
        disk?.Fill();
        SymbolicLinks.CreateToFile(Path.Combine(Folder, "full"), disk?.Path ?? "none");
        await Put("piped", new { n = 1 });
        await Task.WhenAll(Enumerable.Range(0, 4).Select(i => Put("large", new { text = new string('x', 1_000_000) }, $"{i}")));
        string[] export = [Programs.DotNet, Programs.Local, "export", "--from", served.Urls[0].ToString(), "--collection", "piped"];
        await using var shell = new ChildProcess("sh", ["-c", line, "sh", .. export], folder: Folder);
        await shell.WaitForExit();
        Assert.True(
            expected.Length == shell.Output.Count && expected.Zip(shell.Output).All(pair => FileSystemName.MatchesSimpleExpression(pair.First, pair.Second)),
            string.Join('\n', shell.Output));
    }

    [Fact]
    public async Task Export_follows_symbolic_links_and_writes_into_pipes_and_devices_without_replacing_them()
    {
        await Put("linked", new { n = 1 });
        Directory.CreateDirectory(Path.Combine(Folder, "releases/2"));
        SymbolicLinks.CreateToFile(Path.Combine(Folder, "current"), "releases/2");
        SymbolicLinks.CreateToFile(Path.Combine(Folder, "current/latest"), "../../stored"); // which is not there yet
        await Export("current/latest");
        Assert.Equal("../../stored", new FileInfo(Path.Combine(Folder, "current/latest")).LinkTarget);
        Assert.Equal("""{"id":"a","document":{"n":1}}""" + "\n", await File.ReadAllTextAsync(Path.Combine(Folder, "stored"), Cancelled));

        var pipe = Path.Combine(Folder, "pipe");
        await Shell.Do("mkfifo", pipe);
        var read = Task.Run(() => File.ReadAllText(pipe), Cancelled); // opening it waits for who writes
        await Export("pipe");
        Assert.StartsWith("""{"id":"a",""", await read, StringComparison.Ordinal);
        read = Task.Run(() => File.ReadAllText(pipe), Cancelled);
        using var http = new HttpClient();
        await new BackupDownload(http, served.Urls[0], pipe).Run(Cancelled);
        Assert.StartsWith("SQLite format 3", await read, StringComparison.Ordinal);

        if (Environment.IsPrivilegedProcess)
        {
            var nothing = Path.Combine(Folder, "nothing");
            await Shell.Do("mknod", $"{nothing} c 1 3");
            await Export("nothing");
            Assert.Equal("character special file", (await Shell.Try("stat", $"--format=%F {nothing}")).Output);
        }

        Task<int> Export(string name) => new ExportRun(served.Urls[0], "linked", ExportFormat.Ndjson, Path.Combine(Folder, name), new(null, null)).Run();
    }

    [Theory]
    [InlineData("x.csv.old.1.partial")]
    [InlineData("x.csv.20270104.bak.partial")]
    [InlineData("y.csv.abcdefgh.ijk.partial")]
    public void An_export_keeps_old_files_that_it_has_not_named(string name)
    {
        var other = Path.Combine(Folder, name);
        File.WriteAllText(other, "");
        File.SetLastWriteTimeUtc(other, DateTime.UtcNow.AddDays(-2));

        new OutputFile(Path.Combine(Folder, "x.csv")).Dispose();

        Assert.True(File.Exists(other));
    }

    [Fact]
    public void Concurrent_exports_use_separate_temporary_files_and_stale_partial_files_are_removed()
    {
        var file = Path.Combine(Folder, "x.csv");
        using (var killed = new OutputFile(file))
        {
            var left = $"{file}.{Path.GetRandomFileName()}.partial";
            File.Copy(killed.Unfinished!, left);
            File.SetLastWriteTimeUtc(left, DateTime.UtcNow.AddDays(-2));
        }

        Assert.Single(Directory.GetFiles(Folder));
        using (var first = new OutputFile(file))
        using (var second = new OutputFile(file))
        {
            first.Content.Write("whole"u8);
            second.Content.Write("cut"u8);
            first.Complete();
        }

        Assert.Equal("whole", File.ReadAllText(file));
        Assert.Single(Directory.GetFiles(Folder));
    }

    private async Task Put<T>(string collection, T document, string id = "a")
    {
        using var http = new HttpClient { BaseAddress = served.Urls[0] };
        using var answer = await http.PutAsJsonAsync($"/v1/{collection}/{id}?timeout=60000", document, JsonSerializerOptions.Default, Cancelled);
        Assert.True(answer.IsSuccessStatusCode, $"{answer.StatusCode}");
    }
}
