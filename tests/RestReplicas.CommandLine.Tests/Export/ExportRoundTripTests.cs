using RestReplicas.Operations.Common;
using RestReplicas.Operations.Definitions;
using RestReplicas.Operations.Export;
using RestReplicas.Operations.Import.Input;
using RestReplicas.Operations.Import.Sending;
using RestReplicas.Operations.Import.Tables;

namespace RestReplicas.CommandLine.Tests.Export;

/// <summary>What export writes, import reads back equal, and no spreadsheet runs it.</summary>
public sealed class ExportRoundTripTests : FolderTest
{
    private static readonly string[] Texts =
    [
        "", " ", "a", "007", "1.10", "1,5", "TRUE", "null", "2024-01-31", "01/02/2024", "31.01.2024 12:30", "=1+1", "+49 30 1234", "-5", "@x", "\t=1", "a;=1+1", "a\n=cmd", "\"quoted\"", "{\"a\":1}", "[1",
        "é 👩‍💻 \u00a0", "a,b", "line\r\nbreak", "_index {}", "\ufeffx", "\0", "1e5", "12 kg", "$5", "＝1", "\\", "'", "a|\"=1",
        "\u001b[31m", "a\u0007", "\u009b31m", "\u202eabc", "a\rb", "a\u2028b", "_x0041_", "🙂_x000d_𠮷", "8-10", "3/10", "MARCH1", "A-17",
        "_expiresAt", "_id", "\t123456789012", "'90s", "RM-101", "2024-01-31T23:30:00-05:00",
    ];

    /// <summary>What a terminal obeys, and what turns the order of text.</summary>
    private static readonly Regex Control = new(@"[\p{Cc}\u202a-\u202e\u2066-\u2069-[\t\r\n]]|\r(?!\n)");

    private static readonly string[] Numbers =
        ["0", "-0", "1.10", "1e400", "1e99999999999", "12345678901234567890", "-0.5E-3", "1766424425123", "1.76642E+12", "1e-400"];

    private static int Rounds => int.TryParse(Environment.GetEnvironmentVariable("ROUNDS"), out var rounds) ? rounds : 200;

    private static int Seed => int.TryParse(Environment.GetEnvironmentVariable("SEED"), out var seed) ? seed : 1;

    [Theory]
    [InlineData("ndjson")]
    [InlineData("json")]
    [InlineData("csv")]
    [InlineData("xlsx")]
    public void Random_documents_round_trip_through_every_export_format(string format)
    {
        var seed = Seed;
        var random = new Random(seed);
        for (var round = 0; round < Rounds / 4; round++)
        {
            var documents = Enumerable.Range(0, random.Next(1, 8)).Select(i => new ExportedDocument("c", Id(random, i), Encoding.UTF8.GetBytes(Object(random, 0)), default, Expiry(random))).ToList();
            using var output = new MemoryStream();
            ExportWriter.Write(output, Enum.Parse<ExportFormat>(format, ignoreCase: true), () => documents, [], namesCollections: false, Assert.Fail);
            var entries = ImportReader.Entries("x." + format, output.ToArray());
            var context = $"SEED={seed}, round {round}:\n{Encoding.UTF8.GetString(output.ToArray())}";
            var read = entries.OfType<InputEntry.Document>().ToList();
            Assert.False(format != "xlsx" && Control.IsMatch(Encoding.UTF8.GetString(output.ToArray())), context);
            Assert.True(documents.Select(d => d.Id).SequenceEqual(read.Select(d => d.Id!)), context);
            Assert.True(documents.Zip(read).All(pair => AreEqual(pair.First.Body!, pair.Second.Body)), context);
            Assert.True(documents.Select(d => d.ExpiresAt).SequenceEqual(read.Select(d => d.ExpiresAt)), context);
        }
    }

