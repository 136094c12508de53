using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>
/// Finds the documents that must be changed in one entry, because they take values of unique indexes from each other. A holder joins the
/// step of the document that needs its value, wherever its id is. So the result depends on no cursor, and on nothing that a leader knows.
/// </summary>
/// <param name="blocked">See <see cref="StepBounds.Blocked"/>.</param>
/// <param name="limit">The size of the largest group.</param>
internal sealed class HolderSearch(
    DocumentReader reader, BulkChange bulkChange, StepConstraints constraints, HashSet<string> blocked, StepSize limit)
{
    /// <summary>
    /// Returns a document with the holders of its values, the holders of theirs, and so on. Returns it alone if one of them is not
    /// changed by the request, or if they are too many: its step then finds the conflict.
    /// </summary>
    /// <param name="isInStep">Whether a document is in the step already.</param>
    public List<StepItem> GroupOf(StepItem first, Predicate<string> isInStep)
    {
        if (first.IndexedDocument is null || !bulkChange.Operation.CanChangeInAnyOrder || blocked.Contains(first.Document.Id))
        {
            return [first];
        }

        List<StepItem> group = [first];
        var neededBy = new Dictionary<string, string?> { [first.Document.Id] = null };
        var size = first.Size;
        for (var i = 0; i < group.Count; i++)
        {
            var id = group[i].Document.Id;
            foreach (var holderId in reader.FindHolders(group[i].IndexedDocument!).Where(other => !isInStep(other)))
            {
                if (!neededBy.TryAdd(holderId, id))
                {
                    continue;
                }

                if (Decide(holderId) is not { IndexedDocument: not null } holder || size.Add(holder.Size).Exceeds(limit))
                {
                    Block(id, neededBy);
                    return [first];
                }

                group.Add(holder);
                size = size.Add(holder.Size);
            }
        }

        return group;
    }

    /// <summary>Returns null if the bulk change does not have the document.</summary>
    private StepItem? Decide(string id) =>
        !blocked.Contains(id) && reader.FindMatch(bulkChange.Query, id) is { } document ? constraints.Decide(document) : null;

    /// <summary>
    /// Remembers the first half of the chain that led to a failure, so that a long chain is not searched again from each of its
    /// documents. The second half may fit into an entry, and then a second request restores more.
    /// </summary>
    private void Block(string lastId, Dictionary<string, string?> neededBy)
    {
        var chain = new Stack<string>();
        for (var id = lastId; id is not null; id = neededBy[id])
        {
            chain.Push(id);
        }

        blocked.UnionWith(chain.Take(Math.Max(1, chain.Count / 2)));
    }
}
