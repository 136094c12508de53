using RestReplicas.Operations.Import;

namespace RestReplicas.CommandLine.Tests.Import;

/// <summary>Import derives ids from values, so every runtime must give the values that .NET 10 gives.</summary>
public sealed class RuntimeIndependenceTests
{
    [Theory]
    [InlineData("1.25E-02", "0.0125")]
    [InlineData("4.35E+00", "4.35")]
    [InlineData("1.2345678901234567E+20", "123456789012345670000")]
    [InlineData("1.2345678901234567e-05", "0.000012345678901234567")]
    [InlineData("1e-400", "1E-400")]
    [InlineData("-0.0250e-30", "-2.5E-32")]
    [InlineData("0.00E+00", "0")]
    [InlineData("1.5E-12", "1.5E-12")]
    public void A_number_with_an_exponent_keeps_all_its_digits(string cell, string stored) =>
        Assert.Equal([$$"""{"a":"x","n":{{stored}}}"""], ImportReader.Documents("x.csv", $"a,n\nx,{cell}\n"));

    [Fact]
    public void A_number_with_an_exponent_keeps_its_value()
    {
        var random = new Random(1);
        var cells = Enumerable.Range(0, 2000)
            .Select(_ => $"{random.Next(-20, 20)}.{random.GetString("0001239", random.Next(7, 20))}1e{random.Next(-40, 40):+0;-0}")
            .ToList();

        var stored = ImportReader.Documents("x.csv", $"n\n{string.Join('\n', cells)}");

        Assert.All(cells.Zip(stored), pair => Assert.True(
            JsonElement.DeepEquals(JsonElement.Parse(pair.First), JsonElement.Parse(pair.Second).GetProperty("n")), $"{pair}"));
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
}