    [Fact]
    public void Deletions_and_expiry_times_round_trip_through_an_incremental_export()
    {
        var time = new DateTimeOffset(2099, 12, 31, 12, 0, 0, 123, TimeSpan.Zero);
        using var output = new MemoryStream();
        ExportWriter.Write(output, ExportFormat.Ndjson, () => [new("c", "a", null), new("d", "_B", "{}"u8.ToArray(), default, time)], [new("c", new Definition.Index("i", "n")), new("d", new Definition.Index("i", "n"))], namesCollections: true, Assert.Fail, areChanges: true);
        var entries = ImportReader.Entries("x.ndjson", output.ToArray());
        Assert.Equal(["c", "d", "c", "d"], entries.Select(entry => entry.Collection));
        Assert.Equal([("a", 0, null), ("_B", 2, time)], entries.OfType<InputEntry.Document>().Select(d => (d.Id!, d.Body.Length, d.ExpiresAt)));
    }

    /// <summary>As Python's openpyxl reads it, which is strict.</summary>
    [Fact, Tier(Tier.Full)]
    public async Task An_exported_workbook_has_typed_numbers_and_intact_strings_when_read_by_openpyxl()
    {
        Needs.Installed("/usr/lib/python3/dist-packages/openpyxl", "python3-openpyxl");
        const string Read = "import json, openpyxl, sys; print(json.dumps([[c.value for c in row] for row in openpyxl.load_workbook(sys.argv[1]).active.rows], ensure_ascii=False))";
        var document = """{"n":12.5,"b":true,"code":"007","date":"8-10","sum":"=1+1","text":"42","long":12345678901234567890,"list":[1,"a"],"none":null,"lines":"a\nb","pos_x":"Kaffi 🙂 <𠮷田>","🎉":-1.5e-8}""";
        var file = Path.Combine(Folder, "some.xlsx");
        await using (var output = File.Create(file))
        {
            ExportWriter.Write(output, ExportFormat.Xlsx, () => [new("c", "a1", Encoding.UTF8.GetBytes(document)), new("c", "a2", "{}"u8.ToArray())], [], namesCollections: false, Assert.Fail);
        }

        var rows = await Cli.Output(["/usr/bin/python3", "-c", Read, file], environment: new Dictionary<string, string?> { ["PYTHONUTF8"] = "1" });
        Assert.Equal(
            """[["_id", "n", "b", "code", "date", "sum", "text", "long", "list", "none", "lines", "pos_x", "🎉"], """
                + """["a1", 12.5, true, "007", "8-10", "=1+1", "\"42\"", "12345678901234567890", "[1,\"a\"]", "null", "a\nb", "Kaffi 🙂 <𠮷田>", -1.5e-08], """
                + """["a2", null, null, null, null, null, null, null, null, null, null, null, null]]""",
            rows);
    }

