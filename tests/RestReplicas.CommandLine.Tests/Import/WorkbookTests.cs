using System.IO.Compression;
using System.Security;
using MiniExcelLibs;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import.Cells;
using RestReplicas.Operations.Import.Input;
using RestReplicas.Operations.Import.Tables;

namespace RestReplicas.CommandLine.Tests.Import;

/// <summary>Sheets of Excel, whose cells have types.</summary>
public sealed class WorkbookTests
{
    private const string Names = """<row r="1"><c r="A1" t="inlineStr"><is><t>name</t></is></c><c r="B1" t="inlineStr"><is><t>n</t></is></c></row>""";

    [Fact]
    public void Workbook_cells_are_imported_as_JSON_values_of_the_matching_type()
    {
        using var workbook = new MemoryStream();
        workbook.SaveAs(new[]
        {
            new { code = "007", price = 1.234, day = new DateTime(2024, 1, 31), at = new DateTime(2024, 1, 31, 13, 5, 0), on = true, text = "1/2/2024", lines = "a\nb", quoted = "\"x\"" },
            new { code = "12", price = 1100.0, day = new DateTime(2024, 2, 1), at = new DateTime(2024, 2, 1, 9, 30, 59), on = false, text = "1E5", lines = "{}", quoted = "=1+1" },
        });
        Assert.Equal(
            [
                """{"code":"007","price":1.234,"day":"2024-01-31","at":"2024-01-31T13:05:00","on":true,"text":"1/2/2024","lines":"a\nb","quoted":"\"x\""}""",
                """{"code":"12","price":1100,"day":"2024-02-01","at":"2024-02-01T09:30:59","on":false,"text":"1E5","lines":"{}","quoted":"=1+1"}""",
            ],
            ImportReader.Documents("some.xlsx", workbook.ToArray()));
    }

    [Fact]
    public void Formula_cells_yield_their_cached_values_and_error_cells_are_omitted() => Assert.Equal(
        ["""{"name":"a","n":3}""", """{"name":"b"}""", """{"name":"c"}"""],
        ImportReader.Documents("some.xlsx", Sheet(Names + """
            <row r="3"><c r="A3" t="str"><f>"a"</f><v>a</v></c><c r="B3"><f>1+2</f><v>3</v></c></row>
            <row r="4"><c r="A4" t="str"><v>b</v></c><c r="B4" t="e"><f>1/0</f><v>#DIV/0!</v></c></row>
            <row r="7"><c r="A7" t="str"><v>c</v></c><c r="B7" t="str"><v>n/a</v></c></row>
            """)));

    /// <summary>Programs that do not calculate write 0 or nothing, as a number or as a text, and ask spreadsheets to calculate.</summary>
    [Theory]
    [InlineData("<c><f>A1</f><v>0</v></c>", "<c t=\"str\"><f>A1</f><v>0</v></c>", "1", null)]
    [InlineData("<c><f>A1</f><v>0.0</v></c>", "<c><f>A1</f><v>0.0</v></c>", "0", null)]
    [InlineData("<c t=\"str\"><f>A1</f><v></v></c>", "<c><f>A1</f><v>0</v></c>", "1", null)]
    [InlineData("<c><f>A1</f><v>0</v></c>", "<c><f>A1</f><v>7</v></c>", "1", "0 7")]
    [InlineData("<c><f>A1</f><v>0</v></c>", "<c><f>A1</f><v>0</v></c>", "0", "0 0")]
    [InlineData("<c><v>0</v></c>", "<c><v>0</v></c>", "1", "0 0")]
    public void A_workbook_with_uncalculated_formulas_is_refused_unless_they_are_declared_as_missing_values(
        string first, string second, string calculateOnLoad, string? values)
    {
        foreach (var id in new[] { "id", "_id" })
        {
            var content = Sheet($"""<row><c t="str"><v>{id}</v></c><c t="str"><v>n</v></c></row><row><c t="str"><v>a</v></c>{first}</row><row><c t="str"><v>b</v></c>{second}</row>""", sheets: $"""<calcPr fullCalcOnLoad="{calculateOnLoad}"/>""");
            if (values is null)
            {
                Assert.Matches("'n' in line 2.*spreadsheet", ImportReader.ErrorMessage("some.xlsx", content));
                Assert.DoesNotContain(
                    "\"n\"",
                    string.Concat(ImportReader.Documents("some.xlsx", content, new() { Missing = new HashSet<string> { "=" } })),
                    StringComparison.Ordinal);
            }
            else
            {
                Assert.Equal(
                    values.Split(' '), ImportReader.Documents("some.xlsx", content).Select(d => d.Split("\"n\":")[1].TrimEnd('}')));
            }
        }
    }

