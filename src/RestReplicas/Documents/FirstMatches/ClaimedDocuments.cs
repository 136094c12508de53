using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.FirstMatches;

/// <summary>
/// The documents that updates of a first match have chosen on this node, as these updates will leave them. Other searches judge by that
/// whether to skip them. Each update tests its document again under that document's lock.
/// </summary>
internal sealed class ClaimedDocuments
{
    private readonly Dictionary<string, Dictionary<string, StoredDocument>> _collections = [];

    public StoredDocument[] In(string collection)
    {
        lock (_collections)
        {
            return _collections.TryGetValue(collection, out var claims) ? [.. claims.Values] : [];
        }
    }

    /// <summary>Returns null if the claim holds; otherwise the document as the earlier claim will leave it.</summary>
    public StoredDocument? Claim(string collection, StoredDocument updated)
    {
        lock (_collections)
        {
            var claims = CollectionsMarshal.GetValueRefOrAddDefault(_collections, collection, out _) ??= [];
            return claims.TryAdd(updated.Id, updated) ? null : claims[updated.Id];
        }
    }

    public void Release(string collection, string id)
    {
        lock (_collections)
        {
            var claims = _collections[collection];
            claims.Remove(id);
            if (claims.Count == 0)
            {
                _collections.Remove(collection);
            }
        }
    }
}