    [Fact, Tier(Tier.Full)]
    public void An_export_beyond_the_limits_of_Excel_warns_for_CSV_and_fails_for_XLSX()
    {
        var warnings = new List<string>();
        var document = Encoding.UTF8.GetBytes($$"""{"a":"{{new string('x', 32_768)}}","b":"{{new string('x', 32_767)}}"}""");
        ExportWriter.Write(Stream.Null, ExportFormat.Csv, () => [new("c", "a", document)], [], namesCollections: false, warnings.Add);
        Assert.Matches("^1 .*32,767", Assert.Single(warnings));

        warnings.Clear();
        var many = Enumerable.Repeat(new ExportedDocument("c", "a", "{}"u8.ToArray()), 1_048_576);
        ExportWriter.Write(Stream.Null, ExportFormat.Csv, () => many, [], namesCollections: false, warnings.Add);
        Assert.Contains("1,048,577 rows", Assert.Single(warnings), StringComparison.Ordinal);
        Assert.Throws<UserErrorException>(() => ExportWriter.Write(Stream.Null, ExportFormat.Xlsx, () => many, [], namesCollections: false, warnings.Add));

        var different = Enumerable.Range(0, 10_000).Select(i => new ExportedDocument("c", $"{i}", Encoding.UTF8.GetBytes($$"""{"m{{i}}":1}""")));
        var tooWide = Assert.Throws<UserErrorException>(() => ExportWriter.Write(Stream.Null, ExportFormat.Xlsx, () => different, [], namesCollections: false, warnings.Add));
        Assert.Contains("100,020,001 cells", tooWide.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("8-10", true)]
    [InlineData("3/10", true)]
    [InlineData("1.2.3", true)]
    [InlineData("MARCH1", true)]
    [InlineData("Sept 2", true)]
    [InlineData("1-MAI", true)]
    [InlineData("10:30", true)]
    [InlineData("2024-01", true)]
    [InlineData("2024-01-31", false)]
    [InlineData("2024-01-31T12:30:00Z", false)]
    [InlineData("A-17", false)]
    [InlineData("May", false)]
    [InlineData("room 12", false)]
    public void Export_quotes_strings_that_a_spreadsheet_would_convert_to_dates(string text, bool isProtected) =>
        Assert.Equal(isProtected ? $"\"{text}\"" : text, ExportedCell.OfText(text));

    [Theory]
    [InlineData("17664244251", "17664244251")]
    [InlineData("-59.91386881", "-59.91386881")]
    [InlineData("1766424425123", "\t1766424425123")]
    [InlineData("0.1234567891", "\t0.1234567891")]
    [InlineData("1.2345e-8", "\t1.2345e-8")]
    public void A_number_that_a_spreadsheet_would_shorten_gets_a_tab(string number, string cell) =>
        Assert.Equal(cell, ExportedCell.Of(JsonElement.Parse(number)));

    [Theory]
    [InlineData("[ 1 ,\t\r\n 2 ]", "[1,2]")]
    [InlineData("""{ "a b" : "\" c \\" , "d" : "\\\" e" }""", """{"a b":"\" c \\","d":"\\\" e"}""")]
    public void A_cell_with_JSON_has_white_space_only_in_its_strings(string json, string cell) =>
        Assert.Equal(cell, ExportedCell.Of(JsonElement.Parse(json)));

    [Theory]
    [InlineData("12,50")]
    [InlineData("31.01.2024")]
    [InlineData("TRUE")]
    [InlineData("007")]
    public void A_string_of_a_workbook_survives_if_a_spreadsheet_saves_that_as_CSV(string text) => Assert.Equal(
        [$$"""{"a":"{{text}}"}"""], ImportReader.Documents("x.csv", $"_id,a\nx,{ExportedCell.Quote(ExportedCell.OfWorkbookText(text))}\n"));

    [Fact]
    public void No_exported_cell_can_be_read_as_a_formula_with_any_separator()
    {
        foreach (var text in Texts)
        {
            var cell = ExportedCell.Quote(ExportedCell.OfText(text));
            Assert.DoesNotMatch("""^"?[=+\-@＝\t\r]""", cell);
            Assert.DoesNotMatch("""[;\t|\r\n]["' ]*[=+\-@＝]""", cell);
        }
    }

    [Fact]
    public void A_CSV_export_saved_again_by_a_spreadsheet_imports_correctly()
    {
        var saved = "_id;n;b;d;t;z\r\na;1234,5;TRUE;31.01.2024;\"\"\"007\"\"\";null\r\n";
        Assert.Equal(["""{"n":1234.5,"b":true,"d":"2024-01-31","t":"007","z":null}"""], ImportReader.Documents("x.csv", saved));
    }

    [Fact, Tier(Tier.Full)]
    public void Randomly_corrupted_files_yield_valid_documents_or_a_user_error()
    {
        var seed = Seed;
        var random = new Random(seed);
        string[] samples =
        [
            "a,b,c\n1,\"x\"\"y\",2024-01-31\n2,\"l\nm\",1/2/2024\n3,é,12.5\n", "_id,a\nx,\"\"\"007\"\"\"\ny,\"{\"\"a\"\":1}\"\n", "a;b\n1,5;x\n1.234;y\n",
            "[{\"a\":1},{\"b\":[1,2]}]", "{\"a\":1}\n{\"id\":\"x\",\"document\":{}}\n", "{\"x\":[{\"a\":\"\\u00e9\"}]}",
        ];
        for (var round = 0; round < Rounds; round++)
        {
            var bytes = Encoding.UTF8.GetBytes(samples[random.Next(samples.Length)]).ToList();
            for (var changes = random.Next(1, 5); changes > 0 && bytes.Count > 1; changes--)
            {
                var at = random.Next(bytes.Count);
                switch (random.Next(4))
                {
                    case 0: bytes[at] = (byte)random.Next(256); break;
                    case 1: bytes.RemoveAt(at); break;
                    case 2: bytes.Insert(at, (byte)"\",;\n{}[]:.0-"[random.Next(12)]); break;
                    default: bytes.InsertRange(at, bytes.Skip(random.Next(bytes.Count)).Take(9).ToList()); break;
                }
            }

            try
            {
                foreach (var document in ImportReader.Entries(random.Next(2) == 0 ? "x.csv" : "x.json", [.. bytes])
                    .OfType<InputEntry.Document>())
                {
                    JsonDocument.Parse(document.Body).Dispose();
                }
            }
            catch (UserErrorException error)
            {
                Assert.NotEmpty(error.Message);
            }
            catch (Exception error)
            {
                Assert.Fail($"SEED={seed}, round {round}: {Convert.ToBase64String([.. bytes])}: {error}");
            }
        }
    }

    [Theory]
    [InlineData("csv", "{}")]
    [InlineData("csv", """{"n":1}""")]
    [InlineData("xlsx", "{}")]
    public void Ids_in_a_table_are_never_taken_for_cells_or_formulas(string format, string body)
    {
        foreach (var ids in GeneratedIds.Create(200).Chunk(4).Append(["a|b", "c|d", "e|f"]).Append(["a:b", "c:d", "e:f"]))
        {
            var documents = ids.Select(id => new ExportedDocument("c", id, Encoding.UTF8.GetBytes(body)));
            using var output = new MemoryStream();
            var kind = Enum.Parse<ExportFormat>(format, ignoreCase: true);
            ExportWriter.Write(output, kind, () => documents, definitions: [], namesCollections: false, Assert.Fail);

            Assert.Equal(ids, ImportReader.Entries($"x.{format}", output.ToArray()).Select(entry => (entry as InputEntry.Document)?.Id));
            Assert.False(kind == ExportFormat.Csv && Regex.IsMatch(Encoding.UTF8.GetString(output.ToArray()), "[\n|]\"?[=+@]"));
        }
    }

    private static string Id(Random random, int number) =>
        random.GetItems(["-", "00", "2024-01-", "x.", "a@b", "_", "1766424425123"], 1)[0] + number;

    private static DateTimeOffset? Expiry(Random random) =>
        random.Next(4) == 0 ? DateTimeOffset.FromUnixTimeMilliseconds(random.NextInt64(4_000_000_000_000)) : null;

    /// <summary>A document with texts and numbers that are easily broken.</summary>
    internal static string Object(Random random, int depth)
    {
        var names = Texts.OrderBy(_ => random.Next()).Take(random.Next(0, 5)).Append("a").Distinct();
        return "{" + string.Join(',', names.Select(name => JsonSerializer.Serialize(name) + ":" + Value(random, depth))) + "}";
    }

    private static string Value(Random random, int depth) => random.Next(depth > 2 ? 3 : 5) switch
    {
        0 => JsonSerializer.Serialize(Texts[random.Next(Texts.Length)]),
        1 => Numbers[random.Next(Numbers.Length)],
        2 => new[] { "true", "false", "null" }[random.Next(3)],
        3 => Object(random, depth + 1),
        _ => $"[{Value(random, depth + 1)},{Value(random, depth + 1)}]",
    };

    internal static bool AreEqual(ReadOnlyMemory<byte> one, ReadOnlyMemory<byte> other) =>
        new Outgoing("file", 1, "c", "id", one).IsEqualTo(new("id", other, "1.1"));
}
