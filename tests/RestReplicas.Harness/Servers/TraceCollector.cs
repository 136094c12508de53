namespace RestReplicas.Harness.Servers;

/// <summary>A span as it arrived.</summary>
/// <param name="Node">The service's instance.</param>
/// <param name="Failed">Its status is an error.</param>
internal sealed record Span(string Node, string Trace, string Id, string Parent, string Name, DateTime Start, DateTime End, bool Failed);

/// <summary>Takes traces as OTLP over HTTP brings them, in Protocol Buffers (opentelemetry/proto/trace/v1/trace.proto).</summary>
internal sealed class TraceCollector : IAsyncDisposable
{
    private readonly WebServer _server;
    private readonly ConcurrentQueue<Span> _spans = new();

    public TraceCollector() => _server = new(Take);

    public string Url => _server.Url;

    public IReadOnlyList<Span> Spans => [.. _spans];

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private async Task Take(HttpListenerContext context)
    {
        Assert.Equal("POST /v1/traces", $"{context.Request.HttpMethod} {context.Request.RawUrl}");
        context.Response.KeepAlive = false; // else the server may close an idle connection just as spans come over it
        using var body = new MemoryStream();
        await context.Request.InputStream.CopyToAsync(body);
        foreach (var resourceSpans in Messages(body.ToArray(), 1))
        {
            var attributes = Messages(Messages(resourceSpans, 1).Single(), 1).ToDictionary(a => Text(a, 1), a => Text(Messages(a, 2).Single(), 1));
            foreach (var span in Messages(resourceSpans, 2).SelectMany(scope => Messages(scope, 2)))
            {
                _spans.Enqueue(new(
                    attributes["service.instance.id"], Hex(span, 1), Hex(span, 2), Hex(span, 4), Text(span, 5), Time(span, 7), Time(span, 8),
                    Messages(span, 15).Any(status => Fields(status).Any(f => f is { Field: 3, Number: 2 }))));
            }
        }
    }

    private static IEnumerable<byte[]> Messages(byte[] message, int field) =>
        Fields(message).Where(f => f.Field == field).Select(f => f.Bytes);

    private static string Text(byte[] message, int field) => Encoding.UTF8.GetString(Messages(message, field).FirstOrDefault([]));

    private static string Hex(byte[] message, int field) => Convert.ToHexStringLower(Messages(message, field).FirstOrDefault([]));

    private static DateTime Time(byte[] message, int field) =>
        DateTime.UnixEpoch.AddTicks(Fields(message).Single(f => f.Field == field).Number / 100);

    private static IEnumerable<(int Field, long Number, byte[] Bytes)> Fields(byte[] message)
    {
        using var reader = new BinaryReader(new MemoryStream(message));
        while (reader.BaseStream.Position < message.Length)
        {
            var (field, type) = Math.DivRem(reader.Read7BitEncodedInt(), 8);
            yield return type switch
            {
                0 => (field, reader.Read7BitEncodedInt64(), []),
                1 => (field, reader.ReadInt64(), []),
                5 => (field, reader.ReadUInt32(), []),
                _ => (field, 0, reader.ReadBytes(reader.Read7BitEncodedInt())),
            };
        }
    }
}
