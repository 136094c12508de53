using System.Buffers.Binary;
using RestReplicas.Tests.ReferenceModel.Generated;

namespace RestReplicas.Tests.Harness;

/// <summary>A process of MongoDB with one collection, and as much of its wire protocol as these tests need.</summary>
internal sealed class MongoDbServer(ChildProcess process) : IAsyncDisposable
{
    private const int OpMsg = 2013;

    /// <summary>Four numbers, the flags, and the kind of the only section.</summary>
    private const int HeaderBytes = 21;

    private readonly TcpClient _client = new() { NoDelay = true };

    public static async Task<MongoDbServer> Start(string folder)
    {
        Assert.SkipWhen(Needs.Find("mongod") is null, "mongod is not on the PATH. docs/contribute/campaigns.md says where to get it.");
        var port = Ports.Free();
        var data = Directory.CreateDirectory(Path.Combine(folder, "mongodb")).FullName;
        var process = new ChildProcess("mongod", ["--bind_ip", "127.0.0.1", "--port", $"{port}", "--nounixsocket", "--dbpath", data]);
        var server = new MongoDbServer(process);
        try
        {
            await process.WaitForLine("Waiting for connections");
            await server._client.ConnectAsync(IPAddress.Loopback, port, Cancelled);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Replaces all documents.</summary>
    public async Task Store(IEnumerable<SampleDocument> documents)
    {
        var withIds = documents.Select(document => $$"""{"_id":"{{document.Id}}",{{document.Json.GetRawText()[1..]}}""");
        await Run("""{"drop":"things","$db":"test"}""");
        await Run($$"""{"insert":"things","documents":{{Dice.ArrayOf(withIds)}},"$db":"test"}""");
    }

    public async Task<List<string>> Find(string filter)
    {
        var reply = await Run($$"""{"find":"things","filter":{{filter}},"projection":{"_id":1},"batchSize":10000,"$db":"test"}""");
        return [.. reply["cursor"]!["firstBatch"]!.AsArray().Select(found => (string)found!["_id"]!)];
    }

    /// <summary>Updates a document that matches, or upserts if there is none. Returns the new document; null if MongoDB refuses.</summary>
    public async Task<JsonObject?> Update(UpdateCase sample)
    {
        await Run("""{"delete":"things","deletes":[{"q":{},"limit":0}],"$db":"test"}""");
        if (sample.Document is not null)
        {
            await Run($$"""{"insert":"things","documents":[{{sample.Document}}],"$db":"test"}""");
        }

        var reply = await Send($$"""
            {"findAndModify":"things","query":{{sample.Where}},"update":{{sample.Update}},"arrayFilters":{{sample.ArrayFilters}},
             "upsert":true,"new":true,"fields":{"_id":0},"$db":"test"}
            """);
        return reply["value"]?.AsObject();
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await process.DisposeAsync();
    }

    private async Task<JsonObject> Run(string command)
    {
        var reply = await Send(command);
        Assert.True(reply["errmsg"] is null && reply["writeErrors"] is null, $"MongoDB answers {reply.ToJsonString()} to {command}");
        return reply;
    }

    private async Task<JsonObject> Send(string command)
    {
        byte[] message = [.. new byte[HeaderBytes], .. Bson.Encode(JsonElement.Parse(command))];
        BinaryPrimitives.WriteInt32LittleEndian(message, message.Length);
        BinaryPrimitives.WriteInt32LittleEndian(message.AsSpan(12), OpMsg);
        await _client.GetStream().WriteAsync(message, Cancelled);

        var header = new byte[HeaderBytes];
        await _client.GetStream().ReadExactlyAsync(header, Cancelled);
        var body = new byte[BinaryPrimitives.ReadInt32LittleEndian(header) - HeaderBytes];
        await _client.GetStream().ReadExactlyAsync(body, Cancelled);
        return Bson.Decode(body);
    }
}
