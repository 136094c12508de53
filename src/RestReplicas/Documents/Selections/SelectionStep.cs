using RestReplicas.Storage;
using RestReplicas.Storage.Lists;

namespace RestReplicas.Documents.Selections;

/// <summary>The changes of some documents of a selection, which are one log entry.</summary>
/// <param name="after">The position after which the step begins.</param>
public sealed class SelectionStep(ListPosition after)
{
    private readonly List<Change> _changes = [];
    private readonly List<StoredDocument> _documents = [];

    public IReadOnlyList<Change> Changes => _changes;

    /// <summary>The documents that are changed, as they were read.</summary>
    public IReadOnlyList<StoredDocument> Documents => _documents;

    /// <summary>The number of documents that the operation skipped.</summary>
    public int Skipped { get; private set; }

    /// <summary>The size of the new documents.</summary>
    public long Bytes { get; private set; }

    /// <summary>Whether no document was added yet.</summary>
    public bool IsEmpty { get; private set; } = true;

    /// <summary>The position after which the next step begins.</summary>
    public ListPosition End { get; private set; } = after;

    /// <summary>Whether no document of the selection follows.</summary>
    public bool IsLast { get; private set; }

    internal void Add(StoredDocument document, SelectionOperation.Decision decision)
    {
        IsEmpty = false;
        End = new ListPosition([], document.Id);
        if (decision.IsSkipped)
        {
            Skipped++;
        }

        if (decision.Change is { } change)
        {
            _changes.Add(change);
            _documents.Add(document);
            Bytes += (change as Change.Put)?.Body.Length ?? 0;
        }
    }

    /// <summary>Ends the step where the page ends, whose documents were all added. The page may have read past its last match.</summary>
    internal void EndWith(ListResult.Page page)
    {
        End = page.Next ?? End;
        IsLast = page.Next is null;
    }
}
