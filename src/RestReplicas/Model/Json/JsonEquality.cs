namespace RestReplicas.Model.Json;

/// <summary>Compares two JSON texts by the bytes of <see cref="CanonicalWriter"/>, whose rules are also those of RFC 6902 §4.6.</summary>
public static class JsonEquality
{
    /// <summary>Needs no budget, because the time is about proportional to the length of the texts.</summary>
    /// <exception cref="JsonException">The texts differ, and one is not JSON.</exception>
    public static bool AreEqual(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other)
    {
        if (one.SequenceEqual(other))
        {
            return true;
        }

        var budget = new WorkBudget(long.MaxValue);
        using var tree = new JsonTree();
        using var writer = new CanonicalWriter(tree, budget) { ComparesLongExponentsAsText = true };
        tree.TryParse(one, budget);
        writer.Append(JsonTree.Root);
        var endOfOne = writer.Written.Length;
        tree.TryParse(other, budget);
        writer.Append(JsonTree.Root);
        return !budget.IsSpent && writer.Written[..endOfOne].SequenceEqual(writer.Written[endOfOne..]);
    }
}
