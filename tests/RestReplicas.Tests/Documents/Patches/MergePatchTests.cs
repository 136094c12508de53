namespace RestReplicas.Tests.Documents.Patches;

public class MergePatchTests
{
    [Theory]
    [InlineData("""{"a":"b"}""", """{"a":"c"}""", """{"a":"c"}""")]
    [InlineData("""{"a":"b"}""", """{"b":"c"}""", """{"a":"b","b":"c"}""")]
    [InlineData("""{"a":"b"}""", """{"a":null}""", """{}""")]
    [InlineData("""{"a":"b","b":"c"}""", """{"a":null}""", """{"b":"c"}""")]
    [InlineData("""{"a":["b"]}""", """{"a":"c"}""", """{"a":"c"}""")]
    [InlineData("""{"a":"c"}""", """{"a":["b"]}""", """{"a":["b"]}""")]
    [InlineData("""{"a":{"b":"c"}}""", """{"a":{"b":"d","c":null}}""", """{"a":{"b":"d"}}""")]
    [InlineData("""{"a":[{"b":"c"}]}""", """{"a":[1]}""", """{"a":[1]}""")]
    [InlineData("""["a","b"]""", """["c","d"]""", """["c","d"]""")]
    [InlineData("""{"a":"b"}""", """["c"]""", """["c"]""")]
    [InlineData("""{"a":"foo"}""", """null""", """null""")]
    [InlineData("""{"a":"foo"}""", "\"bar\"", "\"bar\"")]
    [InlineData("""{"e":null}""", """{"a":1}""", """{"e":null,"a":1}""")]
    [InlineData("""[1,2]""", """{"a":"b","c":null}""", """{"a":"b"}""")]
    [InlineData("""{}""", """{"a":{"bb":{"ccc":null}}}""", """{"a":{"bb":{}}}""")]
    public void Every_example_in_the_appendix_of_the_merge_patch_RFC_gives_the_expected_result(
        string document, string patch, string result) =>
        Assert.Equal(result, Patched.Merge(document, patch));

    [Theory]
    [InlineData("""{"a":1}""", """{"a":[null]}""", """{"a":[null]}""")]
    [InlineData("""{"a":1}""", """{"\u0061":2}""", """{"a":2}""")]
    [InlineData("""{"a":{"b":1,"c":{"d":1e400}}}""", """{"a":{"b":null}}""", """{"a":{"c":{"d":1e400}}}""")]
    [InlineData("""{"a":1.10,"b":-0}""", """{"c":1.0}""", """{"a":1.10,"b":-0,"c":1.0}""")]
    [InlineData("""{"a":[ 1 , 2 ],"b":1.10}""", """{"b":1.20}""", """{"a":[ 1 , 2 ],"b":1.20}""")]
    [InlineData("""{"a":1}""", """{"b":null}""", """{"a":1}""")]
    [InlineData("""{"a":1,"b":2,"c":3,"d":4}""", """{"d":null,"a":null,"e":null}""", """{"b":2,"c":3}""")]
    public void A_merge_patch_keeps_nulls_in_arrays_and_leaves_unnamed_fields_unchanged(string document, string patch, string result) =>
        Assert.Equal(result, Patched.Merge(document, patch));
}
