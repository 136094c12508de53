using RestReplicas.Operations.Import.Cells;

namespace RestReplicas.CommandLine.Tests.Import;

public sealed class CellParsingTests
{
    [Theory]
    [InlineData("0", "0")]
    [InlineData("-12.50", "-12.5")]
    [InlineData("12,5", "12.5")]
    [InlineData(".5", "0.5")]
    [InlineData("1.234,5", "1234.5")]
    [InlineData("1,234.5", "1234.5")]
    [InlineData("12,34,567.8", "1234567.8")]
    [InlineData("1.234.567", "1234567")]
    [InlineData("1'234.50", "1234.5")]
    [InlineData("1\u00a0234,5", "1234.5")]
    [InlineData("1\u202f234\u202f567", "1234567")]
    [InlineData("(12.5)", "-12.5")]
    [InlineData("12.5-", "-12.5")]
    [InlineData("\u221212.5", "-12.5")]
    [InlineData("\uff11\uff12", "12")]
    [InlineData("1.25E+01", "12.5")]
    [InlineData("1,25E-02", "0.0125")]
    [InlineData("$12.50", "12.5")]
    [InlineData("12 kg", "12")]
    [InlineData("5 %", "5")]
    [InlineData("($1,200.00)", "-1200")]
    [InlineData("-\u20ac5.5", "-5.5")]
    [InlineData("-5,5 \u20ac", "-5.5")]
    [InlineData("R$ 1.099,00", "1099")]
    [InlineData("Rs. 1,20,099.00", "120099")]
    [InlineData("Rs.120.50", "120.5")]
    [InlineData("12,50 z\u0142", "12.5")]
    [InlineData("12,- \u20ac", "12")]
    [InlineData("\u0661\u0662", "12")]
    [InlineData("1.5E7", "15000000")]
    [InlineData("1.6E-35", "1.6E-35")]
    public void Numbers_are_parsed_in_regional_and_accounting_formats(string text, string json) =>
        Assert.Equal(json, Read(text, ColumnKind.Number));

    [Theory]
    [InlineData("1.234", "1.234", "1234")]
    [InlineData("1,234", "1234", "1.234")]
    public void The_decimal_separator_setting_resolves_an_ambiguous_point_or_comma(string text, string point, string comma) =>
        Assert.Equal((point, comma), (Read(text, NumberReader.Point), Read(text, NumberReader.Comma)));

    [Fact]
    public void The_two_readers_of_a_kind_agree_about_cells_that_are_not_ambiguous()
    {
        string[] parts = ["", "1", "02", "31", "234", "2024", ".", ",", "\uff0c", "/", "-", " ", "Jan", "$"];
        var cells = from a in parts from b in parts from c in parts from d in parts select $"{a}{b}{c}{d}";
        foreach (var text in cells.Concat(["1/2/2024", "01-02-24", "2024/1/2", "Jan 2 2024"]))
        {
            foreach (var readers in new[] { CellReader.Of(ColumnKind.Number), CellReader.Of(ColumnKind.Date) })
            {
                var isAmbiguous = readers[0].MayBeAmbiguous(Encoding.UTF8.GetBytes(text));
                Assert.True(isAmbiguous || Read(text, readers[0]) == Read(text, readers[1]), text);
            }
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("-")]
    [InlineData("A12")]
    [InlineData("12:30")]
    [InlineData("1.2.3")]
    [InlineData("1,23,4")]
    [InlineData("192.168.100.200")]
    [InlineData("2024-01-31")]
    [InlineData("1 2")]
    [InlineData("NaN")]
    [InlineData("1e999")]
    [InlineData("1.5e+999")]
    [InlineData("1E01")]
    [InlineData("1)")]
    [InlineData("No. 5")]
    public void Non_numeric_strings_are_not_parsed_as_numbers(string text) => Assert.Null(Read(text, ColumnKind.Number));

    [Theory]
    [InlineData("2024-01-31", "2024-01-31")]
    [InlineData("2024/1/31", "2024-01-31")]
    [InlineData("31.01.2024", "2024-01-31")]
    [InlineData("01.02.2024", "2024-02-01")]
    [InlineData("31/01/2024", "2024-01-31")]
    [InlineData("1/31/2024", "2024-01-31")]
    [InlineData("31 Jan 2024", "2024-01-31")]
    [InlineData("January 31, 2024", "2024-01-31")]
    [InlineData("2024-01-31 12:30", "2024-01-31T12:30:00")]
    [InlineData("2024-01-31T12:30:05.120", "2024-01-31T12:30:05.120")]
    [InlineData("1/31/2024 1:05 PM", "2024-01-31T13:05:00")]
    [InlineData("2024-01-31T12:30:00Z", "2024-01-31T12:30:00Z")]
    [InlineData("2024-01-31T18:00:00+05:30", "2024-01-31T18:00:00+05:30")]
    [InlineData("2024-01-31 07:30:00 -0500", "2024-01-31T07:30:00-05:00")]
    [InlineData("31.1.2024 \u0433.", "2024-01-31")]
    [InlineData("31.1.2024 \u0433. 13:05:00", "2024-01-31T13:05:00")]
    [InlineData("31/01/2024 01:05 p. m.", "2024-01-31T13:05:00")]
    [InlineData("31/01/2024 12:05 a.\u00a0m.", "2024-01-31T00:05:00")]
    [InlineData("31. Januar 2024", "2024-01-31")]
    [InlineData("31 janv. 2024", "2024-01-31")]
    [InlineData("31 de enero de 2024", "2024-01-31")]
    [InlineData("2024\u5e741\u670831\u65e5", "2024-01-31")]
    [InlineData("2024/1/31 \u4e0b\u5348 1:05", "2024-01-31T13:05:00")]
    [InlineData("2024. 01. 31.", "2024-01-31")]
    public void Dates_in_regional_formats_are_converted_to_ISO_8601(string text, string iso) =>
        Assert.Equal($"\"{iso}\"", Read(text, ColumnKind.Date));

    [Theory]
    [InlineData("2024-02-30")]
    [InlineData("31/31/2024")]
    [InlineData("12.5")]
    [InlineData("555-123-4567")]
    [InlineData("Jan")]
    [InlineData("2024-01-31 25:00")]
    [InlineData("2024-01-31 24:00")]
    [InlineData("2024-01-31 12:60")]
    [InlineData("2024-01-31 12:30:60")]
    [InlineData("2024-01-31 12:30+\u0660\u0663")]
    [InlineData("00/01/2024")]
    [InlineData("1-2-3-4")]
    [InlineData("3400-1-2")]
    [InlineData("1E05")]
    [InlineData("2024 01 31")]
    [InlineData("2024")]
    public void Invalid_dates_are_not_parsed_as_dates(string text) => Assert.Null(Read(text, ColumnKind.Date));

    private static string? Read(string text, ColumnKind kind) => CellReader.Of(kind).Select(reader => Read(text, reader)).FirstOrDefault(json => json is not null);

    private static string? Read(string text, CellReader reader)
    {
        Span<byte> json = stackalloc byte[CellReader.MaxLength];
        var reading = reader.Read(Encoding.UTF8.GetBytes(text), json);
        return reading.Length > 0 ? Encoding.ASCII.GetString(json[..reading.Length]) : null;
    }
}