    /// <summary>The last one is of an earlier export, saved by a spreadsheet that took the codes for text.</summary>
    [Theory]
    [InlineData("Kaffi &#x1F642; 𠮷田", "Kaffi 🙂 𠮷田")]
    [InlineData("a_x0009_ _x005F_x0009_ pos_x _x0001F642_", "a\\t _x0009_ pos_x _x0001F642_")]
    [InlineData("_xD83D__xDE42_", "🙂")]
    [InlineData("_x005F_xD83D__x005F_xDE42_", "🙂")]
    public void XML_and_Excel_character_escapes_are_decoded(string xml, string text) =>
        Assert.Equal([$$"""{"name":"{{text}}","n":1}"""], ImportReader.Documents(
            "some.xlsx", Sheet(Names + $"""<row><c t="inlineStr"><is><t>{xml}</t></is></c><c><v>1</v></c></row>""")));

    [Theory]
    [InlineData("0", "2024-01-31")]
    [InlineData("1", "2028-02-01")]
    public void Dates_follow_the_1900_or_1904_date_system_of_the_workbook(string date1904, string day) => Assert.Equal(
        [$$"""{"name":"a","n":"{{day}}"}"""],
        ImportReader.Documents(
            "some.xlsx", Sheet(Names + """<row r="2"><c r="A2" t="str"><v>a</v></c><c r="B2" s="1"><v>45322</v></c></row>""", date1904)));

    [Fact]
    public void Workbook_import_skips_a_title_row_automatically_but_refuses_a_totals_row_until_it_is_skipped_explicitly()
    {
        var rows = """<row r="1"><c r="A1" t="str"><v>Stock of 2024</v></c></row>""" + Names.Replace("1\"", "3\"", StringComparison.Ordinal)
            + string.Concat(new[] { ("lamp", 3), ("desk", 4), ("sofa", 5), ("Total", 12) }.Select((r, i) => $"""<row r="{i + 4}"><c r="A{i + 4}" t="str"><v>{r.Item1}</v></c><c r="B{i + 4}"><v>{r.Item2}</v></c></row>"""));
        Assert.Contains("--skip 7", ImportReader.ErrorMessage("some.xlsx", Sheet(rows)), StringComparison.Ordinal);
        var entries = ImportReader.Entries(
            "some.xlsx",
            Sheet(rows),
            new() { Skip = new HashSet<long> { 7 }, Id = "name", Types = new Dictionary<string, ColumnKind> { ["n"] = ColumnKind.Text } });
        Assert.Equal([(4L, "lamp"), (5, "desk"), (6, "sofa")], entries.Cast<InputEntry.Document>().Select(d => (d.Line, d.Id!)));
        Assert.Equal("""{"name":"lamp","n":"3"}"""u8, ((InputEntry.Document)entries[0]).Body.Span);
    }

    [Fact]
    public void An_exported_workbook_is_read_with_its_ids_indexes_and_JSON_values()
    {
        string[][] cells = [["_id", "a"], ["""_index {"name":"by-a","path":"a"}""", ""], ["x", "\"42\""], ["y", "[1,null]"], ["007", "2024-01-31"], ["", "8-10"]];
        var rows = cells.Select((row, i) => $"""<row r="{i + 1}">{string.Concat(row.Select((cell, c) => $"""<c r="{"AB"[c]}{i + 1}" t="str"><v>{cell}</v></c>"""))}</row>""");
        var entries = ImportReader.Entries("some.xlsx", Sheet(string.Concat(rows)));
        Assert.Equal("by-a", Assert.IsType<InputEntry.Defined>(entries[0]).Definition.Name);
        Assert.Equal(
            [("x", """{"a":"42"}"""), ("y", """{"a":[1,null]}"""), ("007", """{"a":"2024-01-31"}"""), (null, """{"a":"8-10"}""")],
            entries.Skip(1).Cast<InputEntry.Document>().Select(d => (d.Id, System.Text.Encoding.UTF8.GetString(d.Body.Span))));
    }

    [Fact]
    public void A_workbook_with_several_sheets_requires_the_sheet_option()
    {
        using var workbook = new MemoryStream();
        workbook.SaveAs(new Dictionary<string, object> { ["Old"] = new[] { new { a = 1 } }, ["New one"] = new[] { new { a = 2 } } });
        Assert.Contains("--sheet 'New one'", ImportReader.ErrorMessage("some.xlsx", workbook.ToArray()), StringComparison.Ordinal);
        Assert.Equal(["""{"a":2}"""], ImportReader.Documents("some.xlsx", workbook.ToArray(), new() { Sheet = "New one" }));
        Assert.Contains("--sheet None", Assert.Throws<UserErrorException>(() => ImportReader.Entries("some.xlsx", workbook.ToArray(), new() { Sheet = "None" })).Message, StringComparison.Ordinal);
    }

