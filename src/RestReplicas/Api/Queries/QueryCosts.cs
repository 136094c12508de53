using RestReplicas.Storage.Queries;

namespace RestReplicas.Api.Queries;

/// <summary>Reports the cost of a query to its client, and that of a slow one to the log. Values are never logged.</summary>
[LogCategory("RestReplicas.Api.Queries.SlowQueries")]
public sealed partial class QueryCosts(ILogger<QueryCosts> log)
{
    private const int MaxLoggedPaths = 8;

    private static readonly TimeSpan SlowTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private long? _loggedAt;
    private int _unlogged;

    /// <param name="groups">The paths by which an aggregation groups.</param>
    public void Report(HttpContext context, DocumentQuery query, TimeSpan took, QueryCost cost, params IEnumerable<FieldPath> groups)
    {
        var ofCount = cost.OfCount is { } count ? $", count;desc=\"{Describe(count)}\"" : "";
        context.Response.Headers["Server-Timing"] =
            string.Create(CultureInfo.InvariantCulture, $"list;dur={took.TotalMilliseconds:F1};desc=\"{Describe(cost)}\"{ofCount}");
        if (took > SlowTime && TryBeginMessage() is { } unlogged)
        {
            var plan = cost.OfCount is null ? Describe(cost) : $"{Describe(cost)}; for its count {Describe(cost.OfCount)}";
            var filtered = Join(query.Leaves.OfType<Filter.Field>().Select(condition => condition.Path));
            var ordered = Join(query.Order.Paths.Select(by => by.Path).Concat(groups));
            LogSlow(log, query.Collection, (long)took.TotalMilliseconds, plan, filtered, ordered, unlogged);
        }
    }

    private static string Describe(QueryCost cost) =>
        string.Create(CultureInfo.InvariantCulture, $"{cost.Rows} documents read, ")
        + (cost.Index is { } index ? $"index {index}" : "without an index");

    private static string Join(IEnumerable<FieldPath> paths) => string.Join(", ", paths.Distinct().Take(MaxLoggedPaths));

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
