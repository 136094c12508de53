namespace RestReplicas.Storage.Constraints;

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
    /// Returns the documents to leave out, so that the others have no conflict. Each of them wants a value that its holder has after the
    /// others are changed. If two want a free value, the first one gets it, unless it is left out for another value.
    /// </summary>
    internal static List<Conflict> ToLeaveOut(IEnumerable<Claimant> changed, HolderFinder holders)
    {
        var claimants = changed.ToList();
        var accepted = new AcceptedClaimants(holders);
        WithoutConflicts(claimants, holders).ForEach(accepted.Add);

        // A document may have lost a value to another one that was left out afterwards.
        while (true)
        {
            var rest = claimants.Where(claimant => !accepted.Contains(claimant)).ToList();
            var conflicts = rest.Select(accepted.AddOrRefuse).OfType<Conflict>().ToList();
            if (conflicts.Count == rest.Count)
            {
                return conflicts;
            }
        }
    }

    /// <summary>A document that is left out keeps its values, which may cause more conflicts.</summary>
    private static List<Claimant> WithoutConflicts(IReadOnlyList<Claimant> claimants, HolderFinder holders)
    {
        var rest = claimants.ToList();
        while (true)
        {
            var found = WithHolders(rest, holders).ToList() is [_, ..] blocked ? blocked : [.. Among(rest).Take(1)];
            if (found is [])
            {
                return rest;
            }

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

    /// <summary>Documents of one collection that can be changed together.</summary>
    private sealed class AcceptedClaimants(HolderFinder holders)
    {
        private readonly HashSet<string> _ids = [];
        private readonly Dictionary<Claim, string> _newHolders = [];

        public bool Contains(Claimant claimant) => _ids.Contains(claimant.Id);

        public void Add(Claimant claimant)
        {
            _ids.Add(claimant.Id);
            foreach (var (claim, _) in claimant.Claims)
            {
                _newHolders.Add(claim, claimant.Id);
            }
        }

        /// <summary>Adds a document whose values are free after the accepted changes. Otherwise returns its conflict.</summary>
        public Conflict? AddOrRefuse(Claimant claimant)
        {
            foreach (var (claim, index) in claimant.Claims)
            {
                if ((_newHolders.GetValueOrDefault(claim) ?? UnchangedHolder(claimant, claim)) is { } holder)
                {
                    return new Conflict(claimant.Id, index, holder);
                }
            }

            Add(claimant);
            return null;
        }

        private string? UnchangedHolder(Claimant claimant, Claim claim) =>
            holders.OtherHolder(claimant, claim) is { } id && !_ids.Contains(id) ? id : null;
    }
}