    /// <summary>An upper-case N, D or T marks cells that have such a type; an @, text on purpose. Others are text as programs write it.</summary>
    [Theory]
    [InlineData("N3.5|12,5|N1.234", "3.5", "12.5", "1.234")]
    [InlineData("N1234567890123456|N1234567890123457|N0.30000000000000004", "1234567890123456", "1234567890123457", "0.3")]
    [InlineData("N3|12|N4", "3", "12", "4")]
    [InlineData("N3|n/a|N4", "3", "", "4")]
    [InlineData("D45322|1 Feb 2024|D45324.5", "\"2024-01-31\"", "\"2024-02-01\"", "\"2024-02-02T12:00:00\"")]
    [InlineData("$12.50|$3.00|$4.00", "12.5", "3", "4")]
    [InlineData("10115|20095|80331", "10115", "20095", "80331")]
    [InlineData("@10115|@20095|@80331", "\"10115\"", "\"20095\"", "\"80331\"")]
    [InlineData("N17|A-17|B-17", "\"17\"", "\"A-17\"", "\"B-17\"")]
    [InlineData(" a |b  |'007", "\" a \"", "\"b  \"", "\"'007\"")]
    public void Text_cells_among_numbers_and_dates_are_parsed_as_in_CSV(string cells, params string[] values) => Assert.Equal(
        values.Select(value => value.Length > 0 ? $$"""{"x":{{value}},"y":"z"}""" : """{"y":"z"}"""),
        ImportReader.Documents("some.xlsx", Column(cells)));

    [Theory]
    [InlineData("N3|N4|free", "--missing 'free'")]
    [InlineData("N3|N4|$12.50", "--type x=number  reads 12.5")]
    [InlineData("N3|N4|007", "--type x=text")]
    [InlineData("EUR|N3|N4", "--skip 2")]
    [InlineData("D45322|D45323|01/02/2024", "--dates day-first")]
    [InlineData("N3|N4|=", "spreadsheet")]
    public void An_ambiguous_text_cell_among_numbers_or_dates_is_refused_with_a_hint(string cells, string expected) =>
        Assert.Contains(expected, ImportReader.ErrorMessage("some.xlsx", Column(cells)), StringComparison.Ordinal);

    [Theory]
    [InlineData("[h]:mm", 10.631944444, "255:10:00")]
    [InlineData("[mm]:ss", 0.5, "12:00:00")]
    [InlineData("h:mm;@", 1.5, "36:00:00")]
    [InlineData("h:mm AM/PM", 45322.5, "2024-01-31T12:00:00")]
    [InlineData("mmm", 45322, "2024-01-31")]
    [InlineData("[$-411]ge.m.d", 45322, "2024-01-31")]
    [InlineData("yyyy\"年\"m\"月\"d\"日\"", 1, "1900-01-01")]
    [InlineData("yyyy-mm-dd", 59, "1900-02-28")]
    [InlineData("yyyy-mm-dd", 61, "1900-03-01")]
    [InlineData("27", 45322, "2024-01-31")]
    [InlineData("58", 45322, "2024-01-31")]
    [InlineData("32", 0.25, "06:00:00")]
    [InlineData("[Red]0.00\" days\"", 2.5, null)]
    [InlineData("#,##0\\ \\h", 2.5, null)]
    [InlineData("0.00E+00", 2.5, null)]
    [InlineData("mm:ss.00", 9.58 / 86_400, "00:00:09.580")]
    [InlineData("yyyy-mm-dd hh:mm:ss", 45322 + (86_399.7 / 86_400), "2024-01-31T23:59:59.700")]
    public void The_number_format_of_a_cell_decides_between_number_date_and_duration(
        string format, double number, string? text) => Assert.Equal(
        [$$"""{"name":"a","n":{{(text is null ? number : $"\"{text}\"")}}}"""],
        ImportReader.Documents(
            "some.xlsx",
            Sheet(Names + $"""<row r="2"><c r="A2" t="str"><v>a</v></c><c r="B2" s="3"><v>{number}</v></c></row>""", format: format)));

    [Theory]
    [InlineData("N3|N4.5|N1234567", false)]
    [InlineData("N3|N1234567890123456", true)]
    [InlineData("D45322.5|D45323", false)]
    [InlineData("D45322.500001|D45323", true)]
    public void Only_long_integers_and_milliseconds_have_changed_the_ids_of_rows(string cells, bool isChanged) =>
        Assert.Equal(isChanged, ImportReader.MayHaveHadOtherIds("some.xlsx", Column(cells)));

