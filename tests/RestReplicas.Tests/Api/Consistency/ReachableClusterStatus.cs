namespace RestReplicas.Tests.Api.Consistency;

internal static class ReachableClusterStatus
{
    /// <summary>What a node says of its cluster, once it has reached all nodes: who is busy for a second counts as not reached.</summary>
    public static async Task<JsonElement> Of(WebNode node)
    {
        var cluster = default(JsonElement);
        await Eventually.Holds(
            async () =>
            {
                cluster = (await node.Get("/cluster")).Is(200).Json;
                return cluster.GetProperty("nodes").EnumerateArray().All(n => n.GetProperty("reachable").GetBoolean());
            });
        return cluster;
    }
}
