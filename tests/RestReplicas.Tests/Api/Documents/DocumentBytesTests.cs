using RestReplicas.Api.Http.Headers;
using RestReplicas.Tests.Api.Http;

namespace RestReplicas.Tests.Api.Documents;

/// <summary>What is sent is what is stored, and what is stored is what is sent back: by every way in, every way out, on every node, after a restart.</summary>
public class DocumentBytesTests
{
    /// <summary>All of Unicode, written as escapes, has 13 MiB.</summary>
    private static readonly (string, string)[] Large = [.. WebCluster.LongTimeouts, ("Documents:MaxBytes", "16777216"),
        ("Reads:TimeLimit", "00:01:00"), ("Writes:TimeLimit", "00:01:00")];

    private static readonly Dictionary<string, byte[]> Documents = new()
    {
        ["empty"] = "{}"u8.ToArray(),
        ["numbers"] = Bytes("""{"a":1e400,"b":1.10,"c":0.1e1,"d":-0,"e":-0.0E-00,"f":1E+2,"g":123456789012345678901234567890.12345678901234567890,"h":9007199254740993}"""),
        ["blanks"] = Bytes("\r\n\t {\"z\" : 1 ,\n\"a\":[ ]\t,\"m\":{ }\r}  \n\n"),
        ["order"] = Bytes("""{"b":1,"a":2,"B":3,"":4," ":5,"__proto__":6,"10":7,"9":8}"""),
        ["escapes"] = Bytes("""{"a":"\u0000\u001f\b\f\n\r\t\"\\\/\u002F\u00E9\u00e9é\ud83d\ude00\uD83D\uDE00😀","\u0061b":"e\u0301é"}"""),
        ["levels"] = Bytes($"{{\"a\":{new string('[', 63)}{new string(']', 63)}}}"),
        ["mebibyte"] = Bytes($"{{\"x\":\"{new Random(1).GetString("abcdefghijklmnopqrstuvwxyz", (1024 * 1024) - 8)}\"}}"), // hardly compressible
        ["unicode"] = Bytes($"{{\"x\":\"{string.Concat(Scalars().Select(s => s.Value is < 0x20 or '"' or '\\' ? Escaped(s) : s.ToString()))}\"}}"),
        ["unicode-escaped"] = Bytes($"{{\"x\":\"{string.Concat(Scalars().Select(Escaped))}\"}}"),
    };

    [Fact, Tier(Tier.Extended)]
    public async Task Documents_are_returned_byte_for_byte_by_every_node_in_every_encoding_and_after_a_restart()
    {
        await using var cluster = await WebCluster.Start(3, [.. Large, WebNode.KeepsLeading]);
        var leader = await cluster.Leader();
        foreach (var (name, document) in Documents)
        {
            // As it is, with the document in the answer; compressed.
            var put = await leader.Send("PUT", $"/v1/{name}/x", WebNode.Json(document), ("Prefer", "return=representation"));
            Same(document, put.Is(201).Bytes, $"{name}, returned");
            var read = await leader.Get($"/v1/{name}/x");
            Same(document, read.Bytes, name);
            Assert.Equal("application/json; charset=utf-8", read["Content-Type"]);
            foreach (var coding in new[] { ContentEncoding.Gzip, ContentEncoding.Brotli })
            {
                (await leader.Send("PUT", $"/v1/{name}/x", CompressionTests.Coded(coding, Encoding.UTF8.GetString(document)))).Is(200);
                Same(document, (await leader.Get($"/v1/{name}/x")).Bytes, $"{name}, sent in {coding}");
            }
        }

        await EveryWayOut(cluster, codedFrom: await cluster.Follower());

        var names = cluster.Nodes.Select(node => node.Name).ToArray();
        await cluster.Stop(names);
        await Task.WhenAll(names.Select(name => cluster.Start(name)));
        await EveryWayOut(cluster, codedFrom: null);
    }

    /// <param name="codedFrom">Who compresses it, too: to make megabytes small takes seconds, and is the same on every node.</param>
    private static async Task EveryWayOut(WebCluster cluster, WebNode? codedFrom)
    {
        var leader = await cluster.Leader();
        foreach (var node in cluster.Nodes)
        {
            await node.CatchesUpWith(leader);
            foreach (var (name, document) in Documents)
            {
                var url = $"/v1/{name}/x";
                Same(document, (await node.Get(url)).Is(200).Bytes, $"{name} from {node.Name}");
                Assert.Equal(document.Length.ToString(CultureInfo.InvariantCulture), (await node.Send("HEAD", url)).Is(200)["Content-Length"]);
                foreach (var coding in node == codedFrom ? ["gzip", "br"] : Array.Empty<string>())
                {
                    var answer = (await node.Get(url, ("Accept-Encoding", $"{coding}, identity;q=0"))).Is(200);
                    Assert.Equal(coding, answer["Content-Encoding"]);
                    Same(document, Bytes(CompressionTests.Decoded(answer)), $"{name} from {node.Name} in {coding}");
                }

                var item = Assert.Single((await node.Get($"/v1/{name}")).Is(200).Json.GetProperty("items").EnumerateArray());
                Same(document.AsSpan().Trim(" \r\n\t"u8).ToArray(), Bytes(item.GetProperty("document").GetRawText()), $"{name} in a list from {node.Name}");
            }
        }
    }

    private static void Same(byte[] sent, byte[] received, string which)
    {
        var same = sent.AsSpan().CommonPrefixLength(received);
        Assert.True(same == sent.Length && same == received.Length, $"{which}: {sent.Length} bytes were sent, {received.Length} came back, and {same} of them agree");
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    /// <summary>Every scalar value of Unicode: all code points but the surrogates.</summary>
    private static IEnumerable<Rune> Scalars() => Enumerable.Range(0, 0x110000).Where(Rune.IsValid).Select(value => new Rune(value));

    private static string Escaped(Rune scalar) => string.Concat(scalar.ToString().Select(unit => $"\\u{(int)unit:x4}"));
}
