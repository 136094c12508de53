namespace RestReplicas.Storage.Lists;

// Adds up the documents of a list.
internal sealed partial class ListExecutor
{
    /// <summary>
    /// Adds up the documents that match. If an index finds them within the limits of a page, there is only one page. Otherwise pages are
    /// read in the order of ids.
    /// </summary>
    /// <param name="create">Creates an empty summary.</param>
    public SummaryPage Summarize(Func<Summary> create) => AddUp(create(), _planner.PlanCount()) ?? AddUp(create(), _planner.PlanIds())!;

    /// <summary>Null if the plan uses an index and exceeds a page: the next page could not continue in the order of ids.</summary>
    private SummaryPage? AddUp(Summary summary, ListPlan plan)
    {
        Begin(plan.Index);
        var rows = plan.Index is null ? _rows.InOrder(plan, isDescending: false, query.After) : _rows.Candidates(plan);
        var last = query.After;
        foreach (var row in rows)
        {
            if (IsSpent)
            {
                return Unfinished();
            }

            var document = Examine(row);
            var isNew = string.CompareOrdinal(document.Id, query.After?.Id) > 0;
            if (Matches(row, document) && isNew && !summary.Add(document))
            {
                return Unfinished();
            }

            last = new([], document.Id);
        }

        return new(summary, Next: null, Cost);

        SummaryPage? Unfinished() => plan.Index is null ? new(summary, last, Cost) : null;
    }
}

/// <param name="Next">The position after which the next page begins; null if this is the last page.</param>
public sealed record SummaryPage(Summary Summary, ListPosition? Next, ListCost Cost);
