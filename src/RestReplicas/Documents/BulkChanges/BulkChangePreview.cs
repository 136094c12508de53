using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>One page of the documents that a bulk change would change, and of those that it would skip.</summary>
/// <param name="maxBytes">The size at which the page is full. The names of skipped documents count, too.</param>
public sealed class BulkChangePreview(BulkChange bulkChange, long maxBytes)
{
    private readonly List<StoredDocument> _documents = [];
    private readonly List<string> _deleted = [];
    private readonly List<UnfitDocument> _skipped = [];

    /// <summary>The approximate size of the documents and the names.</summary>
    public long Bytes { get; private set; }

    public MatchSearch Search { get; } = new();

    /// <summary>The counts that the change would have for the documents of this page.</summary>
    public Tally Tally { get; private set; } = Tally.None;

    /// <summary>All documents of this page that would be skipped.</summary>
    public IReadOnlyList<UnfitDocument> Skipped => _skipped;

    /// <summary>The ids of this page's documents that would be deleted. The page's items are those that would be written.</summary>
    public IReadOnlyList<string> Deleted => _deleted;

    /// <summary>The position after which the next page begins; null if this is the last.</summary>
    public QueryPosition? Next { get; private set; } = bulkChange.Start;

    /// <summary>False if the page has ended for lack of time.</summary>
    public bool IsFull => Next is null || Missing <= 0 || Bytes > maxBytes;

    internal int Missing => bulkChange.MaxDocuments - Listed;

    private int Listed => _documents.Count + _deleted.Count;

    internal bool HasAdvanced { get; private set; }

    public QueryResult.Page ToPage() => new(_documents, Next, Search.Cost)
    {
        Count = new MatchCount(_documents.Count, IsExact: Next is null && bulkChange.Query.After is null),
    };

    /// <summary>Adds the step that follows <see cref="Next"/>, as far as the page has room.</summary>
    internal void Add(BulkChangeStep step)
    {
        HasAdvanced = true;
        var lastId = Next!.Id;
        foreach (var (document, change) in step.ChangedItems)
        {
            Bytes += change is Change.Delete ? document.Id.Length : document.Body.Length;
            if (Listed > 0 && Bytes > maxBytes)
            {
                Count(step, lastId);
                Next = new QueryPosition([], lastId);
                return;
            }

            if (change is Change.Delete)
            {
                _deleted.Add(document.Id);
            }
            else
            {
                _documents.Add(document);
            }

            lastId = document.Id;
        }

        Count(step, step.End.Id);
        Next = step.IsLast ? null : step.End;
    }

    private void Count(BulkChangeStep step, string lastId)
    {
        Tally = Tally.Add(step.TallyThrough(lastId));
        foreach (var skipped in step.UnfitThrough(lastId))
        {
            _skipped.Add(skipped);
            Bytes += skipped.Id.Length + skipped.Reason.Length;
        }
    }
}
