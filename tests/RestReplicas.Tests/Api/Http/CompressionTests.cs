using System.IO.Compression;
using RestReplicas.Api.Http.Headers;

namespace RestReplicas.Tests.Api.Http;

/// <summary>Compressed answers and compressed bodies; documents are the same with and without.</summary>
public class CompressionTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private static readonly string Large = $$"""{"text":"{{string.Concat(Enumerable.Range(0, 8000).Select(i => $"{i} é😀 "))}}","n":1.10}"""; // more than is sent in one piece

    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData("gzip", "gzip")]
    [InlineData("GZIP", "gzip")]
    [InlineData("x-gzip", "gzip")]
    [InlineData("br", "br")]
    [InlineData("gzip, deflate, br, zstd", "br")]
    [InlineData("gzip;q=1.0, br;q=0.5", "gzip")]
    [InlineData("*", "br")]
    [InlineData("*;q=0.5, gzip;q=0.7, identity;q=0", "gzip")]
    [InlineData("br;q=0, *", "gzip")]
    [InlineData("gzip;q=0.001", "gzip")]
    [InlineData("identity, gzip;q=0.5", null)]
    [InlineData("gzip;q=0", null)]
    [InlineData("deflate, zstd", null)]
    [InlineData("identity", null)]
    [InlineData("gzip;q=much", null)]
    [InlineData("", null)]
    [InlineData(null, null)]
    public async Task A_response_is_compressed_with_the_encoding_that_Accept_Encoding_prefers(string? accepted, string? coding)
    {
        (string, string)[] headers = accepted is null ? [] : [("Accept-Encoding", accepted)];
        var version = (await Node.Put("/v1/coded/x", Large)).Field("version");

        var answer = (await Node.Get("/v1/coded/x", headers)).Is(200);

        Assert.Equal((coding, "Accept-Encoding"), (answer["Content-Encoding"], answer["Vary"]));
        Assert.Equal(coding is null ? $"\"{version}\"" : $"\"{version}-{coding}\"", answer["ETag"]);
        Assert.Equal(Large, Decoded(answer));
        Assert.Equal(coding is null, answer.Bytes.Length == Encoding.UTF8.GetByteCount(Large));

        var head = (await Node.Send("HEAD", "/v1/coded/x", headers)).Is(200);
        foreach (var name in new[] { "Content-Encoding", "Content-Length", "Content-Type", "ETag", "Vary", "Last-Modified" })
        {
            Assert.Equal(answer[name], head[name]);
        }

        // A page is compressed like a document.
        var page = (await Node.Get("/v1/coded", headers)).Is(200);
        Assert.Equal((coding, "Accept-Encoding"), (page["Content-Encoding"], page["Vary"]));
        Assert.Equal((await Node.Get("/v1/coded")).Text, Decoded(page));
        Assert.Equal(coding, (await Node.Send("HEAD", "/v1/coded", headers)).Is(200)["Content-Encoding"]);
    }

    [Fact]
    public async Task A_small_response_is_compressed_only_if_the_client_refuses_uncompressed_responses()
    {
        await Node.Put("/v1/small/x", "{\"n\":1.10}");

        var answer = await Node.Get("/v1/small/x", ("Accept-Encoding", "gzip, br"));
        Assert.Equal((null, "Accept-Encoding", "{\"n\":1.10}"), (answer["Content-Encoding"], answer["Vary"], answer.Text));
        var insists = (await Node.Get("/v1/small/x", ("Accept-Encoding", "gzip, identity;q=0"))).Is(200);
        Assert.Equal(("gzip", "{\"n\":1.10}"), (insists["Content-Encoding"], Decoded(insists)));
    }

    [Theory]
    [InlineData("identity;q=0")]
    [InlineData("*;q=0")]
    [InlineData("zstd, *;q=0")]
    public async Task An_Accept_Encoding_that_excludes_every_supported_encoding_gets_406(string accepted)
    {
        await Node.Put("/v1/refused/x", "{}");

        foreach (var url in new[] { "/v1/refused/x", "/v1/refused" })
        {
            var refused = (await Node.Get(url, ("Accept-Encoding", accepted))).IsProblem(406, "not-acceptable");
            Assert.Equal(("Accept-Encoding", "Accept-Encoding"), (refused.Field("parameter"), refused["Vary"]));
        }
    }

    [Fact]
    public async Task The_ETag_of_a_compressed_response_works_in_If_Match_and_If_None_Match()
    {
        await Node.Put("/v1/tags/x", Large);
        var plain = (await Node.Get("/v1/tags/x"))["ETag"]!;
        var coded = (await Node.Get("/v1/tags/x", ("Accept-Encoding", "gzip")))["ETag"]!;
        Assert.NotEqual(plain, coded);

        // The answer names the copy that the client has; one that it could not read it is not given.
        Assert.Equal(coded, (await Node.Get("/v1/tags/x", ("If-None-Match", coded), ("Accept-Encoding", "gzip"))).Is(304)["ETag"]);
        Assert.Equal(plain, (await Node.Get("/v1/tags/x", ("If-None-Match", $"{plain}, {coded}"))).Is(304)["ETag"]);
        Assert.Equal(plain, (await Node.Get("/v1/tags/x", ("If-None-Match", plain), ("Accept-Encoding", "br"))).Is(304)["ETag"]);
        Assert.Equal("Accept-Encoding", (await Node.Get("/v1/tags/x", ("If-None-Match", plain)))["Vary"]);
        Assert.Equal(plain, (await Node.Get("/v1/tags/x", ("If-None-Match", coded))).Is(200)["ETag"]);
        (await Node.Get("/v1/tags/x", ("If-Match", coded))).Is(200);

        (await Node.Put("/v1/tags/x", Large, ("If-Match", coded))).Is(200);
        (await Node.Put("/v1/tags/x", Large, ("If-Match", coded))).IsProblem(412, "precondition-failed");
    }

    [Theory]
    [InlineData(ContentEncoding.Gzip, "gzip")]
    [InlineData(ContentEncoding.Gzip, "X-GZip")]
    [InlineData(ContentEncoding.Brotli, "br")]
    [InlineData(ContentEncoding.Identity, "identity")]
    [InlineData(ContentEncoding.Brotli, "identity, br")]
    [InlineData(ContentEncoding.Gzip, "gzip,, identity")]
    public async Task A_compressed_request_body_is_stored_decompressed(ContentEncoding coding, string name)
    {
        var key = ("Idempotency-Key", Guid.NewGuid().ToString());

        (await Node.Send("PUT", "/v1/bodies/x", Coded(coding, Large, name), key, ("Prefer", "return=representation"))).Is(201);

        Assert.Equal(Large, (await Node.Get("/v1/bodies/x")).Text);
        Assert.Equal("true", (await Node.Put("/v1/bodies/x", Large, key)).Is(201)["Idempotency-Replayed"]);
        (await Node.Send("DELETE", "/v1/bodies/x")).Is(204);
    }

    [Theory]
    [InlineData("deflate")]
    [InlineData("zstd")]
    [InlineData("gzip, gzip")]
    [InlineData("br, identity, gzip")]
    [InlineData("gz ip")]
    public async Task An_unsupported_Content_Encoding_gets_415_with_the_supported_encodings(string name)
    {
        var answer = (await Node.Send("PUT", "/v1/codings/x", Coded(ContentEncoding.Gzip, "{}", name))).IsProblem(415, "unsupported-media-type");

        Assert.Equal("br, gzip", answer["Accept-Encoding"]);
        Assert.Null((await Node.Send("PUT", "/v1/codings/x", new StringContent("{}"))).Is(415)["Accept-Encoding"]);
        (await Node.Get("/v1/codings/x")).Is(404);
    }

    /// <summary>Every end that a transfer may have, and bytes that no compressor wrote.</summary>
    [Theory]
    [InlineData(ContentEncoding.Gzip)]
    [InlineData(ContentEncoding.Brotli)]
    public async Task A_truncated_or_corrupt_compressed_body_never_stores_a_partial_document(ContentEncoding coding)
    {
        const string document = "{\"n\":[1,2,3,4,5]}";
        var whole = ContentEncodings.Encode(coding, Encoding.UTF8.GetBytes(document)).ToArray();
        foreach (var body in Enumerable.Range(0, whole.Length).Select(end => whole[..end]).Append([.. "{\"not\":\"compressed\"}"u8]))
        {
            var answer = await Node.Send("PUT", "/v1/broken/x", Named(ContentEncodings.NameOf(coding), body));
            if (answer.Status != 400)
            {
                Assert.Equal(document, (await Node.Get("/v1/broken/x")).Text);
            }
        }

        (await Node.Send("PUT", "/v1/broken/y", Named(ContentEncodings.NameOf(coding), [0xff, 0xff, 0xff, 0xff]))).IsProblem(400, "invalid-request");
    }

    /// <summary>As bgzip writes them, whose last part is empty, or <c>cat a.gz b.gz</c> (RFC 1952 §2.2).</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(100)]
    public async Task A_body_of_several_concatenated_gzip_streams_is_accepted(int parts)
    {
        var text = Encoding.UTF8.GetBytes(Large);
        var size = (text.Length / parts) + 1;
        byte[] body = [.. text.Chunk(size).Append([]).SelectMany(part => ContentEncodings.Encode(ContentEncoding.Gzip, part).ToArray())];

        (await Node.Send("PUT", $"/v1/parts/{parts}", Named("gzip", body))).Is(201);

        Assert.Equal(Large, (await Node.Get($"/v1/parts/{parts}")).Text);
    }

    [Theory]
    [InlineData(ContentEncoding.Gzip)]
    [InlineData(ContentEncoding.Brotli)]
    public async Task A_decompression_bomb_gets_413(ContentEncoding coding)
    {
        var bomb = ContentEncodings.Encode(coding, new byte[100 << 20]);

        Assert.InRange(bomb.Length, 1, 1 << 20);
        (await Node.Send("PUT", "/v1/bombs/x", Named(ContentEncodings.NameOf(coding), bomb.ToArray()))).IsProblem(413, "too-large");
    }

    /// <summary>An empty block stands for nothing, however many there are.</summary>
    [Fact]
    public async Task An_oversized_gzip_body_of_empty_blocks_gets_413()
    {
        byte[] blocks = [.. new byte[] { 0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0 }, .. Enumerable.Repeat<byte[]>([0, 0, 0, 0xff, 0xff], 260_000).SelectMany(b => b)];

        (await Node.Send("PUT", "/v1/bombs/x", Named("gzip", blocks), ("Transfer-Encoding", "chunked"))).IsProblem(413, "too-large");
    }

    internal static HttpContent Coded(ContentEncoding coding, string json, string? name = null) =>
        Named(name ?? ContentEncodings.NameOf(coding), ContentEncodings.Encode(coding, Encoding.UTF8.GetBytes(json)).ToArray());

    internal static string Decoded(TestResponse answer)
    {
        using Stream stream = answer["Content-Encoding"] switch
        {
            "gzip" => new GZipStream(new MemoryStream(answer.Bytes), CompressionMode.Decompress),
            "br" => new BrotliStream(new MemoryStream(answer.Bytes), CompressionMode.Decompress),
            _ => new MemoryStream(answer.Bytes),
        };
        using var text = new MemoryStream();
        stream.CopyTo(text);
        return Encoding.UTF8.GetString(text.ToArray());
    }

    private static HttpContent Named(string coding, byte[] body)
    {
        var content = WebNode.Json(body);
        Assert.True(content.Headers.TryAddWithoutValidation("Content-Encoding", coding));
        return content;
    }
}