    [Fact]
    public void Excel_column_letters_after_Z_map_to_the_right_column_numbers()
    {
        string[] columns = ["A", "Z", "AA", "AZ", "BA", "ZZ", "AAA"];
        string Row(int row, string mark) => $"""<row r="{row}">{string.Concat(columns.Select(c => $"""<c r="{c}{row}" t="str"><v>{mark}{c}</v></c>"""))}</row>""";
        Assert.Equal(
            ["""{"A":"xA","Z":"xZ","AA":"xAA","AZ":"xAZ","BA":"xBA","ZZ":"xZZ","AAA":"xAAA"}"""],
            ImportReader.Documents("some.xlsx", Sheet(Row(1, "") + Row(2, "x")), new() { Header = 1 }));
        Assert.Equal([1, 26, 27, 52, 53, 702, 703, 16_384], columns.Append("XFD").Select(c => Operations.Import.Tables.Sheet.Place(c + "7").Column));
    }

    [Theory]
    [InlineData("", "xl/workbook.xml", "worksheets/sheet1.xml")]
    [InlineData("", "workbook.xml", "/Other%20place/table.xml")]
    [InlineData("", "xl\\workbook.xml", "worksheets\\sheet1.xml")]
    [InlineData("""<sheet name="Chart" sheetId="2" r:id="rId2"/>""", "xl/workbook.xml", "worksheets/sheet1.xml")]
    public void Workbook_parts_are_found_at_nonstandard_paths_in_the_archive(string chart, string workbook, string target) =>
        Assert.Equal(["""{"name":"a","n":1}"""], ImportReader.Documents("some.xlsx", Sheet(Names + """<row><c t="inlineStr"><is><r><rPr><b/></rPr><t>a</t></r><rPh sb="0" eb="1"><t>b</t></rPh></is></c><c><v>1</v></c></row>""", sheets: chart, workbook: workbook, target: target)));

    [Fact]
    public void A_merged_cell_gives_its_value_to_each_of_its_rows_and_hidden_rows_and_columns_are_reported()
    {
        const string Hidden = """<cols><col min="1" max="2" hidden="1"/></cols>""";
        var content = Sheet(
            """<row><c t="str"><v>region</v></c><c t="str"><v>n</v></c></row><row><c t="str"><v>North</v></c><c><v>1</v></c></row><row hidden="1"><c/><c><v>2</v></c></row><row r="4"/><row><c/><c><v>3</v></c></row><row><c/><c><v>4</v></c></row><row><c t="str"><v>South</v></c><c><v>5</v></c></row><row><c/><c><v>6</v></c></row><row r="1048576"><c r="XFD1048576" s="1"/></row>""",
            before: Hidden,
            after: """<mergeCells><mergeCell ref="A2:A5"/><mergeCell ref="A7:A8"/></mergeCells>""");
        Assert.Equal(["""{"region":"North","n":1}""", """{"region":"North","n":2}""", """{"region":"North","n":3}""", """{"n":4}""", """{"region":"South","n":5}""", """{"region":"South","n":6}"""], ImportReader.Documents("some.xlsx", content));
        var description = ImportReader.Description("some.xlsx", content);
        Assert.Contains("merged", description, StringComparison.Ordinal);
        Assert.Matches(@"'region', .*'n', 1 row\.", description);
        Assert.Matches(
            @"'name', .*'n'\.", ImportReader.Description("some.xlsx", Sheet(Names + "<row><c/><c><v>1</v></c></row>", before: Hidden)));
    }

    /// <summary>Whatever is damaged, the answer is documents or a sentence for people.</summary>
    [Fact, Tier(Tier.Full)]
    public void A_randomly_corrupted_sheet_yields_documents_or_a_user_error_but_never_a_crash()
    {
        var seed = int.TryParse(Environment.GetEnvironmentVariable("SEED"), out var given) ? given : 1;
        var random = new Random(seed);
        var rows = Names + """<row r="2" hidden="1"><c r="A2" t="s" s="1"><v>0</v></c><c r="B2" s="3"><f>1</f><v>45322.5</v></c></row><row r="3"><c r="A3" t="b"><v>1</v></c><c r="B3" t="d"><v>2024-01-31</v></c></row>""";
        for (var i = 0; i < 300; i++)
        {
            var at = random.Next(rows.Length);
            var damaged = rows.Remove(at, Math.Min(random.Next(4), rows.Length - at)).Insert(at, string.Concat(random.GetItems<char>("09-<>/\"= AZrstv:.\u0001é", random.Next(4))));
            try
            {
                ImportReader.Entries("some.xlsx", Sheet(damaged, format: "[h]:mm"));
            }
            catch (Exception error)
            {
                Assert.True(error is UserErrorException, $"SEED={seed}: {damaged}: {error}");
            }
        }
    }

