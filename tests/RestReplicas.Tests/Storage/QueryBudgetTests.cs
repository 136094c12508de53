using RestReplicas.Common;
using RestReplicas.Model.Lists;
using RestReplicas.Storage.Queries;

namespace RestReplicas.Tests.Storage;

[Tier(Tier.Full)]
public sealed class QueryBudgetTests
{
    private int _pauses;

    [Fact]
    public void A_query_whose_rows_come_from_a_slow_disk_pauses_and_ends_by_the_clock()
    {
        var budget = LateBudget();
        while (!budget.IsSpent)
        {
            Thread.Sleep(1);
            budget.CountDocument(bytes: 200);
        }

        Assert.Equal(QueryStop.Time, budget.Stop);
        Assert.InRange(budget.Rows, 50, 300);
        Assert.InRange(_pauses, budget.Rows / 10, budget.Rows);
    }

    [Fact]
    public void A_small_page_is_not_cut_short_because_the_process_stood_still_once()
    {
        var budget = LateBudget();
        Thread.Sleep(300);
        for (var row = 0; row < 50; row++)
        {
            budget.CountDocument(bytes: 200);
        }

        Assert.Null(budget.Stop);
    }

    private QueryBudget LateBudget()
    {
        var limits = new QueryLimits(Documents: 100, Rows: null, Bytes: null) { Pause = CountPause };
        var budget = new QueryBudget(new DocumentQuery("things", [], new([]), After: null) { Limits = limits }, Cancelled);
        budget.Renew(Deadline.After(TimeSpan.Zero));
        return budget;
    }

    private QueryStop? CountPause(TimeSpan left)
    {
        _pauses++;
        return null;
    }
}
