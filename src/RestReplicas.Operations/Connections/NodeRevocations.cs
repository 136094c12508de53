namespace RestReplicas.Operations.Connections;

/// <summary>The response to <c>GET /cluster/revocations</c>. The node refuses the keys of both lists.</summary>
internal sealed record NodeRevocations(IReadOnlyList<string> Stored, IReadOnlyList<string> Local)
{
    /// <summary>For each name, the beginnings of the hashes of the keys that the node accepts.</summary>
    public Dictionary<string, string[]> Valid { get; init; } = [];

    public string[] ValidOf(string name) => Valid.GetValueOrDefault(name) ?? [];
}
