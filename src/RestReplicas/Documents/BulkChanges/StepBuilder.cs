using RestReplicas.Common;
using RestReplicas.Documents.Patches;
using RestReplicas.Model.Json;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>
/// Fills one step with the documents of pages. A step is one log entry and delays the writes behind it, so its <see cref="StepSize"/> and
/// the time to compute it are limited. Documents that stay as they are take only time.
/// </summary>
internal sealed class StepBuilder
{
    /// <summary>The time to decide about the documents of a page, and the time within which another page is begun.</summary>
    private static readonly TimeSpan MaxTime = TimeSpan.FromMilliseconds(100);

    private readonly Deadline _lastPage;
    private readonly StepBounds _bounds;
    private readonly StepSize _limit;
    private readonly StepConstraints _constraints;
    private readonly HolderSearch _holders;

    public StepBuilder(DocumentReader reader, BulkChange bulkChange, StepBounds bounds, DocumentOptions limits)
    {
        var limit = StepSize.OfStep(limits);
        _limit = limit with { Documents = Math.Min(limit.Documents, bounds.MaxDocuments) };
        _bounds = bounds;
        _lastPage = Deadline.After(BulkChangeReader.TimeToRead(bounds.Deadline, MaxTime));
        _constraints = new StepConstraints(reader, bulkChange, bounds);
        _holders = new HolderSearch(reader, bulkChange, _constraints, bounds.Blocked, StepSize.OfBatch(limits));
        Step = new BulkChangeStep(bounds.After);
    }

    public BulkChangeStep Step { get; }

    public int MaxDocuments => _limit.Documents;

    /// <summary>Adds the page that follows the step's end. Returns whether the step is complete.</summary>
    /// <exception cref="WorkBudgetException">The step's first document alone takes more work than is left.</exception>
    public bool Add(QueryResult.Page page)
    {
        var isComplete = !TryAddAll(page) || Step.IsLast || Step.Size.Documents >= MaxDocuments || _lastPage.IsOver;
        if (isComplete)
        {
            Step.LeaveOut(_constraints.FindConflicts(Step.IndexedDocuments));
        }

        return isComplete;
    }

    private bool TryAddAll(QueryResult.Page page)
    {
        var deadline = Deadline.After(MaxTime);
        try
        {
            foreach (var document in page.Items)
            {
                if ((!Step.IsEmpty && deadline.IsOver) || !TryAdd(document))
                {
                    return false;
                }

                Step.EndWith(document);
            }
        }
        catch (WorkBudgetException) when (!Step.IsEmpty)
        {
            return false; // the next step begins with this document, and ends the request
        }

        Step.EndWith(page);
        return true;
    }

    private bool TryAdd(StoredDocument document)
    {
        // Most changes are about as large as their document, so this avoids computing them in vain.
        if (!HasRoomFor(new StepSize(Documents: 1, document.Body.Length, Taken: 0, Released: 0)))
        {
            return false;
        }

        if (Step.Contains(document.Id))
        {
            return true;
        }

        var group = _holders.GroupOf(_constraints.Decide(document), isInStep: id => Step.Contains(id) || _bounds.Assumed.ContainsKey(id));
        if (!HasRoomFor(group.Aggregate(default(StepSize), (size, item) => size.Add(item.Size))))
        {
            return false;
        }

        group.ForEach(Step.Add);
        return true;
    }

    private bool HasRoomFor(StepSize more) => Step.Size.Documents == 0 || !Step.Size.Add(more).Exceeds(_limit);
}
