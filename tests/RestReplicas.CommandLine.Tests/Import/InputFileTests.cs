namespace RestReplicas.CommandLine.Tests.Import;

/// <summary>Files that are no plain UTF-8.</summary>
public sealed class InputFileTests
{
    [Theory]
    [InlineData("lines.ndjson.gz", """{"a":1}""")]
    [InlineData("table.csv.gz", "a\n1\n")]
    [InlineData("no-ending", """[{"a":1}]""")]
    public void A_gzip_file_is_decompressed_and_read_in_its_inner_format(string name, string content) =>
        Assert.Equal(["""{"a":1}"""], ImportReader.Documents(name, ImportReader.Gzip(content)));

    [Theory]
    [InlineData("D0CF11E0A1B11AE1", "old Excel")]
    [InlineData("255044462D312E34", "any other file as CSV")]
    [InlineData("89504E470D0A1A0A0000000D01FF", "any other file as CSV")]
    public void A_file_that_is_no_text_is_refused(string start, string expected)
    {
        byte[] content = [.. Convert.FromHexString(start), .. Enumerable.Range(0, 500).Select(i => (byte)(i * 7))];
        Assert.Contains(expected, ImportReader.ErrorMessage("some.csv", content), StringComparison.Ordinal);
    }

    [Fact]
    public void A_password_protected_workbook_is_refused_with_a_message_about_the_password()
    {
        byte[] content = [0xd0, 0xcf, 0x11, 0xe0, .. new byte[100_000], .. Encoding.Unicode.GetBytes("EncryptedPackage"), .. new byte[64]];
        Assert.Contains("password", ImportReader.ErrorMessage("some.xlsx", content), StringComparison.Ordinal);
    }

    [Fact]
    public void A_CSV_file_without_separators_is_read_as_one_column_with_a_hint_about_the_separator_option()
    {
        Assert.Matches("one column.*--separator", ImportReader.Description("some.txt", "name   n\nlamp   3\n"));
        Assert.Contains("'|'", ImportReader.Description("some.txt", "name|n\nlamp|3\n"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("windows-1252", "Peña", "\r\n")]
    [InlineData("windows-1251", "Анна", "\n")]
    [InlineData("macintosh", "Peña", "\r")]
    [InlineData("shift_jis", "山田太郎", "\n")]
    public void A_code_page_is_never_guessed_and_the_message_names_the_line_and_the_option(string encoding, string name, string lineEnd)
    {
        var lines = Enumerable.Repeat("Ann;1", 20_000).Prepend("name;n").Append($"{name};2");
        var content = CodePagesEncodingProvider.Instance.GetEncoding(encoding)!.GetBytes(string.Join(lineEnd, lines));

        Assert.Matches("line 20002 .*not utf-8.*--encoding(.|\n)*Nothing was written", ImportReader.ErrorMessage("some.csv", content));
        Assert.Equal($$"""{"name":"{{name}}","n":2}""", ImportReader.Documents("some.csv", content, new() { Encoding = encoding })[^1]);
    }

    [Theory]
    [InlineData("EFBBBF610A620AFF", "line 3 .*not utf-8")]
    [InlineData("FFFE61000A0000D86200", "line 2 .*not utf-16")]
    [InlineData("61000A006200", "line 1 has a NUL.*--encoding.* utf-16be")]
    public void Invalid_bytes_after_a_byte_order_mark_and_UTF_16_without_one_are_refused(string hex, string message) =>
        Assert.Matches(message, ImportReader.ErrorMessage("some.csv", Convert.FromHexString(hex)));

    [Fact]
    public void A_byte_order_mark_wins_over_the_option() =>
        Assert.Equal(["""{"a":"é"}"""], ImportReader.Documents("some.csv", "\ufeffa\né\n", new() { Encoding = "windows-1252" }));
}
