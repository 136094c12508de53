using RestReplicas.Operations.Import.Cells;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.CommandLine.Tests.Import;

/// <summary>The same table, as different programs and people save it.</summary>
public sealed class TableTests
{
    private const string Clean = """
        sku,name,price,sold,on
        A-17,"Café ""Ö"", large",1234.5,2024-01-31,true
        007,"Lamp
        with a shade",0.75,2024-02-01,false

        """;

    internal static readonly string[] Documents =
    [
        """{"sku":"A-17","name":"Café \"Ö\", large","price":1234.5,"sold":"2024-01-31","on":true}""",
        """{"sku":"007","name":"Lamp\nwith a shade","price":0.75,"sold":"2024-02-01","on":false}""",
    ];

    public static TheoryData<string, string> Forms => new()
    {
        { "as it is", Clean },
        { "Windows line ends", Clean.ReplaceLineEndings("\r\n").Replace("Lamp\r", "Lamp", StringComparison.Ordinal) },
        { "a title, an empty row and comments above", "Stock of 2024,,,,\n\n# exported today\n" + Clean },
        { "empty rows", Clean.Replace("\n007", "\n\n,,,,\n007", StringComparison.Ordinal) + ",,,,\n\n" },
        { "an empty last column", "sku,name,price,sold,on,\nA-17,\"Café \"\"Ö\"\", large\",1234.5,2024-01-31,true,\n007,\"Lamp\nwith a shade\",0.75,2024-02-01,false,\n" },
        { "semicolons, decimal commas, and the dashes that databases draw", "sku;name;price;sold;on\n---;----;-----;----------;--\nA-17;\"Café \"\"Ö\"\", large\";1.234,5;31.01.2024;TRUE\n007;\"Lamp\nwith a shade\";0,75;01.02.2024;FALSE\n" },
        { "tabs", "sku\tname\tprice\tsold\ton\nA-17\t\"Café \"\"Ö\"\", large\"\t1234.5\t2024-01-31\ttrue\n007\t\"Lamp\nwith a shade\"\t0.75\t2024-02-01\tfalse\n" },
        { "a line for Excel", "sep=,\n" + Clean },
        { "American dates and thousands", "sku,name,price,sold,on\nA-17,\"Café \"\"Ö\"\", large\",\"1,234.50\",1/31/2024,True\n007,\"Lamp\nwith a shade\",.75,2/1/2024,False\n" },
        { "spaces after separators", "sku, name, price, sold, on\nA-17, \"Café \"\"Ö\"\", large\", 1234.5, 2024-01-31, true\n007, \"Lamp\nwith a shade\", 0.75, 2024-02-01, false\n" },
    };

    [Theory]
    [MemberData(nameof(Forms))]
    public void Every_CSV_dialect_and_encoding_yields_the_same_documents(string form, string text)
    {
        Assert.NotEmpty(form);
        Assert.Equal(Documents, ImportReader.Documents("stock.csv", text));
        Assert.Equal(Documents, ImportReader.Documents("stock.csv", [.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(text)]));
        Assert.Equal(Documents, ImportReader.Documents("stock.txt", [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(text)]));
        Assert.Equal(Documents, ImportReader.Documents("stock.csv", Encoding.BigEndianUnicode.GetBytes(text), new() { Encoding = "utf-16be" }));
        Assert.Equal(Documents, ImportReader.Documents("stock.csv", Encoding.Latin1.GetBytes(text), new() { Encoding = "windows-1252" }));
    }

