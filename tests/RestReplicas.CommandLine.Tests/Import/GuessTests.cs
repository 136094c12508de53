using RestReplicas.Operations.Import.Cells;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.CommandLine.Tests.Import;

/// <summary>A value is converted only if nothing is lost. Otherwise it stays text, or import asks.</summary>
public sealed class GuessTests
{
    private const string ObjectId = "64b1f0a2c3d4e5f601234567";

    [Theory]
    [InlineData("RM-101")]
    [InlineData("AUD-1041")]
    [InlineData("CAD101")]
    [InlineData("RM1.01")]
    [InlineData("101-RM")]
    [InlineData("'90s music")]
    [InlineData("  two  ")]
    [InlineData(" ")]
    [InlineData("2024-01-31T23:30:00-05:00")]
    public void A_quoted_text_is_stored_as_the_file_has_it(string text)
    {
        var table = $"n,x\n1,\"{text}\"\n";

        Assert.Equal([$$"""{"n":1,"x":"{{text}}"}"""], ImportReader.Documents("x.csv", table));
        Assert.True(ImportReader.MayHaveHadOtherIds("x.csv", Encoding.UTF8.GetBytes(table)));
    }

    [Theory]
    [InlineData("n,x\n1,\"12,50\"\n", "12.5")]
    [InlineData("n;x\n1;2,4\n", "2.4")]
    [InlineData("n,x\n1,\"2,4 €\"\n", "2.4")]
    [InlineData("n,x\n1,EUR 12.50\n", "12.5")]
    [InlineData("n,x\n1,\" 12 \"\n", "12")]
    [InlineData("n,x\n1,  two  \n", "\"two\"")]
    [InlineData("Prices 2024\nn,x\n1,two\n", "\"two\"")]
    public void An_ordinary_file_needs_no_question(string table, string value)
    {
        Assert.Equal([$$"""{"n":1,"x":{{value}}}"""], ImportReader.Documents("x.csv", table));
        Assert.False(ImportReader.MayHaveHadOtherIds("x.csv", Encoding.UTF8.GetBytes(table)));
    }

