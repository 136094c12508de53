using RestReplicas.Storage;
using RestReplicas.Storage.Lists;
using RestReplicas.Storage.Rules;

namespace RestReplicas.Documents.Selections;

/// <summary>The changes of some documents of a selection, which are one log entry.</summary>
/// <param name="after">The position after which the step begins.</param>
public sealed class SelectionStep(ListPosition after)
{
    private readonly List<StepItem> _items = [];
    private List<Conflict> _conflicts = [];
    private long _values;

    public IReadOnlyList<Change> Changes => [.. _items.Select(item => item.Change).OfType<Change>()];

    /// <summary>The documents that are changed, as they were read.</summary>
    public IEnumerable<StoredDocument> Documents => _items.Where(item => item.Change is not null).Select(item => item.Document);

    public Tally Tally => TallyThrough(End.Id);

    /// <summary>The size of the new documents.</summary>
    public long Bytes { get; private set; }

    /// <summary>Whether no document was added yet.</summary>
    public bool IsEmpty { get; private set; } = true;

    /// <summary>The position after which the next step begins.</summary>
    public ListPosition End { get; private set; } = after;

    /// <summary>Whether no document of the selection follows.</summary>
    public bool IsLast { get; private set; }

    internal List<Claimant> Claimants => [.. _items.Select(item => item.Claimant).OfType<Claimant>()];

    /// <summary>Counts the documents up to an id.</summary>
    internal Tally TallyThrough(string id)
    {
        var items = _items.FindAll(item => string.CompareOrdinal(item.Document.Id, id) <= 0);
        var conflicts = _conflicts.FindAll(conflict => string.CompareOrdinal(conflict.Id, id) <= 0);
        var invalid = items.Count(item => item.IsInvalid);
        return new(items.Count(item => item.IsSkipped), invalid, conflicts.Count, [.. conflicts.Take(Tally.MaxNamed)]);
    }

    /// <summary>Returns false, and adds nothing, if the step would concern too many values of unique indexes.</summary>
    internal bool TryAdd(StepItem item)
    {
        if (!IsEmpty && _values + item.Values > UniqueDefinition.MaxValuesInEntry)
        {
            return false;
        }

        IsEmpty = false;
        End = new ListPosition([], item.Document.Id);
        Bytes += (item.Change as Change.Put)?.Body.Length ?? 0;
        _values += item.Values;
        _items.Add(item);
        return true;
    }

    /// <summary>Ends the step where the page ends, whose documents were all added. The page may have read past its last match.</summary>
    internal void EndWith(ListResult.Page page)
    {
        End = page.Next ?? End;
        IsLast = page.Next is null;
    }

    internal void LeaveOut(List<Conflict> conflicts)
    {
        _conflicts = conflicts;
        var ids = conflicts.Select(conflict => conflict.Id).ToHashSet();
        _items.RemoveAll(item => ids.Contains(item.Document.Id));
    }
}