    [Fact, Tier(Tier.Full)]
    public void An_invalid_or_oversized_workbook_is_refused()
    {
        Assert.Contains("no Excel workbook", Refused(Zip(("a.txt", "a"))), StringComparison.Ordinal);
        Assert.Contains("MiB unpacked", Refused(Sheet(new string(' ', 100_000_000))), StringComparison.Ordinal);
        Assert.Contains("cannot be read", Refused(Sheet("<row")), StringComparison.Ordinal);

        static string Refused(byte[] content) =>
            Assert.Throws<UserErrorException>(() => ImportReader.Entries("some.xlsx", content)).Message;
    }

    /// <summary>A column x with these cells, beside another one.</summary>
    private static byte[] Column(string cells) => Sheet("""<row><c t="str"><v>x</v></c><c t="str"><v>y</v></c></row>""" + string.Concat(cells.Split('|').Select(cell =>
        $"<row>{cell[0] switch
        {
            'N' => $"<c><v>{cell[1..]}</v></c>",
            'D' => $"""<c s="1"><v>{cell[1..]}</v></c>""",
            '@' => $"""<c t="str" s="2"><v>{cell[1..]}</v></c>""",
            '=' => "<c><f>A1</f><v></v></c>",
            _ => $"""<c t="str"><v>{cell}</v></c>""",
        }}{(cell == "EUR" ? "" : """<c t="str"><v>z</v></c>""")}</row>")));

    /// <param name="date1904">1 for workbooks of old versions for the Mac.</param>
    /// <param name="format">Of cells with <c>s="3"</c>: a code, or the number of one that all programs know.</param>
    private static byte[] Sheet(
        string rows, string date1904 = "0", string format = "0", string sheets = "", string workbook = "xl/workbook.xml", string target = "worksheets/sheet1.xml", string before = "", string after = "")
    {
        const string Main = "http://schemas.openxmlformats.org/spreadsheetml/2006/main", Relations = "http://schemas.openxmlformats.org/officeDocument/2006/relationships", Package = "http://schemas.openxmlformats.org/package/2006/relationships";
        var (folder, slash) = (workbook[..^"workbook.xml".Length], workbook.Contains('\\', StringComparison.Ordinal) ? '\\' : '/');
        var (id, code) = int.TryParse(format, out var known) ? (known, "") : (164, $"""<numFmts><numFmt numFmtId="164" formatCode="{SecurityElement.Escape(format)}"/></numFmts>""");
        return Zip(
            ($"_rels{slash}.rels", $"""<Relationships xmlns="{Package}"><Relationship Id="a" Type="{Relations}/officeDocument" Target="{workbook}"/></Relationships>"""),
            (workbook, $"""<workbook xmlns="{Main}" xmlns:r="{Relations}"><workbookPr date1904="{date1904}"/><sheets>{sheets}<sheet name="S" sheetId="1" r:id="rId1"/></sheets></workbook>"""),
            ($"{folder}_rels{slash}workbook.xml.rels", $"""<Relationships xmlns="{Package}"><Relationship Id="rId1" Type="{Relations}/worksheet" Target="{target}"/><Relationship Id="rId2" Type="{Relations}/chartsheet" Target="{target}"/><Relationship Id="rId3" Type="{Relations}/styles" Target="styles.xml"/></Relationships>"""),
            ($"{folder}styles.xml", $"""<styleSheet xmlns="{Main}">{code}<dxfs><dxf><numFmt numFmtId="14" formatCode="0.00"/></dxf></dxfs><cellXfs><xf numFmtId="0"/><xf numFmtId="14"/><xf numFmtId="49"/><xf numFmtId="{id}"/></cellXfs></styleSheet>"""),
            (target[0] == '/' ? target[1..] : folder + target, $"""<worksheet xmlns="{Main}">{before}<sheetData>{rows}</sheetData>{after}</worksheet>"""));
    }

    private static byte[] Zip(params (string Name, string Text)[] files)
    {
        using var content = new MemoryStream();
        using (var zip = new ZipArchive(content, ZipArchiveMode.Create))
        {
            foreach (var (name, text) in files)
            {
                using var entry = new StreamWriter(zip.CreateEntry(name).Open());
                entry.Write(text);
            }
        }

        return content.ToArray();
    }
}
