using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using RestReplicas.Api.Queries;
using RestReplicas.Model.Filters;
using RestReplicas.Model.Lists;
using RestReplicas.Model.Values;
using RestReplicas.Storage.Queries;

namespace RestReplicas.Tests.Api.Queries;

[Tier(Tier.Full)]
public sealed class SlowQueryLogTests
{
    [Fact]
    public void Slow_queries_are_logged_at_a_bounded_rate_with_their_paths_and_without_values()
    {
        using var log = new RecordingLogger();
        using var logs = new LoggerFactory([log]);
        var costs = new QueryCosts(logs, new QueryStatistics());
        var order = new QueryOrder([new SortPath(FieldPath.Of("total"), Descending: true)]);
        var query = new DocumentQuery("orders", [UrlFilter.Parse("email", "secret", FilterRules.OfQuery, out _)!], order, null) { Limits = new(1, null, null) };

        costs.Report(new DefaultHttpContext(), query, TimeSpan.FromSeconds(1), new QueryCost(5, Index: null));
        Assert.Empty(log.Text);
        var watch = Stopwatch.StartNew();
        for (var i = 0; i < 1000; i++)
        {
            costs.Report(new DefaultHttpContext(), query, TimeSpan.FromSeconds(2), new QueryCost(900, "by-email"));
        }

        Assert.InRange(log.Text.Split('\n').Length, 1, watch.Elapsed.TotalSeconds + 1);
        Assert.Contains(
            "'orders' took 2000 ms: 900 documents read, index by-email. It filters by [email], and sorts or groups by [total]",
            log.Text,
            StringComparison.Ordinal);
        Assert.DoesNotContain("secret", log.Text, StringComparison.Ordinal);
    }
}
