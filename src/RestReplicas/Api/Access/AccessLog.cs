using RestReplicas.Common;
using RestReplicas.Telemetry;

namespace RestReplicas.Api.Access;

/// <summary>
/// Records who did what, in the log and as events named <c>access</c>. Records contain the names of keys, never the keys. Refusals are
/// summed up once a minute, because anybody can cause them.
/// </summary>
public sealed partial class AccessLog(EventJournal journal, ILogger<AccessLog> log) : PollingService(TimeSpan.FromMinutes(1))
{
    public const string NoKey = "no key";
    public const string WrongKey = "a wrong key";

    /// <summary>The maximum number of refused pages that are logged in a minute.</summary>
    private const int MaxPages = 10;

    private const int MaxExplanation = 1000;

    private readonly ConcurrentDictionary<string, int> _refusals = new(StringComparer.Ordinal);

    /// <summary>The refusals of pages that were logged in this minute. Also the lock for itself.</summary>
    private readonly HashSet<string> _pages = [];

    /// <param name="request">The method and the path, as the client wrote them.</param>
    public void Did(string key, string request, int status)
    {
        LogDid(log, key, request, status);
        journal.Add(EventJournal.Access, new { key, request, status });
    }

    /// <summary>Records a step of an erasure by a filter.</summary>
    public void Erased(string key, string request, int status, IReadOnlyList<string> ids)
    {
        var withIds = $"{request} [{string.Join(' ', ids)}]";
        LogDid(log, key, withIds, status);
        journal.Add(EventJournal.Access, new { key, request, status, ids });
    }

    /// <param name="key">The name of a valid key, <see cref="NoKey"/> or <see cref="WrongKey"/>.</param>
    public void Refused(string key) => _refusals.AddOrUpdate(key, 1, (_, count) => count + 1);

    /// <summary>Logs a refused page immediately, because browsers hide the response. The same refusal is logged once a minute.</summary>
    public void RefusedPage(string explanation)
    {
        var shown = explanation[..Math.Min(explanation.Length, MaxExplanation)];
        lock (_pages)
        {
            if (_pages.Count == MaxPages || !_pages.Add(shown))
            {
                return;
            }
        }

        LogRefusedPage(log, shown);
    }

    /// <param name="changes">A sentence for each key that was added, changed or revoked.</param>
    public void Changed(IReadOnlyList<string> changes)
    {
        foreach (var change in changes)
        {
            LogChanged(log, change);
        }

        journal.Add(EventJournal.Access, new { changed = changes });
    }

    /// <summary>Records the refusals since the last call, as one sum for each key.</summary>
    protected internal override Task Poll(CancellationToken stopping)
    {
        lock (_pages)
        {
            _pages.Clear();
        }

        var refused = _refusals.Keys.Order(StringComparer.Ordinal)
            .ToDictionary(key => key, key => _refusals.TryRemove(key, out var count) ? count : 0);
        if (refused.Count > 0)
        {
            LogRefused(log, string.Join(", ", refused.Select(refusal => $"{refusal.Value} with {refusal.Key}")));
            journal.Add(EventJournal.Access, new { refused });
        }

        return Task.CompletedTask;
    }

    [LoggerMessage(LogLevel.Information, "The key '{Key}' was used for {Request}: {Status}")]
    private static partial void LogDid(ILogger log, string key, string request, int status);

    [LoggerMessage(LogLevel.Warning, "Requests refused in the last minute: {Refusals}")]
    private static partial void LogRefused(ILogger log, string refusals);

    [LoggerMessage(LogLevel.Warning, "Refused a web page. {Explanation}")]
    private static partial void LogRefusedPage(ILogger log, string explanation);

    [LoggerMessage(LogLevel.Information, "{Change}")]
    private static partial void LogChanged(ILogger log, string change);
}
