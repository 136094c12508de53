namespace RestReplicas.Tests.Documents.Patches;

/// <summary>RFC 6902 and RFC 6901, operation by operation and error by error.</summary>
public class JsonPatchTests
{
    [Theory]
    [InlineData("""{"a":1}""", """[]""", """{"a":1}""")]
    [InlineData("""{"a":1}""", """[{"op":"add","path":"/b","value":2}]""", """{"a":1,"b":2}""")]
    [InlineData("""{"a":1}""", """[{"op":"add","path":"/a","value":null}]""", """{"a":null}""")]
    [InlineData("""{"a":1}""", """[{"op":"add","path":"/","value":2}]""", """{"a":1,"":2}""")]
    [InlineData("""{"a":1}""", """[{"op":"add","path":"","value":{"b":2}}]""", """{"b":2}""")]
    [InlineData("""{"a":[1,3]}""", """[{"op":"add","path":"/a/1","value":2}]""", """{"a":[1,2,3]}""")]
    [InlineData("""{"a":[1]}""", """[{"op":"add","path":"/a/1","value":2}]""", """{"a":[1,2]}""")]
    [InlineData("""{"a":[1]}""", """[{"op":"add","path":"/a/-","value":[2]}]""", """{"a":[1,[2]]}""")]
    [InlineData("""{"a":[]}""", """[{"op":"add","path":"/a/0","value":0}]""", """{"a":[0]}""")]
    [InlineData("""{"a":{"01":1,"-":2}}""", """[{"op":"replace","path":"/a/01","value":3},{"op":"remove","path":"/a/-"}]""", """{"a":{"01":3}}""")]
    [InlineData("""{"a/b":1,"m~n":2}""", """[{"op":"remove","path":"/a~1b"},{"op":"replace","path":"/m~0n","value":3}]""", """{"m~n":3}""")]
    [InlineData("""{"~1":1,"/":2}""", """[{"op":"remove","path":"/~01"}]""", """{"/":2}""")]
    [InlineData("""{"a":{"b":1},"c":2}""", """[{"op":"remove","path":"/a"}]""", """{"c":2}""")]
    [InlineData("""{"a":[1,2,3]}""", """[{"op":"remove","path":"/a/1"}]""", """{"a":[1,3]}""")]
    [InlineData("""{"a":[1,2]}""", """[{"op":"replace","path":"/a/0","value":{}}]""", """{"a":[{},2]}""")]
    [InlineData("""{"a":1}""", """[{"op":"replace","path":"","value":[1]}]""", """[1]""")]
    [InlineData("""{"a":{"x":1},"b":2}""", """[{"op":"move","from":"/a/x","path":"/c"}]""", """{"a":{},"b":2,"c":1}""")]
    [InlineData("""{"a":[1,2,3]}""", """[{"op":"move","from":"/a/0","path":"/a/2"}]""", """{"a":[2,3,1]}""")]
    [InlineData("""{"a":1,"b":2}""", """[{"op":"move","from":"/a","path":"/b"}]""", """{"b":1}""")]
    [InlineData("""{"a":1,"b":2}""", """[{"op":"move","from":"/a","path":"/a"}]""", """{"a":1,"b":2}""")]
    [InlineData("""{"a":{"b":{"c":1}}}""", """[{"op":"move","from":"/a/b","path":"/a"}]""", """{"a":{"c":1}}""")]
    [InlineData("""{"a":{"b":1}}""", """[{"op":"move","from":"/a","path":""}]""", """{"b":1}""")]
    [InlineData("""{"a":{"b":1}}""", """[{"op":"move","from":"/a","path":"/ab"}]""", """{"ab":{"b":1}}""")]
    [InlineData("""{"a":{"b":1}}""", """[{"op":"copy","from":"/a","path":"/a/c"}]""", """{"a":{"b":1,"c":{"b":1}}}""")]
    [InlineData("""{"a":{"b":1}}""", """[{"op":"copy","from":"/a","path":"/c"},{"op":"replace","path":"/c/b","value":2}]""", """{"a":{"b":1},"c":{"b":2}}""")]
    [InlineData("""{"a":1}""", """[{"op":"copy","from":"","path":"/b"}]""", """{"a":1,"b":{"a":1}}""")]
    [InlineData("""{"a":{"b":[1,"x",null]}}""", """[{"op":"test","path":"/a","value":{"b":[1.0,"\u0078",null]}}]""", """{"a":{"b":[1,"x",null]}}""")]
    [InlineData("""{"a":1}""", """[{"op":"test","path":"","value":{"a":1}}]""", """{"a":1}""")]
    [InlineData("""{"a":1}""", """[{"op":"add","path":"/b","value":2,"from":7,"who":"ignored"}]""", """{"a":1,"b":2}""")]
    [InlineData("""{"\u0061":1}""", """[{"op":"replace","path":"/a","value":2}]""", """{"\u0061":2}""")]
    [InlineData("""{"é":1}""", """[{"op":"add","path":"/\u00e9\"\\\n","value":2}]""", """{"é":1,"é\"\\\n":2}""")]
    public void JSON_Patch_operations_give_the_results_that_RFC_6902_specifies(string document, string patch, string result)
    {
        Assert.Equal((result, null), Patched.Apply(document, patch));
    }

