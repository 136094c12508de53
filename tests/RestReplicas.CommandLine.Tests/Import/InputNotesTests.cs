namespace RestReplicas.CommandLine.Tests.Import;

[Tier(Tier.Full)]
public sealed class InputNotesTests : FolderTest
{
    private const int Rows = 20;

    [Fact]
    public async Task A_dry_run_reports_omitted_values_and_broken_lines_and_leaves_no_temporary_file()
    {
        var text = "name,share,stock,day\n" + string.Concat(Enumerable.Range(0, Rows).Select(i => $"{(i == 5 ? "cafe\u0301" : $"item{(char)('a' + i)}")},{i} %,{(i == 3 ? "n/a" : i)},{(i == 4 ? "NULL" : "2024-01-31")}\n")) + "torn\n";
        await File.WriteAllBytesAsync(Path.Combine(Folder, "x.csv.gz"), ImportReader.Gzip(text), Cancelled);

        var temporary = Directory.CreateDirectory(Path.Combine(Folder, "temporary")).FullName;
        string[] command = [Programs.Local, "import", Path.Combine(Folder, "x.csv.gz"), "--id", "name", "--dry-run"];
        await using var import = new ChildProcess(Programs.DotNet, command, new Dictionary<string, string?> { ["TMPDIR"] = temporary });
        Assert.Equal(2, await import.WaitForExit());
        foreach (var (column, leftOut) in new[] { ("share", "'%'"), ("stock", "'n/a'"), ("day", "'NULL'") })
        {
            Assert.Contains(import.Output, line => line.StartsWith($"  {column} ", StringComparison.Ordinal) && line.EndsWith(leftOut + ")", StringComparison.Ordinal));
        }

        Assert.Contains(import.Output, line => line.StartsWith(@"'cafe\u0301' ", StringComparison.Ordinal));
        Assert.Contains(import.Output, line => line.StartsWith($"x.csv: line {Rows + 2}: ", StringComparison.Ordinal));
        Assert.Empty(Directory.GetFiles(temporary, "restreplicas-*"));
    }

    /// <summary>The first file would be read with commas, in another code page, and with questions.</summary>
    [Theory]
    [InlineData(
        "x.csv",
        "Code\tWhen\tWhat\tN\tWhere,,,,\ncode\twhen\tprice\tn\ttown,,,,\n12\t01/02/2024\t1.234\t5\tKöln,,,,\nsum\tx\tx\tx\t,,,,\n13\tlater\tfree\t6\tUlm,,,,\nsum\tx\tx\tx\t,,,,\n14\n",
        "--encoding ibm850 --separator tab --header 2 --skip 4 --skip 6 --missing later --missing free --type code=text --type n=text --dates month-first --decimal comma --short-lines",
        """{"code":"12","when":"2024-01-02","price":1234,"n":"5","town,,,,":"Köln,,,,"}""", """{"code":"13","n":"6","town,,,,":"Ulm,,,,"}""", """{"code":"14"}""")]
    [InlineData("x.csv", "1.234,01/02/2024,a\n1.234,01/02/2024,a\n2.468,01/02/2024,\n", "--columns a,b,c --skip none --decimal point --dates day-first", """{"a":1.234,"b":"2024-02-01","c":"a"}""", """{"a":1.234,"b":"2024-02-01","c":"a"}""", """{"a":2.468,"b":"2024-02-01"}""")]
    [InlineData("x.json", """{"count":1,"items":[{"a":1}],"more":[{"b":2}]}""", "--records more", """{"b":2}""")]
    public async Task Each_parsing_option_of_the_import_command_takes_effect(
        string name, string text, string options, params string[] documents)
    {
        var file = Path.Combine(Folder, name);
        await File.WriteAllBytesAsync(file, CodePagesEncodingProvider.Instance.GetEncoding("ibm850")!.GetBytes(text), TestContext.Current.CancellationToken);
        var lines = (await Cli.Output([.. Cli.Local, "import", file, "--dry-run", .. options.Split(' ')])).Split('\n');
        Assert.Equal(documents, lines.Where(line => line.StartsWith("{\"id\"", StringComparison.Ordinal)).Select(line => line.Split(",\"document\":")[1][..^1]));
    }

    [Fact]
    public async Task A_dry_run_reports_documents_that_have_already_expired()
    {
        var file = Path.Combine(Folder, "x.ndjson");
        await File.WriteAllLinesAsync(file, Enumerable.Range(1, 3).Select(i => $$$"""{"id":"{{{i}}}","document":{},"expiresAt":"{{{i * 1000}}}-01-01T00:00:00Z"}"""), TestContext.Current.CancellationToken);
        Assert.Contains(
            (await Cli.Output([.. Cli.Local, "import", file, "--dry-run"])).Split('\n'), line => line.ContainsAll("2 ", "expired"));
    }
}
