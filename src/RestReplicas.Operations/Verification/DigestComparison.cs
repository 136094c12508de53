namespace RestReplicas.Operations.Verification;

/// <summary>Compares the digests of the nodes' whole state. At the same index, they must be equal.</summary>
internal static class DigestComparison
{
    /// <summary>How long to wait until all nodes have the same index. While other clients write, that may never happen.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(3);

    public static async Task<IReadOnlyList<string>> Disagreements(Target node)
    {
        List<string> found = [];
        await Polling.Until(
            async () =>
            {
                var cluster = JsonSerializer.Deserialize<Cluster>(await node.Http.GetStringAsync("cluster"), JsonSerializerOptions.Web)!;
                var nodes = cluster.Nodes.Where(n => n.Digest is not null).ToList();
                found = [.. Compare(nodes)];
                return found.Count > 0 || nodes.DistinctBy(n => n.Digest!.Index).Count() <= 1;
            },
            Limit);
        return found;
    }

    /// <param name="nodes">The nodes that have a digest.</param>
    private static IEnumerable<string> Compare(List<Node> nodes)
    {
        foreach (var node in nodes.Where(n => n.Damage is not null))
        {
            yield return $"{node.Name} says that its state is damaged: {node.Damage}";
        }

        foreach (var comparable in nodes.GroupBy(n => (n.Digest!.Index, n.Digest.Version)))
        {
            if (comparable.DistinctBy(n => n.Digest!.Sum).Count() > 1)
            {
                var sums = string.Join(", ", comparable.Select(n => $"{n.Name} {n.Digest!.Sum}"));
                yield return $"nodes hold different states at index {comparable.Key.Index}: {sums}";
            }
        }
    }

    private sealed record Cluster(IReadOnlyList<Node> Nodes);

    private sealed record Node(string Name, string? Damage, Digest? Digest);

    private sealed record Digest(long Index, int Version, string Sum);
}
