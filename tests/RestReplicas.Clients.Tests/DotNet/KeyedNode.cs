using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>One node that asks for a key, for tests that need collections with fixed names, or a key's name.</summary>
public sealed class KeyedNode() : ServedCluster(
    new() { Replicas = 1, RedisServers = 0, Settings = ApiKeys.Settings("shop", "read,write") })
{
    internal string ConnectionString => $"Endpoint={Urls[0]};Key={ApiKeys.Of("shop")};Timeout={Eventually.Limit}";

    internal ReplicaStore CreateStore() => new(ConnectionString);
}

/// <summary>The tests that share a <see cref="KeyedNode"/>.</summary>
[CollectionDefinition(Name)]
public sealed class KeyedNodeClients : ICollectionFixture<KeyedNode>
{
    public const string Name = "Clients of a node with a key";
}
