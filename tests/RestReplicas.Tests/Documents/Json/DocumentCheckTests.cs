using RestReplicas.Documents.Json;

namespace RestReplicas.Tests.Documents.Json;

public class DocumentCheckTests
{
    private const int MaxDepth = 64;

    [Theory]
    [InlineData("{}")]
    [InlineData(" \r\n\t{ \"a\" : [ ] } \n")]
    [InlineData("""{"n":1e400,"m":1.10,"z":-0,"l":123456789012345678901234567890.0000,"e":1E-999}""")]
    [InlineData("""{"u":"\u0041\u00e9\ud83d\ude00\u0000","raw":"é😀","s":"\/"}""")]
    [InlineData("""{"a":{"k":1},"b":{"k":1},"c":[{"k":1},{"k":1}],"A":1}""")]
    [InlineData("""{"":1," ":2}""")]
    public void Any_well_formed_JSON_object_is_a_valid_document(string body)
    {
        Assert.Null(Fault(body));
    }

    [Theory]
    [InlineData(2, "k0")]
    [InlineData(2, @"\u006b1")]
    [InlineData(128, "k127")]
    [InlineData(129, "k128")]
    [InlineData(500, "k0")]
    [InlineData(500, "k499")]
    public void A_repeated_key_is_found_among_any_number_of_keys(int keys, string repeated)
    {
        var fields = string.Join(',', Enumerable.Range(0, keys).Select(i => $$"""  "k{{i}}":{"k0":1,"new":2}"""));

        Assert.Null(Fault($$"""{{{fields}},"new":1}"""));
        Assert.Contains("twice", Fault($$"""{{{fields}},"{{repeated}}":1}""")!.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", 0, "")]
    [InlineData("   ", 3, "")]
    [InlineData("[]", 0, "")]
    [InlineData("null", 0, "")]
    [InlineData("  \"text\"", 2, "")]
    [InlineData("{", 1, "")]
    [InlineData("{\"a\":1,}", 7, "/a")]
    [InlineData("{\"a\":1} x", 8, "")]
    [InlineData("{\"a\":{\"b\":[1,tru]}}", 16, "/a/b/0")]
    [InlineData("{\"a\":\n  {\"b\":\n    01}}", 19, "/a/b")]
    [InlineData("{'a':1}", 1, "")]
    [InlineData("{\"a\":1e}", 7, "/a")]
    [InlineData("{\"a\":NaN}", 5, "/a")]
    [InlineData("{\"a\":\"x\ny\"}", 7, "/a")]
    [InlineData("{/**/}", 1, "")]
    [InlineData("{\"a\":1,\"a\":2}", 7, "/a")]
    [InlineData("{\"x\":[0,{\"~k/\":1,\"\\u007ek/\":2}]}", 17, "/x/1/~0k~1")]
    [InlineData("{\"a\":[1,\"\\ud83d\"]}", 8, "/a/1")]
    [InlineData("{\"\\ude00\":1}", 1, "")]
    [InlineData("{\"é😀\":x}", 10, "/é😀")] // bytes, not characters
    public void An_invalid_document_is_refused_with_the_byte_offset_and_path_of_the_error(string body, long offset, string path)
    {
        var fault = Fault(body);

        Assert.NotNull(fault);
        Assert.Equal((offset, path), (fault.Offset, fault.Path));
        Assert.EndsWith(".", fault.Detail, StringComparison.Ordinal);
        Assert.DoesNotContain("LineNumber", fault.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(new byte[] { 0x80 })]
    [InlineData(new byte[] { 0xC0, 0xAF })] // overlong
    [InlineData(new byte[] { 0xED, 0xA0, 0x80 })] // a surrogate
    [InlineData(new byte[] { 0xF4, 0x90, 0x80, 0x80 })] // beyond Unicode
    [InlineData(new byte[] { 0xE2, 0x82 })] // cut off
    public void Invalid_UTF8_is_refused_with_its_byte_offset_and_path(byte[] bad)
    {
        byte[] body = [.. "{\"a\":[true,\""u8, .. bad, .. "\"]}"u8];

        var fault = DocumentValidator.FindFault(body, MaxDepth);

        Assert.Equal((true, 12, "/a/0"), (fault!.Detail.ContainsAll("UTF-8"), (int)fault.Offset, fault.Path));
    }

    [Fact]
    public void A_syntax_error_is_reported_before_a_later_invalid_UTF8_byte()
    {
        Assert.Equal(5, DocumentValidator.FindFault([.. "{\"a\":x,\""u8, 0xFF], MaxDepth)!.Offset);
    }

    [Fact]
    public void A_byte_order_mark_is_refused()
    {
        Assert.Contains("byte order mark", DocumentValidator.FindFault([0xEF, 0xBB, 0xBF, .. "{}"u8], MaxDepth)!.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(64, true)]
    [InlineData(65, false)]
    [InlineData(100_000, false)]
    public void The_nesting_depth_limit_counts_the_root_object_as_the_first_level(int levels, bool allowed)
    {
        var body = "{\"a\":" + new string('[', levels - 1) + new string(']', levels - 1) + "}";

        var fault = Fault(body);

        Assert.Equal(allowed, fault is null);
        if (!allowed)
        {
            Assert.Equal(5 + 63, fault!.Offset);
            Assert.Contains("64 levels", fault.Detail, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_long_path_in_a_validation_error_is_truncated()
    {
        var fault = Fault($"{{\"{new string('k', 100_000)}\":x}}");

        Assert.InRange(fault!.Path.Length, 100, 600);
    }

    [Fact, Tier(Tier.Full)]
    public void A_document_with_a_large_object_followed_by_many_small_objects_is_accepted()
    {
        var names = string.Join(',', Enumerable.Range(0, 50_000).Select(i => $"\"k{i}\":0"));
        var small = string.Join(',', Enumerable.Repeat("{\"k\":0}", 50_000));

        Assert.Null(Fault($"{{\"a\":[{{{names}}},{small}]}}"));
    }

    private static ValidationError? Fault(string body) => DocumentValidator.FindFault(Encoding.UTF8.GetBytes(body), MaxDepth);
}
