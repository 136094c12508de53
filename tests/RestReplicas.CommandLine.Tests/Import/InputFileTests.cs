using RestReplicas.Operations.Common;

namespace RestReplicas.CommandLine.Tests.Import;

/// <summary>Files that are no plain UTF-8.</summary>
public sealed class InputFileTests
{
    private const string West = "name;city\nMüller;Köln\nPeña;León\nGonçalves;São Paulo\n";

    [Theory]
    [InlineData("lines.ndjson.gz", """{"a":1}""")]
    [InlineData("table.csv.gz", "a\n1\n")]
    [InlineData("no-ending", """[{"a":1}]""")]
    public void A_gzip_file_is_decompressed_and_read_in_its_inner_format(string name, string content) =>
        Assert.Equal(["""{"a":1}"""], ImportReader.Documents(name, ImportReader.Gzip(content)));

    [Theory]
    [InlineData("D0CF11E0A1B11AE1", "old Excel")]
    [InlineData("53514C69746520666F726D6174203300", "'recover'")]
    [InlineData("255044462D312E34", "PDF")]
    [InlineData("28B52FFD0458", "zstd")]
    [InlineData("3C3F786D6C2076657273696F6E", "XML")]
    [InlineData("89504E470D0A1A0A0000000D01FF", "no text")]
    public void An_unsupported_file_type_is_refused_with_a_specific_message(string start, string expected)
    {
        byte[] content = [.. Convert.FromHexString(start), .. Enumerable.Range(0, 500).Select(i => (byte)(i * 7))];
        Assert.Contains(
            expected,
            Assert.Throws<UserErrorException>(() => ImportReader.Documents("some.csv", content)).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_password_protected_workbook_is_refused_with_a_message_about_the_password()
    {
        byte[] content = [0xd0, 0xcf, 0x11, 0xe0, .. new byte[100_000], .. Encoding.Unicode.GetBytes("EncryptedPackage"), .. new byte[64]];
        Assert.Contains("password", ImportReader.ErrorMessage("some.xlsx", content), StringComparison.Ordinal);
    }

    /// <summary>Programs call them CSV or Excel files.</summary>
    [Theory]
    [InlineData("<?xml version=\"1.0\"?>\n<a>1</a>\n")]
    [InlineData("<!doctype html>\n<p>a, b</p>\n")]
    [InlineData("\n<TABLE>\n<tr><td>a</td></tr>\n</TABLE>\n")]
    public void HTML_and_XML_files_are_refused_as_tables_in_any_encoding(string text)
    {
        foreach (var encoding in (Encoding[])[new UTF8Encoding(false), Encoding.UTF8, Encoding.Unicode])
        {
            Assert.Contains(
                "as CSV",
                ImportReader.ErrorMessage("some.csv", [.. encoding.Preamble, .. encoding.GetBytes(text)]),
                StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_CSV_file_without_separators_is_read_as_one_column_with_a_hint_about_the_separator_option()
    {
        Assert.Matches("one column.*--separator", ImportReader.Description("some.txt", "name   n\nlamp   3\n"));
        Assert.Contains("'|'", ImportReader.Description("some.txt", "name|n\nlamp|3\n"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("windows-1252", "Müller")]
    [InlineData("windows-1250", "Müller, Öhm, Weiß")]
    [InlineData("windows-1252", "20 °C, 5 €, „Zoë“")]
    public void A_file_needs_no_encoding_option_if_all_likely_code_pages_decode_it_the_same_way(string encoding, string text) =>
        Assert.Equal(
            [$$"""{"a":"{{text}}","b":1}"""],
            ImportReader.Documents("some.csv", CodePagesEncodingProvider.Instance.GetEncoding(encoding)!.GetBytes($"a;b\n{text};1\n")));

    [Theory]
    [InlineData("windows-1252", West, "Peña")]
    [InlineData("windows-1250", "Anna Müller\tKöln\nŁukasz Nowak\tŁódź\n", "Łukasz")]
    [InlineData("windows-1251", "имя;город\nАнна;Москва\nЛев;Тверь\n", "имя")]
    [InlineData("koi8-r", "имя;город\nАнна;Москва\nЛев;Тверь\n", "имя")]
    [InlineData("ibm850", West, "Peña")]
    [InlineData("macintosh", West, "Peña")]
    [InlineData("shift_jis", "名前;市\n山田太郎;東京\nタナカ;大阪\n", "名前")]
    public void The_code_page_of_a_file_is_either_detected_or_is_the_first_suggestion_in_the_error(
        string encoding, string text, string expected)
    {
        var content = CodePagesEncodingProvider.Instance.GetEncoding(encoding)!.GetBytes(text);
        try
        {
            Assert.Contains(
                expected, string.Concat(ImportReader.Documents("some.csv", content, new() { Header = 1 })), StringComparison.Ordinal);
        }
        catch (UserErrorException question)
        {
            var proposals = question.Message.Split('\n').Where(l => l.StartsWith("  --encoding", StringComparison.Ordinal)).ToList();
            Assert.Contains(expected, proposals[0], StringComparison.Ordinal);
            Assert.Equal(proposals.Count, proposals.Select(p => p[30..]).Distinct().Count());
        }
    }
}
