namespace RestReplicas.Storage.Constraints;

/// <summary>A document that cannot be written, because it would break a unique index.</summary>
/// <param name="Id">The document's id.</param>
/// <param name="Index">The name of the index.</param>
/// <param name="Holder">The id of the other document with the value; null if the document has too many values.</param>
public sealed record Conflict(string Id, string Index, string? Holder)
{
    /// <summary>Returns a conflict of documents that are changed together, judged by the state after all changes; null if none.</summary>
    internal static (IndexedDocument Document, Conflict Conflict)? FirstOf(IReadOnlyList<IndexedDocument> documents, HolderFinder holders)
    {
        foreach (var found in WithHolders(documents, holders).Concat(Among(documents)))
        {
            return found;
        }

        return null;
    }

    /// <summary>
    /// Returns the documents to leave out, so that the others have no conflict. Each of them wants a value that its holder has after the
    /// others are changed. If two want a free value, the first one gets it, unless it is left out for another value.
    /// </summary>
    internal static List<Conflict> ToLeaveOut(IEnumerable<IndexedDocument> changed, HolderFinder holders)
    {
        var documents = changed.ToList();
        var accepted = new AcceptedDocuments(holders);
        WithoutConflicts(documents, holders).ForEach(accepted.Add);

        // A document may have lost a value to another one that was left out afterwards.
        while (true)
        {
            var rest = documents.Where(document => !accepted.Contains(document)).ToList();
            var conflicts = rest.Select(accepted.AddOrRefuse).OfType<Conflict>().ToList();
            if (conflicts.Count == rest.Count)
            {
                return conflicts;
            }
        }
    }

    /// <summary>A document that is left out keeps its values, which may cause more conflicts.</summary>
    private static List<IndexedDocument> WithoutConflicts(IReadOnlyList<IndexedDocument> documents, HolderFinder holders)
    {
        var rest = documents.ToList();
        while (true)
        {
            var found = WithHolders(rest, holders).ToList() is [_, ..] blocked ? blocked : [.. Among(rest).Take(1)];
            if (found is [])
            {
                return rest;
            }

            rest = [.. rest.Except(found.Select(each => each.Document))];
        }
    }

    /// <summary>Finds the documents that want a value which its holder keeps.</summary>
    private static IEnumerable<(IndexedDocument Document, Conflict Conflict)> WithHolders(
        IReadOnlyList<IndexedDocument> documents, HolderFinder holders)
    {
        Dictionary<(string Collection, string Id), IndexedDocument>? changed = null;
        foreach (var document in documents)
        {
            foreach (var (entry, index) in document.UniqueEntries)
            {
                if (holders.OtherHolder(document, entry) is not { } holder)
                {
                    continue;
                }

                changed ??= documents.ToDictionary(each => (each.Collection, each.Id));
                if (!changed.TryGetValue((document.Collection, holder), out var changedHolder) || changedHolder.Wants(entry))
                {
                    yield return (document, new Conflict(document.Id, index, holder));
                    break;
                }
            }
        }
    }

    /// <summary>Finds the documents that want the same value as an earlier one.</summary>
    private static IEnumerable<(IndexedDocument Document, Conflict Conflict)> Among(IReadOnlyList<IndexedDocument> documents)
    {
        var wanted = new Dictionary<UniqueEntry, string>();
        foreach (var document in documents is [_] ? [] : documents)
        {
            foreach (var (entry, index) in document.UniqueEntries)
            {
                if (!wanted.TryAdd(entry, document.Id))
                {
                    yield return (document, new Conflict(document.Id, index, wanted[entry]));
                }
            }
        }
    }

    /// <summary>Documents of one collection that can be changed together.</summary>
    private sealed class AcceptedDocuments(HolderFinder holders)
    {
        private readonly HashSet<string> _ids = [];
        private readonly Dictionary<UniqueEntry, string> _newHolders = [];

        public bool Contains(IndexedDocument document) => _ids.Contains(document.Id);

        public void Add(IndexedDocument document)
        {
            _ids.Add(document.Id);
            foreach (var (entry, _) in document.UniqueEntries)
            {
                _newHolders.Add(entry, document.Id);
            }
        }

        /// <summary>Adds a document whose values are free after the accepted changes. Otherwise returns its conflict.</summary>
        public Conflict? AddOrRefuse(IndexedDocument document)
        {
            foreach (var (entry, index) in document.UniqueEntries)
            {
                if ((_newHolders.GetValueOrDefault(entry) ?? UnchangedHolder(document, entry)) is { } holder)
                {
                    return new Conflict(document.Id, index, holder);
                }
            }

            Add(document);
            return null;
        }

        private string? UnchangedHolder(IndexedDocument document, UniqueEntry entry) =>
            holders.OtherHolder(document, entry) is { } id && !_ids.Contains(id) ? id : null;
    }
}
