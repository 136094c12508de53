namespace RestReplicas.Storage.Rules;

/// <summary>A document that cannot be written, because it would break a unique index.</summary>
/// <param name="Index">The name of the index.</param>
/// <param name="Holder">The id of the other document with the value; null if the document has too many values.</param>
public sealed record Conflict(string Id, string Index, string? Holder)
{
    /// <summary>Returns a conflict of documents that are changed together, judged by the state after all changes; null if none.</summary>
    internal static (Claimant Claimant, Conflict Conflict)? FirstOf(IReadOnlyList<Claimant> claimants, HolderFinder holders)
    {
        foreach (var found in WithHolders(claimants, holders).Concat(Among(claimants)))
        {
            return found;
        }

        return null;
    }

    /// <summary>
    /// Returns the documents to leave out, so that the others have no conflict. A document that is left out keeps its values, which may
    /// cause more conflicts. If two want a free value, the first one gets it.
    /// </summary>
    internal static List<Conflict> ToLeaveOut(IEnumerable<Claimant> claimants, HolderFinder holders)
    {
        var rest = claimants.ToList();
        var conflicts = new List<Conflict>();
        while (true)
        {
            var found = WithHolders(rest, holders).ToList() is [_, ..] blocked ? blocked : [.. Among(rest).Take(1)];
            if (found is [])
            {
                return [.. conflicts.OrderBy(conflict => conflict.Id, StringComparer.Ordinal)];
            }

            conflicts.AddRange(found.Select(each => each.Conflict));
            rest = [.. rest.Except(found.Select(each => each.Claimant))];
        }
    }

    /// <summary>Finds the documents that want a value which its holder keeps.</summary>
    private static IEnumerable<(Claimant Claimant, Conflict Conflict)> WithHolders(IReadOnlyList<Claimant> claimants, HolderFinder holders)
    {
        Dictionary<(string Collection, string Id), Claimant>? changed = null;
        foreach (var claimant in claimants)
        {
            foreach (var (claim, index) in claimant.Claims)
            {
                if (holders.OtherHolder(claimant, claim) is not { } holder)
                {
                    continue;
                }

                changed ??= claimants.ToDictionary(each => (each.Collection, each.Id));
                if (!changed.TryGetValue((claimant.Collection, holder), out var changedHolder) || changedHolder.Wants(claim))
                {
                    yield return (claimant, new Conflict(claimant.Id, index, holder));
                    break;
                }
            }
        }
    }

    /// <summary>Finds the documents that want the same value as an earlier one.</summary>
    private static IEnumerable<(Claimant Claimant, Conflict Conflict)> Among(IReadOnlyList<Claimant> claimants)
    {
        var wanted = new Dictionary<Claim, string>();
        foreach (var claimant in claimants is [_] ? [] : claimants)
        {
            foreach (var (claim, index) in claimant.Claims)
            {
                if (!wanted.TryAdd(claim, claimant.Id))
                {
                    yield return (claimant, new Conflict(claimant.Id, index, wanted[claim]));
                }
            }
        }
    }
}