    [Theory]
    [InlineData("""{"a":1}""", """[{"op":"add","path":"/b/c","value":1}]""", PatchErrorKind.NoSuchMember, "/b/c")]
    [InlineData("""{"a":1}""", """[{"op":"add","path":"/a/c","value":1}]""", PatchErrorKind.NotAContainer, "/a/c")]
    [InlineData("""{"a":[]}""", """[{"op":"add","path":"/a/1","value":1}]""", PatchErrorKind.OutOfBounds, "/a/1")]
    [InlineData("""{"a":[]}""", """[{"op":"add","path":"/a/-/b","value":1}]""", PatchErrorKind.OutOfBounds, "/a/-/b")]
    [InlineData("""{"a":[0,1]}""", """[{"op":"add","path":"/a/01","value":1}]""", PatchErrorKind.NotAnIndex, "/a/01")]
    [InlineData("""{"a":[0,1]}""", """[{"op":"add","path":"/a/+1","value":1}]""", PatchErrorKind.NotAnIndex, "/a/+1")]
    [InlineData("""{"a":[0,1]}""", """[{"op":"add","path":"/a/-1","value":1}]""", PatchErrorKind.NotAnIndex, "/a/-1")]
    [InlineData("""{"a":[0,1]}""", """[{"op":"add","path":"/a/1e0","value":1}]""", PatchErrorKind.NotAnIndex, "/a/1e0")]
    [InlineData("""{"a":[0,1]}""", """[{"op":"add","path":"/a/","value":1}]""", PatchErrorKind.NotAnIndex, "/a/")]
    [InlineData("""{"a":[0,1]}""", """[{"op":"add","path":"/a/\u0661","value":1}]""", PatchErrorKind.NotAnIndex, "/a/\u0661")]
    [InlineData("""{"a":[0,1]}""", """[{"op":"test","path":"/a/99999999999999999999","value":1}]""", PatchErrorKind.OutOfBounds, "/a/99999999999999999999")]
    [InlineData("""{"a":1}""", """[{"op":"remove","path":"/b"}]""", PatchErrorKind.NoSuchMember, "/b")]
    [InlineData("""{"a":[1]}""", """[{"op":"remove","path":"/a/-"}]""", PatchErrorKind.OutOfBounds, "/a/-")]
    [InlineData("""{"a":1}""", """[{"op":"remove","path":""}]""", PatchErrorKind.WholeDocument, "")]
    [InlineData("""{"a":1}""", """[{"op":"replace","path":"/b","value":1}]""", PatchErrorKind.NoSuchMember, "/b")]
    [InlineData("""{"a":[1]}""", """[{"op":"replace","path":"/a/1","value":1}]""", PatchErrorKind.OutOfBounds, "/a/1")]
    [InlineData("""{"a":1}""", """[{"op":"move","from":"/b","path":"/a"}]""", PatchErrorKind.NoSuchMember, "/b")]
    [InlineData("""{"a":1}""", """[{"op":"move","from":"/b","path":"/b"}]""", PatchErrorKind.NoSuchMember, "/b")]
    [InlineData("""{"a":1}""", """[{"op":"move","from":"/a","path":"/b/c"}]""", PatchErrorKind.NoSuchMember, "/b/c")]
    [InlineData("""{"a":{"b":1}}""", """[{"op":"move","from":"/a","path":"/a"},{"op":"copy","from":"/a/c","path":"/d"}]""", PatchErrorKind.NoSuchMember, "/a/c", 1)]
    [InlineData("""{"a":1}""", """[{"op":"test","path":"/b","value":null}]""", PatchErrorKind.NoSuchMember, "/b")]
    [InlineData("""{"a":null}""", """[{"op":"test","path":"/a","value":false}]""", PatchErrorKind.TestFailed, "/a")]
    [InlineData("""{"a":"1"}""", """[{"op":"test","path":"/a","value":1}]""", PatchErrorKind.TestFailed, "/a")]
    [InlineData("""{"a":[1,2]}""", """[{"op":"test","path":"/a","value":[2,1]}]""", PatchErrorKind.TestFailed, "/a")]
    [InlineData("""{"a":{"b":1}}""", """[{"op":"test","path":"/a","value":{"b":1,"c":2}}]""", PatchErrorKind.TestFailed, "/a")]
    [InlineData("""{"a":1}""", """[{"op":"add","path":"/b","value":1},{"op":"test","path":"/a","value":2}]""", PatchErrorKind.TestFailed, "/a", 1)]
    public void A_failed_operation_reports_its_index_its_path_and_the_error_kind(
        string document, string patch, PatchErrorKind kind, string target, int operation = 0)
    {
        Assert.Equal((null, new PatchError(kind, operation, target)), Patched.Apply(document, patch));
    }