    [Theory]
    [InlineData("n,x\n1,RM 101\n", "RM 101", "101")]
    [InlineData("n,x\n1.5,\"2,4\"\n", "2,4", "2.4")]
    [InlineData("n;x\n1.5;2,45\n", "2,45", "2.45")]
    [InlineData("n,x\n1,\"2,4\"\n", "2,4", "2.4")]
    public void A_cell_with_two_likely_meanings_gets_a_question_whose_answers_work(string table, string text, string number)
    {
        Assert.Matches("(?s)--type x=number.*--type x=text", ImportReader.ErrorMessage("x.csv", table));
        Assert.EndsWith($"\"x\":{number}}}", ImportReader.Documents("x.csv", table, As(ColumnKind.Number))[0], StringComparison.Ordinal);
        Assert.EndsWith($"\"x\":\"{text}\"}}", ImportReader.Documents("x.csv", table, As(ColumnKind.Text))[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("name,city\nr1,Ann,Oslo\nr2,Bo,Bergen\n", "column1,name,city")]
    [InlineData("name,age\nr1,Ann,NA\nr2,Bo,30\nr3,Cy,31\n", "column1,name,age")]
    [InlineData("name,age\nr1,Ann,29\nr2,Bo,30\n", "column1,name,age")]
    [InlineData("score\nann,NA\nbob,4\ncy,5\n", "column1,score")]
    [InlineData("name\nr1\tAnn\nr2\tBo\nr3\tCy\n", "column1,name")]
    [InlineData("\"total sales\"\nnorth,low\nsouth,high\n", "column1,total sales")]
    [InlineData("name,city,\nAnn,Oslo,x\nBo,Bergen,y\n", "name,city,column3")]
    public void A_header_that_lacks_a_name_gets_a_question_whose_answer_keeps_all_records(string table, string names)
    {
        Assert.Matches($"--header 1 --columns '?{names}", ImportReader.ErrorMessage("x.csv", table));
        Assert.Equal(table.Count('\n') - 1, ImportReader.Documents("x.csv", table, new() { Header = 1, Columns = names.Split(',') }).Count);
    }

    [Theory]
    [InlineData("name\nAnn\nSmith, John\nDoe, Jane\nLee, Kim\n")]
    [InlineData("Full name\nSmith, John\nDoe, Jane\n")]
    [InlineData("Full name\nSmith,John\nDoe,Jane\nAnn\nLee,Kim\n")]
    [InlineData("address\nMain St, Oslo, Norway\nHigh St, Bath, England\n")]
    [InlineData("address\nRome, Italy\nMain St, 12\nHigh St, 14\n")]
    [InlineData("Full name\nAnn Lee\nDoe,Jane\nRoe,Rick\nPoe,Ed\n")]
    public void A_list_of_texts_with_commas_gets_a_question_whose_answer_keeps_all_records(string list)
    {
        Assert.Contains("--header 1 --separator tab", ImportReader.ErrorMessage("x.csv", list), StringComparison.Ordinal);
        Assert.Equal(list.Count('\n') - 1, ImportReader.Documents("x.csv", list, new() { Header = 1, Separator = '\t' }).Count);
    }

    [Theory]
    [InlineData("Our customers\n")]
    [InlineData("Customers,\n")]
    [InlineData("Customers\n\n")]
    [InlineData("#customers\n")]
    public void A_title_is_skipped(string title) => Assert.Equal(
        ["""{"name":"Ann","city":"Oslo"}""", """{"name":"Bo","city":"Moss"}"""],
        ImportReader.Documents("x.csv", title + "name,city\nAnn,Oslo\nBo,Moss\n"));

    [Theory]
    [InlineData("x.json", $$"""{"_id":{"$oid":"{{ObjectId}}"},"name":"Ann"}""", ObjectId)]
    [InlineData("x.json", """[{"_id":7}]""", "7")]
    [InlineData("x.ndjson", """{"_id":{"day":1}}""", null)]
    [InlineData("x.csv", $"_id,name\nObjectId({ObjectId}),Ann\n", ObjectId)]
    public void A_record_of_MongoDB_keeps_its_id(string name, string content, string? id) =>
        Assert.Equal(id, Assert.Single(ImportReader.Records(name, content)).Id);

    [Theory]
    [InlineData("""{"$date":"today"}""")]
    [InlineData("""{"$date":"2024-02-30T00:00:00Z"}""")]
    [InlineData("""{"$oid":"7"}""")]
    [InlineData("""{"$uuid":"mine"}""")]
    [InlineData("""{"$numberLong":"007"}""")]
    [InlineData("""{"$numberInt":"1.5"}""")]
    [InlineData("""{"$numberDouble":"much"}""")]
    public void An_object_that_is_no_valid_extended_JSON_stays(string value)
    {
        var record = $$"""{"x":{{value}}}""";

        Assert.Equal([record], ImportReader.Documents("x.ndjson", record));
        Assert.True(ImportReader.MayHaveHadOtherIds("x.ndjson", Encoding.UTF8.GetBytes(record)));
    }

    [Fact]
    public void Options_win_in_a_table_that_begins_with_the_id_column()
    {
        const string Table = "_id,sku,x\nk1,A,10115\nk2,B,01067\nk3,C,\"\"\"007\"\"\"\n";

        var records = ImportReader.Records("x.csv", Table, As(ColumnKind.Text) with { Id = "sku" });

        Assert.Equal(["A", "B", "C"], records.Select(record => record.Id));
        Assert.Equal(
            ["""{"_id":"k1","sku":"A","x":"10115"}""", """{"_id":"k2","sku":"B","x":"01067"}""", """{"_id":"k3","sku":"C","x":"007"}"""],
            records.Select(record => Encoding.UTF8.GetString(record.Body.Span)));
    }

    /// <summary>Export writes quotes around the tab, and LibreOffice saves it without them.</summary>
    [Theory]
    [InlineData("_id,x\r\na,\"\t1766424425123\"\r\nb,\"\t-0.12345678901234567\"\r\n")]
    [InlineData("_id,x\na,\t1766424425123\nb,\t-0.12345678901234567\n")]
    [InlineData("_id;x\na;\t1766424425123\nb;\t-0.12345678901234567\n")]
    public void A_long_number_of_an_export_returns_from_a_spreadsheet(string table) =>
        Assert.Equal(["""{"x":1766424425123}""", """{"x":-0.12345678901234567}"""], ImportReader.Documents("x.csv", table));

    [Theory]
    [InlineData("_id,x\na,null\nb,1.76642E+12\n")]
    [InlineData("_id;x\na;null\nb;1,76642E+12\n")]
    public void A_shortened_number_in_an_export_gets_a_question(string table)
    {
        Assert.Matches(@"(?s)shortened.*76642E\+12' \(line 3\).*--type x=number", ImportReader.ErrorMessage("x.csv", table));
        Assert.Equal(["""{"x":null}""", """{"x":1766420000000}"""], ImportReader.Documents("x.csv", table, As(ColumnKind.Number)));
    }

    [Fact]
    public void Accepting_shortened_numbers_leaves_the_other_values_of_an_export() => Assert.Equal(
        ["""{"x":1766420000000}""", """{"x":"007"}""", """{"x":[1]}"""],
        ImportReader.Documents("x.csv", "_id,x\na,1.76642E+12\nb,\"\"\"007\"\"\"\nc,[1]\n", As(ColumnKind.Number)));

    [Theory]
    [InlineData("_id,x\n1.76642E+12,1\n", "shortened")]
    [InlineData("_id,x\na,12.5\nb,\"2,4\"\n", "--decimal comma")]
    public void A_table_with_the_id_column_gets_the_same_questions(string table, string question) =>
        Assert.Contains(question, ImportReader.ErrorMessage("x.csv", table), StringComparison.Ordinal);

    [Fact]
    public void The_column_of_expiries_is_a_field_only_with_a_stated_type()
    {
        const string Table = "n,_expiresAt\n1,2030-01-01T00:00:00Z\n";
        var asField = new InputOptions { Types = new Dictionary<string, ColumnKind> { ["_expiresAt"] = ColumnKind.Text } };

        Assert.Equal(2030, ImportReader.Records("x.csv", Table)[0].ExpiresAt?.Year);
        Assert.Equal(["""{"n":1}"""], ImportReader.Documents("x.csv", Table));
        Assert.Equal(["""{"n":1,"_expiresAt":"2030-01-01T00:00:00Z"}"""], ImportReader.Documents("x.csv", Table, asField));
    }

    [Fact]
    public void A_number_of_days_with_milliseconds_had_another_id() =>
        Assert.True(ImportReader.MayHaveHadOtherIds("x.csv", [.. "n,x\n1,45322.123456\n"u8], As(ColumnKind.Date)));

    [Theory]
    [InlineData("x.csv", "_id,_expiresAt\na,2030-01-31 18:00\n")]
    [InlineData("x.ndjson", """{"id":"a","document":{},"expiresAt":"soon"}""")]
    public void An_expiry_that_is_no_point_in_time_breaks_its_line(string name, string content)
    {
        var entry = Assert.Single(ImportReader.Entries(name, Encoding.UTF8.GetBytes(content)));

        Assert.Contains("not a time with an offset", Assert.IsType<InputEntry.Broken>(entry).Reason, StringComparison.Ordinal);
    }

    private static InputOptions As(ColumnKind kind) => new() { Types = new Dictionary<string, ColumnKind> { ["x"] = kind } };
}
