using RestReplicas.Storage.Queries.Planning;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Queries;

// Adds up the documents of a list.
internal sealed partial class QueryExecutor
{
    /// <summary>Adds up the documents that match, until the query must stop.</summary>
    /// <param name="aggregation">An empty aggregation.</param>
    public AggregationPage<T> Aggregate<T>(T aggregation)
        where T : IAggregation
    {
        var isWhole = aggregation is Aggregation { IsCount: true } counting
            ? CountPage(counting)
            : ReadForAggregation(rows => AddUp(rows, aggregation));
        return isWhole ? new(aggregation, Next: null, Cost) : new(aggregation, _after, Cost) { Stop = _budget.Stop };
    }

    private bool ReadForAggregation(Func<IEnumerable<DocumentRow>, bool> take) =>
        TryInTurn(_planner.PlanAggregation(), () => _plan is QueryPlan.WholeTable ? ReadAll(take) : ReadInOrder(take));

    /// <summary>Returns false if the budget is spent, or the aggregation has no room for a document.</summary>
    private bool AddUp(IEnumerable<DocumentRow> rows, IAggregation aggregation)
    {
        _budget.Reserve(() => aggregation.TimeToRespond);
        var isSpent = false;
        var lastAdded = _after?.Id;
        foreach (var row in rows)
        {
            if (isSpent)
            {
                return false;
            }

            var document = _examiner.Read(row);
            if (_examiner.Matches(row, document))
            {
                document = _examiner.Verify(row, document);
                if (!_examiner.AddTo(aggregation, document))
                {
                    _after = new QueryPosition([], lastAdded!); // an empty aggregation takes a document, or throws
                    _budget.Interrupt(QueryStop.Memory);
                    return false;
                }

                lastAdded = document.Id;
            }

            isSpent = IsSpentAfter(row, document);
        }

        return true;
    }
}

/// <param name="Next">The position after which the next page begins; null if this is the last page.</param>
public sealed record AggregationPage<T>(T Aggregation, QueryPosition? Next, QueryCost Cost)
{
    /// <summary>The reason why there is a next page.</summary>
    public QueryStop? Stop { get; init; }
}