    [Theory]
    [InlineData("when,n\n01/02/2024,a\n03/04/2024,b\n", "--dates day-first")]
    [InlineData("weight,n\n1.234,a\n2.345,b\n", "--decimal point")]
    [InlineData("price,n\n12.5,a\nfree,b\n3,c\n", "--missing 'free'")]
    [InlineData("price,n\n12.5,a\nfree,b\n3,c\n", "--type price=number")]
    [InlineData("when,n\n2024-01-31,a\n45323,b\n2024-02-02,c\n", "--type when=date  reads 2024-02-01")]
    [InlineData("weight,n\n12.5 kg,a\n3 kg,b\n", "--type weight=number")]
    [InlineData("price;lat\n12,5;48.137\n13,75;52.520\n", "--decimal point")]
    [InlineData("Name,,City\nAda,Berg,Oslo\nBo,Lund,Bergen\nCy,Dahl,Moss\n", "--header 1")]
    [InlineData("ean,n\n1.23457E+12,a\n1.23458E+12,b\n", "shortened")]
    [InlineData("born,n\n31.01.24,a\n", "century")]
    [InlineData("a,1.5\nb,2.5\n", "--columns a,b")]
    [InlineData("a,b,a\n1,2,3\n", "2 columns")]
    [InlineData("what,price\nlamp,3\ndesk,4\nTotal,7\n", "--skip 4")]
    [InlineData("what,price\n,EUR\nlamp,3\ndesk,4\n", "--skip 2")]
    public void A_CSV_file_that_can_be_read_in_several_ways_is_refused_with_a_hint_on_which_option_to_set(string text, string expected) =>
        Assert.Contains(expected, ImportReader.ErrorMessage("some.csv", Encoding.UTF8.GetBytes(text)), StringComparison.Ordinal);

    /// <summary>As numbers, they look like prices and counts, whatever the column is called.</summary>
    [Theory]
    [InlineData("45292|8767", "45292", "2024-01-01")]
    [InlineData("45292.5|45293", "45292.5", "2024-01-01T12:00:00")]
    [InlineData("20240131|19241231", "20240131", "2024-01-31")]
    [InlineData("20240131|20240231", "20240131", null)]
    [InlineData("45292|4529", "45292", null)]
    [InlineData("45292.00|45293.50", "45292", null)]
    [InlineData("$45292|$45293", "45292", null)]
    public void Numbers_that_look_like_dates_stay_numbers_and_the_type_option_is_suggested(string cells, string number, string? day)
    {
        var text = "opened,n\n" + string.Concat(cells.Split('|').Select(cell => cell + ",a\n"));

        Assert.Equal($$"""{"opened":{{number}},"n":"a"}""", ImportReader.Documents("some.csv", text)[0]);
        Assert.Equal(
            day is not null,
            ImportReader.Description("some.csv", text).Contains($"{day} with --type opened=date", StringComparison.Ordinal));
        Assert.True(day is null || ImportReader.Documents("some.csv", text, new() { Types = new Dictionary<string, ColumnKind> { ["opened"] = ColumnKind.Date } })[0] == $$"""{"opened":"{{day}}","n":"a"}""");
    }

    [Fact]
    public void Column_names_with_lookalike_Unicode_characters_are_kept_and_reported()
    {
        const string Text = "Gro\u0308\u00dfe,Unit\u00a0price,n\u00e4chste\n1,2,cafe\u0301\n";

        Assert.Equal(
            ["{\"Gro\u0308\u00dfe\":1,\"Unit\\u00A0price\":2,\"n\u00e4chste\":\"cafe\u0301\"}"], ImportReader.Documents("some.csv", Text));
        Assert.Equal([@"Gro\u0308ße", @"Unit\u00a0price"], ImportReader.Description("some.csv", Text).Split('\n')
            .Where(line => line.StartsWith('\'')).Select(line => line.Split('\'')[1]));
        Assert.Contains(
            @"It has: Gro\u0308ße,",
            ImportReader.ErrorMessage("some.csv", Encoding.UTF8.GetBytes(Text), new() { Id = "Gr\u00f6\u00dfe" }),
            StringComparison.Ordinal);
    }

