using RestReplicas.Api.Access;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Replication.Status;

namespace RestReplicas.Api.Http.Headers;

/// <summary>
/// Sets the <c>Replica-*</c> headers when a response starts, so that errors have them too, even if the response was cleared.
/// </summary>
public sealed partial class ReplicaHeaders(INodeView node, SessionCookie? session, HttpContext context)
{
    private Position? _position;
    private string? _acks;
    private (TimeSpan? Staleness, bool InSession)? _read;
    private bool _isForwarded;

    public static ReplicaHeaders? Of(HttpContext context) => context.Features.Get<ReplicaHeaders>();

    /// <summary>Registers the headers for the response to this request.</summary>
    /// <param name="session">The session cookie; null if it is disabled.</param>
    public static void Attach(HttpContext context, INodeView node, SessionCookie? session)
    {
        var headers = new ReplicaHeaders(node, session, context);
        context.Features.Set(headers);
        context.Response.OnStarting(
            static headers =>
            {
                ((ReplicaHeaders)headers).Set();
                return Task.CompletedTask;
            },
            headers);
    }

    /// <param name="applied">The position of the state that was read.</param>
    /// <param name="staleness">The staleness bound; null if unknown.</param>
    /// <param name="inSession">
    /// Whether the state includes everything that the client has seen, so that the session cookie may be updated.
    /// </param>
    public void Read(Position applied, TimeSpan? staleness, bool inSession)
    {
        _position = applied;
        _read = (staleness, inSession);
    }

    public void Write(WriteResult result)
    {
        (_position, _acks) = result switch
        {
            WriteResult.Applied { Position: var at } applied => (at, Of(applied.Acks, applied.Voters)),
            WriteResult.Accepted { Position: var at } accepted => (at, Of(accepted.Acks, accepted.Voters)),
            WriteResult.AcksIncomplete { Position: var at } incomplete => (at, Of(incomplete.Acks, incomplete.Voters)),
            WriteResult.Lost { Position: var at } => (at, null),
            WriteResult.Unknown { Position: var at } => (at, null),
            _ => (default(Position?), default(string)),
        };

        static string Of(int acks, int voters) => string.Create(CultureInfo.InvariantCulture, $"{acks}/{voters}");
    }

    /// <summary>Marks the response as forwarded from the leader, so that it keeps the leader's headers.</summary>
    public void MarkForwarded() => _isForwarded = true;

    private void Set()
    {
        if (!_isForwarded)
        {
            SetOwn();
        }

        if (context.Request.PathBase is { HasValue: true } prefix)
        {
            AddPrefix(context.Response.Headers, prefix.ToUriComponent());
        }
    }

    /// <summary>Tells the client who has answered, who leads, and how stale the data may be.</summary>
    private void SetOwn()
    {
        var status = node.Status;
        var headers = context.Response.Headers;
        headers[NodeName] = status.Name.Value;
        headers[Role] = status.RoleName();
        headers[Leader] = status.LeaderUrl();

        // A refused write has no position, so the header is omitted. A refused read reports the position of this node's state.
        headers[Position] = (_position ?? (context.Request.IsRead() ? status.Applied : null))?.ToString();
        var staleness = _read is { } known ? known.Staleness : status.View.Freshness?.Staleness(node.Now);
        headers[Staleness] = staleness is { } bound ? Seconds(bound) : "unknown";
        if (_acks is not null)
        {
            headers[Acks] = _acks;
            session?.Wrote(context, _position!.Value);
        }

        if (_read is not { } read)
        {
            return;
        }

        var setsCookie = read.InSession && session?.Read(context, _position!.Value) == true;
        if (headers.CacheControl.Count == 0)
        {
            headers.CacheControl = CacheControlOf(isPrivate: setsCookie || ApiKey.Of(context) is not null, headers.Expires.Count > 0);
        }

        if (staleness is { } age)
        {
            headers.Age = RoundUp(age, TimeSpan.TicksPerSecond).ToString(CultureInfo.InvariantCulture);
        }
    }

    /// <summary>
    /// A cache must revalidate a read, because it does not know of writes. Some ignore <c>no-cache</c>, but for all of them
    /// <c>max-age</c> overrides <c>Expires</c> (RFC 9111 §5.3).
    /// </summary>
    private static string CacheControlOf(bool isPrivate, bool hasExpires)
    {
        var directives = hasExpires ? "no-cache, max-age=0" : "no-cache";
        return isPrivate ? $"{directives}, private" : directives;
    }

    /// <summary>Prefixes the paths in the response, even a forwarded one, with the path under which a proxy publishes this node.</summary>
    private static void AddPrefix(IHeaderDictionary headers, string prefix)
    {
        if (headers.Location is [['/', ..] location])
        {
            headers.Location = prefix + location;
        }

        if (headers.Link is [{ } link])
        {
            headers.Link = link.Replace("</", $"<{prefix}/", StringComparison.Ordinal);
        }

        headers.SetCookie = headers.SetCookie.Select(cookie => cookie!.Replace("path=/", $"path={prefix}/", StringComparison.Ordinal))
            .ToArray();
    }

    /// <summary>Formats a bound in seconds, rounded up to the millisecond so that it stays valid.</summary>
    private static string Seconds(TimeSpan bound)
    {
        var milliseconds = RoundUp(bound, TimeSpan.TicksPerMillisecond);
        return string.Create(CultureInfo.InvariantCulture, $"{milliseconds / 1000}.{milliseconds % 1000:D3}");
    }

    private static long RoundUp(TimeSpan time, long unit) => (time.Ticks + unit - 1) / unit;
}
