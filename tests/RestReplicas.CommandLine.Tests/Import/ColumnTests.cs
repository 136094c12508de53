using RestReplicas.Operations.Import;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.CommandLine.Tests.Import;

/// <summary>What a cell and a line become, whatever stands around them.</summary>
public sealed class ColumnTests : FolderTest
{
    [Fact]
    public void Escaping_never_turns_two_different_strings_into_the_same_document_id()
    {
        // With the characters of which escapes consist.
        List<string> texts = [""];
        for (var length = 1; length <= 4; length++)
        {
            texts.AddRange(texts.Where(t => t.Length == length - 1).SelectMany(_ => "A/~2F", (text, next) => text + next).ToList());
        }

        var ids = ImportReader.Entries("x.csv", Encoding.UTF8.GetBytes(string.Join('\n', texts.Skip(1).Prepend("id"))), new() { Id = "id" })
            .Select(Assert.IsType<InputEntry.Document>).Where(document => document.Id != document.GivenId).Select(document => document.Id);
        Assert.Equal(texts.Count(text => text.Contains('/', StringComparison.Ordinal)), ids.Distinct().Count());
    }

    /// <summary>They tell which documents were imported before.</summary>
    [Theory]
    [InlineData("A/7", "A~2F7")]
    [InlineData("é 😀", "~C3~A9~20~F0~9F~98~80")]
    [InlineData("a~b%", "a~7Eb~25")]
    [InlineData("..", "~2E.")]
    [InlineData(".a_.-(!*')", "~2Ea_.-~28~21~2A~27~29")]
    public void Import_escapes_sample_id_values_to_the_expected_document_ids(string text, string id) =>
        Assert.Equal(id, Assert.IsType<InputEntry.Document>(Assert.Single(ImportReader.Entries("x.ndjson",
            Encoding.UTF8.GetBytes($$"""{"id":"{{text}}"}"""), new() { Id = "id" }))).Id);

    [Fact]
    public void Import_skips_empty_CSV_rows_but_keeps_the_empty_documents_of_an_export()
    {
        Assert.Equal(["""{"n":1}"""], ImportReader.Documents("x.csv", "id,n\n,1\n,\n"));
        Assert.Equal(["""{"n":1}""", "{}"], ImportReader.Documents("x.csv", "_id,n\na,1\nb,\n"));
    }

    [Fact]
    public void An_unnamed_empty_CSV_column_stays_omitted_if_values_are_appended_to_the_file_during_the_import()
    {
        var path = Path.Combine(Folder, "x.csv");
        File.WriteAllText(path, "a,,b\n1,,x\n");
        using var file = new InputFile(path);
        var records = RecordSources.Recognise(file, new());
        File.AppendAllText(path, "2,y,z\n");
        Assert.Equal("""{"a":2,"b":"z"}""", Encoding.UTF8.GetString(Assert.IsType<InputEntry.Document>(records.Read().Last()).Body.Span));
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    public void Encodings_are_detected_by_their_byte_order_mark(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        Assert.Equal(
            ["""{"a":1,"b":"é😀"}"""], ImportReader.Documents("x.csv", [.. encoding.GetPreamble(), .. encoding.GetBytes("a,b\n1,é😀\n")]));
    }

    [Fact]
    public void A_CSV_row_with_only_one_cell_is_imported_only_with_AllowShortLines()
    {
        const string Text = "a,b\n1,x\n2\n";
        Assert.IsType<InputEntry.Broken>(ImportReader.Entries("x.csv", Encoding.UTF8.GetBytes(Text))[1]);
        Assert.Equal(["""{"a":1,"b":"x"}""", """{"a":2}"""], ImportReader.Documents("x.csv", Text, new() { AllowShortLines = true }));
    }

    [Fact]
    public void A_last_CSV_row_whose_id_equals_the_sum_of_the_ids_above_is_not_mistaken_for_a_totals_row() =>
        Assert.Equal(
            ["""{"id":1,"a":"x"}""", """{"id":2,"a":"y"}""", """{"id":3}"""], ImportReader.Documents("x.csv", "id,a\n1,x\n2,y\n3,\n"));

    [Fact]
    public void Times_keep_any_offset()
    {
        var times = Enumerable.Range(-14 * 4, (14 * 8) + 1).Select(quarters => new DateTimeOffset(2024, 3, 1, 0, 30, 0, TimeSpan.FromMinutes(15 * quarters))).ToList();
        Assert.Equal(
            times.Select(t => JsonSerializer.Serialize(new { t }).Replace("+00:00", "Z", StringComparison.Ordinal)),
            ImportReader.Documents(
                "x.csv", "t\n" + string.Concat(times.Select(t => t.ToString("yyyy-MM-dd HH:mm zzz\n", CultureInfo.InvariantCulture)))));
    }

    [Theory]
    [InlineData("5 %|6 %", "5", "6")]
    [InlineData("5 %|6", "\"5 %\"", "\"6\"")]
    [InlineData("5 %|6 €", "\"5 %\"", "\"6 €\"")]
    public void A_unit_is_stripped_from_numbers_only_if_all_cells_have_the_same_unit(string cells, params string[] values) => Assert.Equal(
        values.Select(value => $$"""{"n":{{value}}}"""),
        ImportReader.Documents("x.csv", "n\n" + cells.Replace('|', '\n')));

    [Theory]
    [InlineData("4,5|12,90|30", "4.5", "12.9", "30")]
    [InlineData("4.5|-12.90|30", "4.5", "-12.9", "30")]
    [InlineData("1.9|1.10|2", "\"1.9\"", "\"1.10\"", "\"2\"")]
    public void A_comma_or_a_minus_sign_shows_that_numbers_are_no_versions(string cells, params string[] values) => Assert.Equal(
        values.Select(value => $$"""{"n":{{value}},"s":"x"}"""),
        ImportReader.Documents("x.csv", "n;s\n" + string.Concat(cells.Split('|').Select(cell => $"{cell};x\n"))));
}
