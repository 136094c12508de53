using RestReplicas.Client;
using RestReplicas.Client.Sending;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Definitions;

/// <summary>An index as a node reports it.</summary>
/// <param name="State"><c>checking</c> and <c>failed</c> concern unique indexes; in the other states, the definition is in force.</param>
/// <param name="Progress">From 0 to 1.</param>
/// <param name="Ids">The documents that made a unique index fail.</param>
internal sealed record IndexStatus(Definition.Index Index, string State, double Progress, IReadOnlyList<string> Ids)
{
    public bool IsChecking => State == "checking";

    public bool HasFailed => State == "failed";
}

/// <summary>Reads and writes the indexes and the schema of one collection.</summary>
internal sealed class DefinitionRequests(ReplicaStore store, string collection, CancellationToken stop)
{
    public async Task<IReadOnlyList<IndexStatus>> ReadIndexes()
    {
        using var json = JsonDocument.Parse(await Get($"/v1/{collection}/_indexes"), ReadableJson.Document);
        return [.. json.RootElement.GetProperty("indexes").EnumerateArray().Select(StatusOf)];
    }

    /// <summary>Returns null if the collection has no schema.</summary>
    public async Task<Definition.Schema?> ReadSchema()
    {
        try
        {
            var schema = await Get(PathOf(Definition.SchemaName));
            return new(Encoding.UTF8.GetString(ReadableJson.Compact(schema.Span)));
        }
        catch (ReplicaStoreException refusal) when (refusal.Problem is "not-found")
        {
            return null;
        }
    }

    /// <summary>Defines or deletes. Afterwards, a unique index may still be checking the stored documents.</summary>
    public async Task Write(Definition definition)
    {
        var body = definition switch
        {
            Definition.Index index => index.ToBody(),
            Definition.Schema schema => schema.Json,
            _ => null,
        };
        var request = new Request(body is null ? HttpMethod.Delete : HttpMethod.Put, PathOf(definition.Name))
        {
            IdempotencyKey = Names.Create(),
            Body = Encoding.UTF8.GetBytes(body ?? ""),
        };
        try
        {
            await store.Send(request, stop);
        }
        catch (ReplicaStoreException refusal) when (definition is Definition.Removal && refusal.Problem == "not-found")
        {
            // It was deleted before.
        }
    }

    private static IndexStatus StatusOf(JsonElement index)
    {
        string[] ids = index.TryGetProperty("ids", out var named) ? [.. named.EnumerateArray().Select(id => id.GetString()!)] : [];
        return new(Definition.Index.Of(index), index.GetProperty("state").GetString()!, index.GetProperty("progress").GetDouble(), ids);
    }

    private string PathOf(string name) => name == Definition.SchemaName ? $"/v1/{collection}/{name}" : $"/v1/{collection}/_indexes/{name}";

    private async Task<ReadOnlyMemory<byte>> Get(string path)
    {
        var answer = await store.Send(new Request(HttpMethod.Get, path) { Consistency = ReadConsistency.Linearizable }, stop);
        return answer.Body;
    }
}
