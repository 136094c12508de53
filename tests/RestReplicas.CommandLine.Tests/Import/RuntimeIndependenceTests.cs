using RestReplicas.Operations.Import;
using RestReplicas.Operations.Import.Cells;

namespace RestReplicas.CommandLine.Tests.Import;

/// <summary>Import derives ids from values, so every runtime must give the values that .NET 10 gives.</summary>
public sealed class RuntimeIndependenceTests
{
    [Theory]
    [InlineData("1.25E-02", "0.0125")]
    [InlineData("4.35E+00", "4.35")]
    [InlineData("1.2345678901234567E+20", "123456789012346000000")]
    [InlineData("1.5E-12", "1.5E-12")]
    public void A_number_with_an_exponent_is_stored_with_15_digits(string cell, string stored) =>
        Assert.Equal([$$"""{"a":"x","n":{{stored}}}"""], ImportReader.Documents("x.csv", $"a,n\nx,{cell}\n"));

    [Fact]
    public void Rounding_gives_the_digits_of_the_cast_in_NET_10()
    {
        var numbers = CreateNumbers().Where(SpreadsheetNumber.IsInRange).ToList();
        var rounded = numbers.ConvertAll(number => Print(SpreadsheetNumber.Round(number)));

        Assert.Equal("7e22bd13a22f6ada", Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(string.Join(' ', rounded))))[..16]);
        Assert.Contains(numbers, number => SpreadsheetNumber.Round(number) != RoundOnce(number));
    }

    /// <summary>The JSON writer escapes characters that its runtime's Unicode tables lack, and ids are hashes of what it writes.</summary>
    [Fact]
    public void The_id_of_a_record_with_all_characters_is_that_of_NET_10()
    {
        var characters = Enumerable.Range(0, 0x20000).Where(Rune.IsValid).Select(char.ConvertFromUtf32);
        var record = JsonSerializer.SerializeToUtf8Bytes(new { text = string.Concat(characters) });

        Assert.Equal("8f161bfacf2b77bf8746a651", new ContentIds().Next(record));
    }

    [Fact]
    public void The_unused_bits_of_a_UUID_in_Base64_are_ignored() => Assert.Equal(
        ["""{"u":"00112233-4455-6677-8899-aabbccddeeff"}"""],
        ImportReader.Documents("x.ndjson", """{"u":{"$binary":{"base64":"ABEiM0RVZneImaq7zN3u/x==","subType":"04"}}}"""));

    private static string Print(decimal number) => number.ToString(CultureInfo.InvariantCulture);

    private static decimal RoundOnce(double number) =>
        decimal.Parse(number.ToString("G15", CultureInfo.InvariantCulture), NumberStyles.Float, CultureInfo.InvariantCulture);

    /// <summary>Returns seeded numbers of up to 17 digits, ties, and the neighbours of the powers of ten and two.</summary>
    private static IEnumerable<double> CreateNumbers()
    {
        var random = new Random(1);
        for (var exponent = -9; exponent <= 28; exponent++)
        {
            for (var i = 0; i < 2000; i++)
            {
                var decimals = random.GetString("0123456789", 16);
                var ending = (i % 4) switch { 0 => decimals[..random.Next(1, 16)], 1 => $"{decimals[..14]}5", _ => decimals };
                yield return Parse($"{random.Next(1, 10)}.{ending}e{exponent}");
            }
        }

        var powers = Enumerable.Range(-30, 125).SelectMany(power => new[] { Parse($"1e{power}"), Math.ScaleB(1, power) });
        foreach (var power in powers)
        {
            yield return Math.BitDecrement(power);
            yield return power;
            yield return Math.BitIncrement(power);
        }

        static double Parse(string text) => double.Parse(text, CultureInfo.InvariantCulture);
    }
}
