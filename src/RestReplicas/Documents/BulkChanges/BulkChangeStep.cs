using RestReplicas.Storage.Constraints;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>
/// The changes of some documents of a bulk change, which are one log entry: the documents between two positions, and the holders of
/// values that these need (<see cref="HolderSearch"/>).
/// </summary>
/// <param name="after">The position after which the step begins.</param>
public sealed class BulkChangeStep(QueryPosition after)
{
    private readonly SortedDictionary<string, StepItem> _items = new(StringComparer.Ordinal);
    private readonly string _afterId = after.Id;
    private List<Conflict> _conflicts = [];

    public IReadOnlyList<Change> Changes => [.. _items.Values.Select(item => item.Change).OfType<Change>()];

    /// <summary>The documents between the step's positions that are changed.</summary>
    internal IEnumerable<StepItem> ChangedItems => ItemsThrough(End.Id).Where(item => item.Change is not null);

    /// <summary>The counts of this step. A holder that is left out is not counted, because its own step counts it.</summary>
    public Tally Tally
    {
        get
        {
            var between = TallyThrough(End.Id);
            var invalid = _items.Values.Count(item => item.IsInvalid);
            var deleted = _items.Values.Count(item => item.Change is Change.Delete);
            return between with { Counts = between.Counts with { Changed = Changed, Invalid = invalid, Deleted = deleted } };
        }
    }

    /// <summary>The number of documents that the step changes.</summary>
    public int Changed => _items.Values.Count(item => item.Change is not null);

    /// <summary>Whether no document was added yet.</summary>
    public bool IsEmpty => _items.Count == 0;

    /// <summary>The position after which the next step begins.</summary>
    public QueryPosition End { get; private set; } = after;

    /// <summary>Whether no document of the bulk change follows.</summary>
    public bool IsLast { get; private set; }

    /// <summary>Whether the step takes or releases unique values, which decide about the conflicts of other documents.</summary>
    internal bool AffectsLaterSteps => _items.Values.Any(item => item.MovesValues);

    internal StepSize Size { get; private set; }

    internal List<IndexedDocument> IndexedDocuments => [.. _items.Values.Select(item => item.IndexedDocument).OfType<IndexedDocument>()];

    /// <summary>Counts the documents from the beginning of the step up to an id.</summary>
    internal Tally TallyThrough(string id)
    {
        var items = ItemsThrough(id).ToList();
        var conflicts = _conflicts.FindAll(conflict => IsBetween(conflict.Id, id));
        var counts = new BulkCounts(
            Changed: items.Count(item => item.Change is not null),
            Skipped: items.Count(item => item.IsSkipped),
            Kept: items.Count(item => item.IsKept),
            Invalid: items.Count(item => item.IsInvalid),
            conflicts.Count);
        return new(counts)
        {
            Unfit = [.. UnfitThrough(id).Take(Tally.MaxNamed)],
            Conflicting = [.. conflicts.Take(Tally.MaxNamed)],
        };
    }

    internal IEnumerable<UnfitDocument> UnfitThrough(string id) =>
        ItemsThrough(id).Where(item => item.Reason is not null).Select(item => new UnfitDocument(item.Document.Id, item.Reason!));

    internal bool Contains(string id) => _items.ContainsKey(id);

    internal void Add(StepItem item)
    {
        _items.Add(item.Document.Id, item);
        Size = Size.Add(item.Size);
    }

    internal void EndWith(StoredDocument document) => End = new QueryPosition([], document.Id);

    /// <summary>Ends the step where the page ends, whose documents were all added. The page may have read past its last match.</summary>
    internal void EndWith(QueryResult.Page page)
    {
        End = page.Next ?? End;
        IsLast = page.Next is null;
    }

    internal void LeaveOut(List<Conflict> conflicts)
    {
        _conflicts = conflicts;
        conflicts.ForEach(conflict => _items.Remove(conflict.Id));
    }

    private IEnumerable<StepItem> ItemsThrough(string lastId) => _items.Values.Where(item => IsBetween(item.Document.Id, lastId));

    private bool IsBetween(string id, string lastId) => string.CompareOrdinal(id, _afterId) > 0 && string.CompareOrdinal(id, lastId) <= 0;
}
