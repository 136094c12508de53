using System.IO.Compression;
using System.Net.Http.Headers;

namespace RestReplicas.Cluster.Tests.Costs;

/// <summary>Clients whose requests cost much to receive.</summary>
internal static class SendingClients
{
    private const int Connections = 1500;
    private const int SlowBodies = 32;
    private const int Patches = 12;
    private const int CompressedBodies = 300;
    private const int SmallDocuments = 200;
    private const int BatchBytes = 4 << 20;

    public static readonly IReadOnlyList<CostlyClient> All =
    [
        new("connections", "1,500 idle connections, 1,024 files", Connect) { Files = 1024 },
        new("slow-bodies", "32 bodies at 300 bytes/s", SendSlowly),
        new("numbers", "4 batches of 2 million numbers at once", (leader, end) => Repeat(4, leader, () => Numbers, "POST", _ => "/v1/_batch", end)),
        new("numbers-30", "30 of them at once", (leader, end) => Repeat(30, leader, () => Numbers, "POST", _ => "/v1/_batch", end)),
        new("patches", "12 patches that copy a large array 500 times", Patch) { Prepare = WriteArrays },
        new("filter", "a PATCH by filter that makes 80 MB of 200 small documents", Grow) { Prepare = WriteSmall },
        new("filter-forwarded", "the same through a follower that forwards", Grow) { Prepare = WriteSmall, IsForwarded = true },
        new("filter-work", "2 PATCHes by filter that build and remove an array of 8,000 objects 4 times", BuildArrays) { Prepare = WriteSmall },
        new("filter-100", "100 PATCHes by filter at once", (leader, end) => PatchAll(100, leader, """{"seen":true}""", end)) { Prepare = WriteSmall },
        new("batch-patches", "12 batches of 200 patches that copy their document 11 times", PatchBatches) { Prepare = WriteSmall },
        new("gzip", "300 gzip bodies of 1 GB at once", (leader, end) => Repeat(CompressedBodies, leader, Zeros, "PUT", i => $"/v1/zeros/{i}", end)),
    ];

    private static readonly byte[] BatchOfNumbers = Encoding.ASCII.GetBytes($$"""{"operations":[1{{string.Concat(Enumerable.Repeat(",1", (BatchBytes / 2) - 20))}}]}""");

    private static readonly Lazy<byte[]> GigabyteOfZeros = new(() =>
    {
        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.SmallestSize))
        {
            var zeros = new byte[1_000_000];
            for (var i = 0; i < 1000; i++)
            {
                gzip.Write(zeros);
            }
        }

