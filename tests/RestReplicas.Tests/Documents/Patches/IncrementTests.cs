namespace RestReplicas.Tests.Documents.Patches;

public class IncrementTests
{
    [Theory]
    [InlineData("0.1", "0.2", "0.3")]
    [InlineData("19.90", "0.1", "20.00")]
    [InlineData("1", "-1", "0")]
    [InlineData("-0", "-0.0", "0.0")]
    [InlineData("0.25", "-1", "-0.75")]
    [InlineData("9007199254740992", "1", "9007199254740993")]
    [InlineData("99999999999999999999999999999999", "1", "100000000000000000000000000000000")]
    [InlineData("1e3", "1.5E+1", "1015")]
    [InlineData("1", "25e-003", "1.025")]
    public void An_increment_uses_exact_decimal_arithmetic(string number, string amount, string sum) =>
        Assert.Equal($$"""{"a":1.0,"n":{{sum}}}""", Increment($$"""{"a":1.0,"n":{{number}}}""", "/n", amount).Result);

    [Theory]
    [InlineData("{}", "/n", """{"n":2}""")]
    [InlineData("""{"a":{}}""", "/a/0", """{"a":{"0":2}}""")]
    [InlineData("""{"a":[1,1]}""", "/a/0", """{"a":[3,1]}""")]
    public void An_increment_treats_a_missing_field_as_zero_and_updates_an_array_element_in_place(
        string document, string path, string result) =>
        Assert.Equal(result, Increment(document, path, "2").Result);

    [Theory]
    [InlineData("""{"n":"5"}""", "/n", PatchErrorKind.NotANumber)]
    [InlineData("""{"n":null}""", "/n", PatchErrorKind.NotANumber)]
    [InlineData("""{"n":[1]}""", "/n", PatchErrorKind.NotANumber)]
    [InlineData("{}", "", PatchErrorKind.NotANumber)]
    [InlineData("{}", "/a/n", PatchErrorKind.NoSuchMember)]
    [InlineData("""{"a":1}""", "/a/n", PatchErrorKind.NotAContainer)]
    [InlineData("""{"a":[1]}""", "/a/1", PatchErrorKind.OutOfBounds)]
    [InlineData("""{"a":[1]}""", "/a/-", PatchErrorKind.OutOfBounds)]
    [InlineData("""{"n":1e10000000}""", "/n", PatchErrorKind.NumberTooLong)]
    [InlineData("""{"n":1e-401}""", "/n", PatchErrorKind.NumberTooLong)]
    [InlineData("""{"n":9e399}""", "/n", PatchErrorKind.NumberTooLong)]
    public void An_increment_of_a_non_number_an_unreachable_path_or_a_too_long_number_fails_with_the_error_kind_and_path(
        string document, string path, PatchErrorKind kind) =>
        Assert.Equal(new PatchError(kind, 0, path), Increment(document, path, "1e399").Fault);

    [Fact]
    public void An_increment_result_with_the_maximum_number_of_digits_can_be_incremented_again()
    {
        var longest = Increment("""{"n":-9e399}""", "/n", "-1e-400").Result!;
        Assert.Equal($$"""{"n":-9{{new string('0', 399)}}.{{new string('0', 400)}}}""", Increment(longest, "/n", "1e-400").Result);
    }

    [Theory]
    [InlineData("")]
    [InlineData(""","value":"1" """)]
    [InlineData(""","value":null""")]
    [InlineData(""","value":1e400""")]
    [InlineData(""","value":1e2147483647""")]
    [InlineData(""","value":0.1e-2147483648""")]
    [InlineData(""","value":1e99999999999999999999""")]
    public void An_increment_is_refused_if_its_amount_is_missing_or_non_numeric_or_too_long(string value) =>
        Assert.Equal("/0/value", Patched.SyntaxFault($$"""[{"op":"increment","path":"/n"{{value}}}]""")?.Path);

    [Theory]
    [InlineData("2", """{"n":10}""")]
    [InlineData("2.01", null)]
    [InlineData("-8", """{"n":0}""")]
    [InlineData("-9", null)]
    public void An_increment_fails_if_the_sum_would_pass_a_limit(string amount, string? expected)
    {
        var patched = Increment("""{"n":8}""", "/n", $"""{amount},"minimum":0,"maximum":1e1""");

        Assert.Equal(expected, patched.Result);
        Assert.Equal(expected is null ? PatchErrorKind.TestFailed : null, patched.Fault?.Kind);
    }

    [Fact]
    public void A_limit_of_an_increment_must_be_a_number() =>
        Assert.Equal("/0/maximum", Patched.SyntaxFault("""[{"op":"increment","path":"/n","value":1,"maximum":"9"}]""")?.Path);

    [Theory]
    [InlineData(PatchErrorKind.NotANumber, "not a number: /n")]
    [InlineData(PatchErrorKind.NumberTooLong, "number too long: /n")]
    public void An_increment_error_is_stored_in_a_format_that_earlier_releases_read(PatchErrorKind kind, string storedTarget)
    {
        var outcome = new Outcome.PatchFailed(0, new(new(1), 2), new(kind, 3, "/n"));
        var stored = OutcomeCodec.Encode(outcome);
        Assert.Equal(OutcomeCodec.Encode(outcome with { Error = new(PatchErrorKind.TestFailed, 3, storedTarget) }).ToArray(),
            stored.ToArray());
        Assert.Equal(outcome, OutcomeCodec.Decode(stored));
    }

    private static (string? Result, PatchError? Fault) Increment(string document, string path, string amount) =>
        Patched.Apply(document, $$"""[{"op":"increment","path":"{{path}}","value":{{amount}}}]""");
}
