using RestReplicas.Model.Json;

namespace RestReplicas.Tests.Model.Json;

public class JsonSliceTests
{
    private static readonly byte[] Text = """ { "\u0061" : "x\ny" , "b" : [ 1.50 , { "c" : [] } ] , "d" : null } """u8.ToArray();

    [Fact]
    public void A_slice_keeps_escapes_and_inner_white_space_and_knows_its_depth()
    {
        using var tree = JsonTree.ParseTop(Text);
        Assert.Equal("x\ny", tree.FindString("a"));
        Assert.Equal("\"x\\ny\""u8, tree["a"]!.Value.Text.Span);
        Assert.Equal("\"\\u0061\""u8, tree.SliceOf(JsonTree.Root + 1).Text.Span);
        Assert.Equal(Text.AsSpan(1..^1), tree.SliceOf(JsonTree.Root).Text.Span);
        Assert.Equal(4, tree.SliceOf(JsonTree.Root).Depth);
    }

    [Fact]
    public void Parsing_the_top_takes_tokens_only_for_the_first_children_and_keeps_their_slices_complete()
    {
        using var tree = JsonTree.ParseTop(Text, maxChildren: 2);
        Assert.Equal(5, tree.Size);
        Assert.Equal("""[ 1.50 , { "c" : [] } ]"""u8, tree["b"]!.Value.Text.Span);
        Assert.Equal(3, tree["b"]!.Value.Depth);
        Assert.Null(tree["d"]);
    }
}