    public static TheoryData<string, string[]> Columns => new()
    {
        // Names, not amounts: as numbers or dates, they would lose something.
        { "1E01|2E10", ["\"1E01\"", "\"2E10\""] },
        { "1.9|1.10|1.1", ["\"1.9\"", "\"1.10\"", "\"1.1\""] },
        { "3400-1-2|3400-1-12", ["\"3400-1-2\"", "\"3400-1-12\""] },
        { "007|12", ["\"007\"", "\"12\""] },
        { "+49301234|+4930", ["\"+49301234\"", "\"+4930\""] },
        { "123 456|789 012", ["\"123 456\"", "\"789 012\""] },
        { "1234567890123456|1", ["\"1234567890123456\"", "\"1\""] },
        { "$5|€5", ["\"$5\"", "\"€5\""] },

        // Amounts, in accounting and elsewhere.
        { "$2,500.00|($1,200.00)|$20.00", ["2500", "-1200", "20"] },
        { "R$ 12,50|R$ 1.099,00", ["12.5", "1099"] },
        { "Rs. 120.50|Rs. 1,20,099.00", ["120.5", "120099"] },
        { "12 %|5 %", ["12", "5"] },
        { "12.50|3|1,234.00", ["12.5", "3", "1234"] },
        { "1.0|2.25|10.0", ["1", "2.25", "10"] },
        { "1 234,50|12 000", ["1234.5", "12000"] },

        // No value.
        { "1.5|n/a|2.5", ["1.5", "", "2.5"] },
        { "NULL|3|4", ["", "3", "4"] },
        { "2024-01-31|-|#N/A", ["\"2024-01-31\"", "", ""] },
        { "TRUE|None", ["true", ""] },
        { "Ada|None", ["\"Ada\"", "\"None\""] },

        // Other countries.
        { "WAHR|FALSCH", ["true", "false"] },
        { "VRAI|FAUX", ["true", "false"] },
        { "ИСТИНА|ЛОЖЬ", ["true", "false"] },
        { "SAND|KIES", ["\"SAND\"", "\"KIES\""] },
        { "31.1.2024 г.|15.2.2024 г.", ["\"2024-01-31\"", "\"2024-02-15\""] },
        { "31/01/2024 01:05 p. m.|15/02/2024 09:30 a. m.", ["\"2024-01-31T13:05:00\"", "\"2024-02-15T09:30:00\""] },

        // How spreadsheets are told that a cell is text.
        { "'0012345|'90s music", ["\"'0012345\"", "\"'90s music\""] },
        { "=\"007\"|=\"008\"", ["\"007\"", "\"008\""] },
        { "'tis|'twas", ["\"'tis\"", "\"'twas\""] },
    };

    [Theory]
    [MemberData(nameof(Columns))]
    public void The_type_of_a_column_is_inferred_from_all_its_cells(string cells, string[] values) => Assert.Equal(
        values.Select(value => value.Length > 0 ? $$"""{"x":{{value}},"n":"y"}""" : """{"n":"y"}"""),
        ImportReader.Documents("some.tsv", "x\tn\n" + string.Concat(cells.Split('|').Select(cell => cell + "\ty\n"))));

    [Fact]
    public void A_CSV_row_of_group_headings_above_the_column_names_is_skipped() =>
        Assert.Equal(["""{"w":3,"h":4,"net":5,"gross":6}"""], ImportReader.Documents("some.csv", "size,,price,\nw,h,net,gross\n3,4,5,6\n"));

    [Fact]
    public void A_CSV_row_without_values_is_skipped() =>
        Assert.Equal(["""{"a":1,"b":true}""", """{"a":2,"b":false}"""], ImportReader.Documents("some.csv", "a,b\n-,\n1,true\n2,false\n"));

