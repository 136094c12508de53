using MongoDB.Bson;
using MongoDB.Driver;
using RestReplicas.Tests.ReferenceModel.Generated;

namespace RestReplicas.Tests.Harness;

/// <summary>A process of MongoDB with one collection.</summary>
internal sealed class MongoDbServer(ChildProcess process, int port) : IAsyncDisposable
{
    private const string Name = "things";

    private readonly MongoClient _client = new($"mongodb://127.0.0.1:{port}/?directConnection=true");

    private IMongoDatabase Database => _client.GetDatabase("test");

    private IMongoCollection<BsonDocument> Things => Database.GetCollection<BsonDocument>(Name);

    public static async Task<MongoDbServer> Start(string folder)
    {
        Assert.SkipWhen(Needs.Find("mongod") is null, "mongod is not on the PATH. docs/contribute/campaigns.md says where to get it.");
        var port = Ports.Free();
        var data = Directory.CreateDirectory(Path.Combine(folder, "mongodb")).FullName;
        var process = new ChildProcess("mongod", ["--bind_ip", "127.0.0.1", "--port", $"{port}", "--nounixsocket", "--dbpath", data]);
        var server = new MongoDbServer(process, port);
        try
        {
            await process.WaitForLine("Waiting for connections");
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
        await Database.DropCollectionAsync(Name, Cancelled);
        var withIds = documents.Select(document => ToBson(document.Json).AsBsonDocument.Add("_id", document.Id));
        await Things.InsertManyAsync(withIds, cancellationToken: Cancelled);
    }

    public async Task<List<string>> Find(string filter)
    {
        var found = await Things.Find(Parse(filter).AsBsonDocument).Project("{ _id: 1 }").ToListAsync(Cancelled);
        return found.ConvertAll(document => document["_id"].AsString);
    }

    /// <summary>Updates a document that matches, or upserts if there is none. Returns the new document; null if MongoDB refuses.</summary>
    public async Task<JsonObject?> Update(UpdateCase sample)
    {
        await Things.DeleteManyAsync(FilterDefinition<BsonDocument>.Empty, Cancelled);
        if (sample.Document is not null)
        {
            await Things.InsertOneAsync(Parse(sample.Document).AsBsonDocument, cancellationToken: Cancelled);
        }

        // The command leaves all checks to the server, whose decisions are compared.
        var command = new BsonDocument
        {
            ["findAndModify"] = Name,
            ["query"] = Parse(sample.Where),
            ["update"] = Parse(sample.Update),
            ["arrayFilters"] = Parse(sample.ArrayFilters),
            ["upsert"] = true,
            ["new"] = true,
            ["fields"] = new BsonDocument("_id", 0),
        };
        try
        {
            var reply = await Database.RunCommandAsync<BsonDocument>(command, cancellationToken: Cancelled);
            return JsonSerializer.SerializeToNode(BsonTypeMapper.MapToDotNetValue(reply["value"]))?.AsObject();
        }
        catch (MongoCommandException)
        {
            return null;
        }
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await process.DisposeAsync();
    }

    private static BsonValue Parse(string json) => ToBson(JsonElement.Parse(json));

    /// <summary>
    /// Sorts the fields of objects by name, because their order matters only to MongoDB. The driver's parser would also take operators such
    /// as <c>$regex</c> for Extended JSON.
    /// </summary>
    private static BsonValue ToBson(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => new BsonDocument(value.EnumerateObject()
            .OrderBy(field => field.Name, StringComparer.Ordinal)
            .Select(field => new BsonElement(field.Name, ToBson(field.Value)))),
        JsonValueKind.Array => new BsonArray(value.EnumerateArray().Select(ToBson)),
        JsonValueKind.String => value.GetString(),
        JsonValueKind.Number when value.TryGetInt64(out var whole) => whole,
        JsonValueKind.Number => value.GetDouble(),
        JsonValueKind.Null => BsonNull.Value,
        _ => value.GetBoolean(),
    };
}
