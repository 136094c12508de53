using RestReplicas.Api.Access;
using RestReplicas.Storage.Queries;

namespace RestReplicas.Api.Queries;

/// <summary>Reports a query's cost to its client and to the statistics. Also logs slow queries, without their values.</summary>
public sealed partial class QueryCosts(ILoggerFactory logs, QueryStatistics statistics)
{
    private const int MaxPaths = 8;

    private static readonly TimeSpan SlowTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(1);

    private readonly ILogger _log = logs.CreateLogger("RestReplicas.Api.Queries.SlowQueries");
    private readonly Lock _lock = new();
    private long? _loggedAt;
    private int _unlogged;

    /// <param name="groups">The paths by which an aggregation groups.</param>
    public void Report(HttpContext context, DocumentQuery query, TimeSpan took, QueryCost cost, params IEnumerable<FieldPath> groups)
    {
        var ofCount = cost.OfCount is { } count ? $", count;desc=\"{Describe(count)}\"" : "";
        context.Response.Headers["Server-Timing"] =
            string.Create(CultureInfo.InvariantCulture, $"list;dur={took.TotalMilliseconds:F1};desc=\"{Describe(cost)}\"{ofCount}");
        var filtered = query.Leaves.OfType<Filter.Field>().Select(condition => condition.Path).Where(path => path.Text != "");
        var sorted = query.Order.Paths.Select(by => by.Path);
        var shape = new QueryShape(query.Collection, Join(filtered), Join(sorted), Join(groups), cost.Index, ApiKey.Of(context)?.Name);
        statistics.Add(shape, query, took, cost.Rows + (cost.OfCount?.Rows ?? 0));
        if (took > SlowTime && TryBeginMessage() is { } unlogged)
        {
            var plan = cost.OfCount is null ? Describe(cost) : $"{Describe(cost)}; for its count {Describe(cost.OfCount)}";
            var ordered = Join(sorted.Concat(groups), ", ");
            LogSlow(_log, query.Collection, (long)took.TotalMilliseconds, plan, Join(filtered, ", "), ordered, unlogged);
        }
    }

    private static string Describe(QueryCost cost) =>
        string.Create(CultureInfo.InvariantCulture, $"{cost.Rows} documents read, ")
        + (cost.Index is { } index ? $"index {index}" : "without an index");

    private static string Join(IEnumerable<FieldPath> paths, string separator = ",") =>
        string.Join(separator, paths.Distinct().Take(MaxPaths));

    /// <summary>Returns the number of slow queries since the last message; null if that message is too recent.</summary>
    private int? TryBeginMessage()
    {
        lock (_lock)
        {
            if (_loggedAt is { } last && Stopwatch.GetElapsedTime(last) < LogInterval)
            {
                _unlogged++;
                return null;
            }

            _loggedAt = Stopwatch.GetTimestamp();
            return Interlocked.Exchange(ref _unlogged, 0);
        }
    }

    [LoggerMessage(
        LogLevel.Information,
        "A query of '{Collection}' took {Milliseconds} ms: {Plan}. It filters by [{Filtered}], and sorts or groups by [{Ordered}]. "
        + "Slow queries before it that were not logged: {Unlogged}")]
    private static partial void LogSlow(
        ILogger log, string collection, long milliseconds, string plan, string filtered, string ordered, int unlogged);
}
