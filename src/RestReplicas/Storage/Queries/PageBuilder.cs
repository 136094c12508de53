using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Queries;

/// <summary>Takes the matches of a query in their order: it skips those of the offset, and keeps a page of the others.</summary>
internal sealed class PageBuilder(DocumentQuery query, long maxBytes)
{
    private long _bytes;

    public List<StoredDocument> Items { get; } = [];

    /// <summary>The number of matches so far, including the skipped ones.</summary>
    public int Matches { get; private set; }

    public bool IsSkipping => Matches < query.Offset;

    /// <summary>The number of further matches that would fill the page.</summary>
    public int Missing => query.Offset + query.Limits.Documents - Matches;

    /// <summary>The position after which the next page begins; null until this one has had no room for a document.</summary>
    public QueryPosition? Next { get; private set; }

    public void Skip() => Matches++;

    /// <summary>Ends the page if it is full. The caller has a further document, which may match.</summary>
    public bool EndsBeforeNext()
    {
        if (Missing == 0)
        {
            End();
        }

        return Next is not null;
    }

    /// <summary>Adds a verified document. Returns false, and ends the page, if the page has no room for it.</summary>
    public bool TryAdd(DocumentRow row, in ListedDocument document)
    {
        _bytes += document.Body.Length;
        if (Items.Count > 0 && _bytes > maxBytes)
        {
            End();
            return false;
        }

        var stored = row.ToDocument(document);
        Items.Add(stored);
        Matches++;
        return true;
    }

    private void End() => Next = query.Order.PositionOf(Items[^1].ToListed());
}
