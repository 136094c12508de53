namespace RestReplicas.Tests.Api.Http;

/// <summary>A proxy that compresses a document appends the name of its encoding to the entity tag.</summary>
public sealed class ProxyEncodingTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    [Theory]
    [InlineData("zstd")]
    [InlineData("deflate")]
    [InlineData("gzip-zstd")]
    public async Task In_If_Match_any_encoding_may_follow_the_version(string encoding)
    {
        var node = fixture.Node;
        var path = $"/v1/notes/{encoding}";
        var tag = $"{(await node.Put(path, "{}")).Is(201)["ETag"]![..^1]}-{encoding}\"";

        (await node.Get(path, ("If-Match", tag))).Is(200);
        (await node.Get(path, ("If-None-Match", tag))).Is(200); // this node cannot confirm bytes that it has not sent
        (await node.Put(path, """{"n":1}""", ("If-Match", tag))).Is(200);
        (await node.Put(path, """{"n":2}""", ("If-Match", tag))).IsProblem(412, "precondition-failed");
    }
}
