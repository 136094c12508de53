using Microsoft.Net.Http.Headers;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Http.Parameters;

namespace RestReplicas.Api.Consistency;

/// <summary>Which node may serve a read, and from which state ("Reading" in PROTOCOL.md).</summary>
public enum ReadConsistency
{
    Local,
    Leader,
    Linearizable,
}

/// <summary>A client's requirements for a read. The response must meet all of them.</summary>
/// <param name="MaxStaleness">The maximum staleness; null for any.</param>
/// <param name="MinPosition">A position that the state must include; null for none.</param>
/// <param name="OnlyIfCached">
/// Whether this node must respond itself instead of forwarding the request (RFC 9111 §5.2.1.7).
/// </param>
public sealed record ReadRequirements(
    ReadConsistency Consistency, TimeSpan? MaxStaleness, Position? MinPosition, TimeSpan Timeout, bool OnlyIfCached)
{
    /// <summary>
    /// Whether the response is an endless stream. Such a request can be redirected to another node, but is never forwarded.
    /// </summary>
    public bool IsEndless { get; init; }

    /// <summary>Whether the state must be current, unless no leader confirms the read in time (<c>Reads:Current</c>).</summary>
    public bool PrefersCurrent { get; init; }

    /// <summary>The newest position that the client has seen (<see cref="SessionCookie"/>). The state must not be older.</summary>
    public Position? Seen { get; init; }

    /// <summary>Whether the history is read, which clusters of earlier levels do not store.</summary>
    public bool NeedsHistory { get; init; }

    /// <summary>The time up to which this node must have applied all entries; null for none.</summary>
    public PointInTime? At { get; init; }

    public static readonly TimeSpan LargestStaleness = TimeSpan.FromDays(365);

    /// <summary>Reads the requirements of a request. Errors are recorded in <paramref name="query"/>.</summary>
    public static ReadRequirements Read(HttpRequest request, QueryStringReader query, ReadOptions options)
    {
        var chosen = query.OneOf("consistency", "local", "leader", "linearizable");
        var consistency = chosen switch
        {
            "leader" => ReadConsistency.Leader,
            "linearizable" => ReadConsistency.Linearizable,
            _ => ReadConsistency.Local,
        };
        var maxStaleness = query.Milliseconds("maxStaleness", TimeSpan.Zero, LargestStaleness);

        // Only parameters turn Reads:Current off, because proxies add Cache-Control by themselves.
        var prefersCurrent = options.Current && chosen is null && maxStaleness is null;
        var minPosition = query.Position("minPosition");
        var timeout = query.Timeout(options.LongestTimeLimit);
        var onlyIfCached = false;
        foreach (var directive in request.Headers.GetCommaSeparatedValues(HeaderNames.CacheControl))
        {
            // Other directives are ignored: they are for caches, or unknown (RFC 9111 §5.2.3). The parser of ASP.NET Core is not used,
            // because a single invalid directive could make it refuse the whole header.
            var parts = directive.Split('=', 2, StringSplitOptions.TrimEntries);
            var name = parts[0];
            var value = parts.Length == 2 ? parts[1].Trim('"') : "";
            onlyIfCached |= name.Equals("only-if-cached", StringComparison.OrdinalIgnoreCase);
            if (name.Equals("max-age", StringComparison.OrdinalIgnoreCase))
            {
                if (!long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds))
                {
                    query.Refuse(HeaderNames.CacheControl, "max-age is a whole number of seconds.");
                }

                var maxAge = TimeSpan.FromSeconds(Math.Min(seconds, (long)LargestStaleness.TotalSeconds));
                maxStaleness = maxStaleness < maxAge ? maxStaleness : maxAge;
            }
        }

        return new(consistency, maxStaleness, minPosition, timeout ?? options.TimeLimit, onlyIfCached) { PrefersCurrent = prefersCurrent };
    }

    /// <param name="at">The restore point to read; null for the present.</param>
    public ReadRequirements With(PointInTime? at) => at is null ? this : this with
    {
        NeedsHistory = true,
        At = at.Position is null ? at : null,
        MinPosition = at.Position is { } position && !(MinPosition > position) ? position : MinPosition,
    };
}