    [Theory]
    [InlineData("""{}""", "")]
    [InlineData("""[1]""", "/0")]
    [InlineData("""[{}]""", "/0/op")]
    [InlineData("""[{"op":1,"path":""}]""", "/0/op")]
    [InlineData("""[{"op":"Add","path":"","value":1}]""", "/0/op")]
    [InlineData("""[{"op":"spam","path":""}]""", "/0/op")]
    [InlineData("""[{"op":"remove"}]""", "/0/path")]
    [InlineData("""[{"op":"remove","path":null}]""", "/0/path")]
    [InlineData("""[{"op":"remove","path":"a"}]""", "/0/path")]
    [InlineData("""[{"op":"remove","path":"/~"}]""", "/0/path")]
    [InlineData("""[{"op":"remove","path":"/a~2"}]""", "/0/path")]
    [InlineData("""[{"op":"remove","path":"#/a"}]""", "/0/path")]
    [InlineData("""[{"op":"add","path":"/a"}]""", "/0")]
    [InlineData("""[{"op":"test","path":"/a"}]""", "/0")]
    [InlineData("""[{"op":"test","path":"/a","value":1},{"op":"replace","path":"/a"}]""", "/1")]
    [InlineData("""[{"op":"move","path":"/a"}]""", "/0/from")]
    [InlineData("""[{"op":"copy","path":"/a","from":"b"}]""", "/0/from")]
    [InlineData("""[{"op":"move","path":"/a/b","from":"/a"}]""", "/0/from")]
    [InlineData("""[{"op":"move","path":"/a","from":""}]""", "/0/from")]
    public void A_malformed_patch_is_refused_with_the_path_of_the_error(string patch, string path)
    {
        Assert.Equal(path, Patched.SyntaxFault(patch)?.Path);
    }

    [Fact]
    public void Values_that_a_patch_does_not_change_keep_their_exact_bytes()
    {
        var (result, _) = Patched.Apply(
            "{ \"n\" : [ 1e400 , -0, 1.10 ],\r\n \"s\" : \"\\u00e9\\/\", \"o\" : { \"x\" : [ ] , \"y\" : 1 } }",
            """[{"op":"replace","path":"/o/y","value":2.0}]""");

        Assert.Equal("{\"n\":[ 1e400 , -0, 1.10 ],\"s\":\"\\u00e9\\/\",\"o\":{\"x\":[ ],\"y\":2.0}}", result);
    }

    [Fact]
    public void Repeated_copy_operations_fail_at_the_size_or_depth_limit()
    {
        Assert.Equal(PatchErrorKind.TooLarge, Repeat("""{"op":"copy","from":"/a","path":"/a/-"}"""));
        Assert.Equal(PatchErrorKind.TooDeep, Repeat("""{"op":"copy","from":"","path":"/a"}"""));

        static PatchErrorKind Repeat(string operation) =>
            Patched.Apply("""{"a":[0]}""", $"[{string.Join(',', Enumerable.Repeat(operation, 500))}]").Fault!.Kind;
    }

    [Theory]
    [InlineData("/a", "/b")]
    [InlineData("/a", "/a/b")]
    public void A_copied_value_and_its_source_are_edited_independently(string from, string to)
    {
        var (result, _) = Patched.Apply(
            """{"a":{"n":[1]}}""",
            $$"""
              [{"op":"add","path":"/a/n/-","value":2},{"op":"copy","from":"{{from}}","path":"{{to}}"},
               {"op":"add","path":"/a/n/-","value":3},{"op":"add","path":"{{to}}/n/-","value":4}]
              """);

        using var document = System.Text.Json.JsonDocument.Parse(result!);
        var copy = to[1..].Split('/').Aggregate(document.RootElement, (value, name) => value.GetProperty(name));
        Assert.Equal(("[1,2,3]", "[1,2,4]"), (document.RootElement.GetProperty("a").GetProperty("n").GetRawText(), copy.GetProperty("n").GetRawText()));
    }

    [Fact]
    public void Editing_an_added_value_does_not_affect_an_equal_value_added_later()
    {
        const string add = """{"op":"add","path":"/a/-","value":[]}""";
        var (result, _) = Patched.Apply("""{"a":[]}""", $$"""[{{add}},{"op":"add","path":"/a/0/-","value":1},{{add}}]""");
        Assert.Equal("""{"a":[[1],[]]}""", result);
    }

    [Fact]
    public void A_patch_with_more_than_1000_operations_is_refused()
    {
        var operation = """{"op":"test","path":"/a","value":1}""";
        Assert.Null(Patched.SyntaxFault($"[{string.Join(',', Enumerable.Repeat(operation, 1000))}]"));
        Assert.NotNull(Patched.SyntaxFault($"[{string.Join(',', Enumerable.Repeat(operation, 1001))}]"));
    }
}