        return compressed.ToArray();
    });

    private static HttpContent Numbers => Json(BatchOfNumbers);

    private static async Task Connect(ReplicaProcess leader, CancellationToken end)
    {
        var open = new List<TcpClient>();
        try
        {
            while (open.Count < Connections && !end.IsCancellationRequested)
            {
                open.Add(await Open(leader, end));
            }
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            // Refused: what is open stays so.
        }

        await Pause(Timeout.InfiniteTimeSpan, end);
        open.ForEach(connection => connection.Dispose());
    }

    private static Task SendSlowly(ReplicaProcess leader, CancellationToken end) => Task.WhenAll(Enumerable.Range(0, SlowBodies).Select(async _ =>
    {
        var head = Encoding.ASCII.GetBytes(string.Create(
            CultureInfo.InvariantCulture, $"POST /v1/_batch HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: {BatchBytes}\r\n\r\n"));
        while (!end.IsCancellationRequested)
        {
            try
            {
                using var connection = await Open(leader, end);
                await connection.GetStream().WriteAsync(head, end);
                while (!end.IsCancellationRequested)
                {
                    await connection.GetStream().WriteAsync(new byte[30], end);
                    await Pause(TimeSpan.FromMilliseconds(100), end);
                }
            }
            catch (Exception error) when (error is SocketException or IOException or OperationCanceledException)
            {
                await Pause(TimeSpan.FromMilliseconds(100), end); // and again
            }
        }
    }));

    private static async Task WriteArrays(ReplicaProcess leader)
    {
        var document = $$"""{"a":[1{{string.Concat(Enumerable.Repeat(",1", 240_000))}}],"b":0}""";
        for (var i = 0; i < Patches; i++)
        {
            (await leader.Http.Put($"/v1/arrays/{i}", document)).Succeeded();
        }
    }

    private static async Task WriteSmall(ReplicaProcess leader)
    {
        var puts = Enumerable.Range(0, SmallDocuments).Select(i => $$$"""{"op":"put","collection":"small","id":"d{{{i}}}","document":{"n":{{{i}}}}}""");
        (await leader.Http.Ask("POST", "/v1/_batch", $$"""{"operations":[{{string.Join(',', puts)}}]}""")).Succeeded();
    }

    private static Task Grow(ReplicaProcess leader, CancellationToken end) => PatchAll(1, leader, $$"""{"x":"{{new string('y', 400_000)}}"}""", end);

    private static Task BuildArrays(ReplicaProcess leader, CancellationToken end)
    {
        var array = $$"""{"op":"add","path":"/a","value":[{{string.Join(',', Enumerable.Range(0, 8000).Select(i => $$"""{"k":{{i}}}"""))}}]},{"op":"remove","path":"/a/0"},{"op":"remove","path":"/a"}""";
        return PatchAll(2, leader, $"[{string.Join(',', Enumerable.Repeat(array, 4))}]", end);
    }

    private static Task PatchBatches(ReplicaProcess leader, CancellationToken end)
    {
        var copies = string.Join(',', Enumerable.Range(0, 11).Select(i => $$"""{"op":"copy","from":"","path":"/{{i}}"}"""));
        var patches = Enumerable.Range(0, SmallDocuments).Select(i => $$"""{"op":"patch","collection":"small","id":"d{{i}}","patch":[{"op":"replace","path":"","value":{"n":1} },{{copies}}]}""");
        var batch = Encoding.ASCII.GetBytes($$"""{"operations":[{{string.Join(',', patches)}}]}""");
        return Repeat(Patches, leader, () => Json(batch), "POST", _ => "/v1/_batch", end);
    }

    private static Task PatchAll(int count, ReplicaProcess leader, string patch, CancellationToken end)
    {
        var bytes = Encoding.ASCII.GetBytes(patch);
        return Repeat(count, leader, () => Json(bytes), "PATCH", _ => "/v1/small?n[gte]=0&timeout=60000", end);
    }

    private static Task Patch(ReplicaProcess leader, CancellationToken end)
    {
        var patch = Encoding.ASCII.GetBytes($"[{string.Join(',', Enumerable.Repeat("""{"op":"add","path":"/a/0","value":1},{"op":"copy","from":"/a","path":"/b"}""", 500))}]");
        return Repeat(Patches, leader, () => Json(patch, "application/json-patch+json"), "PATCH", i => $"/v1/arrays/{i}?timeout=60000", end);
    }

    /// <summary>So many requests at a time, again and again.</summary>
    public static async Task Repeat(int count, ReplicaProcess leader, Func<HttpContent> body, string method, Func<int, string> path,
        CancellationToken end)
    {
        using var http = leader.Client();
        await Task.WhenAll(Enumerable.Range(0, count).Select(async i =>
        {
            while (!end.IsCancellationRequested)
            {
                try
                {
                    using var request = new HttpRequestMessage(new(method), path(i)) { Content = body() };
                    using var response = await http.SendAsync(request, end);
                }
                catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
                {
                    await Pause(TimeSpan.FromMilliseconds(100), end);
                }
            }
        }));
    }

    private static HttpContent Zeros()
    {
        var content = Json(GigabyteOfZeros.Value);
        content.Headers.ContentEncoding.Add("gzip");
        return content;
    }

    public static ByteArrayContent Json(byte[] body, string type = "application/json") =>
        new(body) { Headers = { ContentType = new MediaTypeHeaderValue(type) } };

    private static async Task<TcpClient> Open(ReplicaProcess leader, CancellationToken end)
    {
        var connection = new TcpClient();
        var url = new Uri(leader.Url);
        await connection.ConnectAsync(url.Host, url.Port, end);
        return connection;
    }

    private static Task<Task> Pause(TimeSpan time, CancellationToken end) => Task.WhenAny(Task.Delay(time, end));
}
