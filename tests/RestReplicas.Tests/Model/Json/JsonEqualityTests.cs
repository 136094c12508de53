using RestReplicas.Model.Json;

namespace RestReplicas.Tests.Model.Json;

public class JsonEqualityTests
{
    [Theory]
    [InlineData("1", "1.0", true)]
    [InlineData("1", "1e0", true)]
    [InlineData("1", "0.1E+1", true)]
    [InlineData("100", "1e2", true)]
    [InlineData("0.00120", "12e-4", true)]
    [InlineData("0", "-0", true)]
    [InlineData("0.000", "0e999", true)]
    [InlineData("-10.50", "-1.05e1", true)]
    [InlineData("1e400", "10e399", true)]
    [InlineData("1e-400", "0.1e-399", true)]
    [InlineData("123456789012345678901234567890.5", "1234567890123456789012345678905e-1", true)]
    [InlineData("1e007", "10000000", true)]
    [InlineData("1e-000000000000000000000000000000", "1", true)]
    [InlineData("-0e5", "0", true)]
    [InlineData("1", "-1", false)]
    [InlineData("1", "10", false)]
    [InlineData("0.1", "0.01", false)]
    [InlineData("12", "1.2", false)]
    [InlineData("12", "121", false)]
    [InlineData("9007199254740993", "9007199254740992", false)]
    [InlineData("1e400", "1e401", false)]
    [InlineData("10e2147483647", "1e-2147483648", false)]
    [InlineData("1e400", "1e-400", false)]
    [InlineData("0.1", "0.1000000000000000055511151231257827", false)]
    [InlineData("1e100000000000000000000", "1e100000000000000000001", false)]
    [InlineData("1e100000000000000000000", "1e-100000000000000000000", false)]
    [InlineData("1e100000000000000000000", "1", false)]
    public void Numbers_are_compared_by_exact_value_regardless_of_notation(string one, string other, bool equal)
    {
        Assert.Equal((equal, equal), (AreEqual(one, other), AreEqual(other, one)));
    }

    [Theory]
    [InlineData("1e100000000000000000000", "1e100000000000000000000", true)]
    [InlineData("[1e-3000000000]", "[1e-3000000000]", true)]
    [InlineData("1e3000000000", "10e2999999999", false)]
    [InlineData("0e3000000000", "0", false)]
    [InlineData("""{"a":1e3000000000,"b":[1]}""", """{"b":[ 1.0 ],"\u0061":1e3000000000}""", true)]
    public void Numbers_with_an_exponent_beyond_32_bits_are_compared_as_written(string one, string other, bool equal) =>
        Assert.Equal(equal, AreEqual(one, other));

    [Theory]
    [InlineData("\"\\u0041\\/\"", "\"A/\"", true)]
    [InlineData("\"\\ud83d\\ude00\"", "\"😀\"", true)]
    [InlineData("\"é\"", "\"e\u0301\"", false)]
    [InlineData("[1,[2.0]]", "[ 1.0 , [ 2 ] ]", true)]
    [InlineData("[1,2]", "[1]", false)]
    [InlineData("""{"a":1,"b":[]}""", """{"b":[],"\u0061":1.0}""", true)]
    [InlineData("""{"a":1}""", """{"b":1}""", false)]
    [InlineData("{}", "[]", false)]
    [InlineData("null", "false", false)]
    [InlineData("true", "true", true)]
    public void Non_numeric_values_are_compared_ignoring_escapes_whitespace_and_field_order(string one, string other, bool equal) =>
        Assert.Equal(equal, AreEqual(one, other));

    [Fact]
    public void An_object_with_a_duplicate_key_does_not_equal_an_object_with_two_different_keys() =>
        Assert.False(AreEqual("""{"a":1,"a":1}""", """{"a":1,"b":1}"""));

    private static bool AreEqual(string one, string other) => JsonEquality.AreEqual(Encoding.UTF8.GetBytes(one), Encoding.UTF8.GetBytes(other));
}