    [Fact]
    public void A_quote_that_is_escaped_with_a_backslash_breaks_its_line()
    {
        var entries = ImportReader.Entries("some.csv", [.. "a,b\nx,y\n\"<p class=\\\"x\\\">\",y\n"u8]);

        Assert.Contains("write a quote twice", Assert.IsType<InputEntry.Broken>(entries[1]).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_CSV_row_with_fewer_cells_than_the_header_is_imported_without_those_fields() =>
        Assert.Equal(["""{"a":"x","b":1,"c":"y"}""", """{"a":"z","b":2}"""], ImportReader.Documents("some.csv", "a,b,c\nx,1,y\nz,2\n"));

    [Fact]
    public void Explicit_CSV_parsing_options_override_the_automatic_detection_of_formats_and_types()
    {
        var options = new InputOptions { Dates = DateReader.MonthFirst, Decimal = NumberReader.Comma, Types = new Dictionary<string, ColumnKind> { ["C"] = ColumnKind.Text }, Missing = new HashSet<string> { "-" } };
        Assert.Equal(
            ["""{"a":"2024-01-02","b":1234,"c":"5"}"""], ImportReader.Documents("some.csv", "a,b,c,d\n01/02/2024,1.234,5,-\n", options));
    }

    /// <summary>Titles are left out as above any table, but no line that may be a record.</summary>
    [Theory]
    [InlineData("Rooms 2024,,\n\n101,Ja,x\n102,Nein,y\n")]
    [InlineData("Rooms 2024\n101,Ja,x\n102,Nein,y\n")]
    [InlineData("Rooms 2024\nno,no,name\n--,--,----\n101,Ja,x\n102,Nein,y\n", 2)]
    [InlineData("Rooms,2024,\nno,no,name\n101,Ja,x\n102,Nein,y\n", 0, 2)]
    [InlineData("101,Ja,\n102,Nein,y\n")]
    [InlineData("101,Ja,x\n102,Nein,y\n")]
    public void A_CSV_file_without_a_header_is_imported_when_column_names_and_types_are_given(
        string text, long skip = 0, int header = 0) => Assert.Equal(
        [$$"""{"no":101,"balcony":true{{(text.Contains('x', StringComparison.Ordinal) ? ",\"c\":\"x\"" : "")}}}""", """{"no":102,"balcony":false,"c":"y"}"""],
        ImportReader.Documents("some.csv", text, new() { Columns = ["no", "balcony", "c"], Types = new Dictionary<string, ColumnKind> { ["balcony"] = ColumnKind.Boolean }, Skip = skip == 0 ? null : new HashSet<long> { skip }, Header = header == 0 ? null : header }));

    [Theory]
    [InlineData("yes|N|да", "true", "false", "true")]
    [InlineData("1|0|-1", "true", "false", "true")]
    [InlineData("t|f|x", "true", "false", "true")]
    public void Yes_and_no_values_become_booleans_only_with_an_explicit_column_type(string cells, params string[] values)
    {
        var text = "id,x\n" + string.Concat(cells.Split('|').Select(cell => $"a,{cell}\n"));
        Assert.DoesNotContain("true", string.Concat(ImportReader.Documents("some.csv", text)), StringComparison.Ordinal);
        Assert.Equal(
            values.Select(value => $$"""{"id":"a","x":{{value}}}"""),
            ImportReader.Documents("some.csv", text, new() { Types = new Dictionary<string, ColumnKind> { ["x"] = ColumnKind.Boolean } }));
    }

    [Fact]
    public void A_broken_CSV_line_is_reported_and_the_other_lines_are_read()
    {
        var entries = ImportReader.Entries("some.csv", [.. "a,b\n0,w\n1,\"x\n2,\"y\"\n3,z,4\n5\n6,5\" disk\n8,é\n9,é\n"u8]);
        var broken = entries.OfType<InputEntry.Broken>().ToList();
        Assert.Equal([3L, 5, 6], broken.Select(b => b.Line));
        Assert.Equal(["1,\"x\n2,\"y\"", "3,z,4", "5"], broken.Select(b => Encoding.UTF8.GetString(b.Raw.Span)));
        Assert.Contains("lines up to 4", broken[0].Reason, StringComparison.Ordinal);
        Assert.Equal([2L, 7, 8, 9], entries.OfType<InputEntry.Document>().Select(d => d.Line));
    }

    [Fact]
    public void Ids_from_a_CSV_column_are_escaped_and_a_row_with_an_empty_id_is_reported_as_broken()
    {
        var entries = ImportReader.Entries("some.csv", "SKU,n\nA/7,1\n_x,2\n,5\n"u8.ToArray(), new() { Id = "sku" });
        Assert.Equal(["A~2F7", "~5Fx"], entries.OfType<InputEntry.Document>().Select(d => d.Id));
        Assert.Contains("SKU", Assert.Single(entries.OfType<InputEntry.Broken>()).Reason, StringComparison.Ordinal);
    }
}
