namespace RestReplicas.Documents.FirstMatches;

/// <summary>
/// The documents that updates of a first match have chosen on this node, and not written yet. Other searches skip them. This only saves
/// work: each update tests its document again under that document's lock.
/// </summary>
internal sealed class ClaimedDocuments
{
    private readonly Dictionary<string, HashSet<string>> _ids = [];

    public string[] In(string collection)
    {
        lock (_ids)
        {
            return [.. _ids.GetValueOrDefault(collection) ?? []];
        }
    }

    /// <summary>Returns false if the document is claimed already.</summary>
    public bool TryClaim(string collection, string id)
    {
        lock (_ids)
        {
            var ids = CollectionsMarshal.GetValueRefOrAddDefault(_ids, collection, out _) ??= [];
            return ids.Add(id);
        }
    }

    public void Release(string collection, string id)
    {
        lock (_ids)
        {
            var ids = _ids[collection];
            ids.Remove(id);
            if (ids.Count == 0)
            {
                _ids.Remove(collection);
            }
        }
    }
}
