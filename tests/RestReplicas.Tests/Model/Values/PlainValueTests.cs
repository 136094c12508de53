using RestReplicas.Model.Values;

namespace RestReplicas.Tests.Model.Values;

/// <summary>Values that are read without a JSON reader.</summary>
public sealed class PlainValueTests
{
    [Theory]
    [InlineData("155", "1.55e2")]
    [InlineData("0.50", "5e-1")]
    [InlineData("\"ab\"", "\"\\u0061b\"")]
    public void A_plain_value_has_the_key_of_its_other_spellings(string plain, string other) => Assert.Equal(KeyOf(other), KeyOf(plain));

    [Theory]
    [InlineData("15e")]
    [InlineData("1u5")]
    public void A_damaged_number_counts_as_missing(string damaged) => Assert.Equal([(byte)ValueKey.Kind.Missing], KeyOf(damaged));

    private static byte[] KeyOf(string value) => ValueKey.Of(Encoding.UTF8.GetBytes($$"""{"n":{{value}}}"""), FieldPath.Of(["n"]));
}
