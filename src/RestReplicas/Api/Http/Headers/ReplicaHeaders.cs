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

    /// <summary>Tells the client who has answered, who leads, and how stale the data may be.</summary>
    private void Set()
    {
        if (_isForwarded)
        {
            return;
        }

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

        if (_read is { } read)
        {
            var setsCookie = read.InSession && session?.Read(context, _position!.Value) == true;
            CacheHeaders.SetForRead(context, staleness, setsCookie);
        }
    }

    /// <summary>Formats a bound in seconds, rounded up to the millisecond so that it stays valid.</summary>
    private static string Seconds(TimeSpan bound)
    {
        var milliseconds = (bound.Ticks + TimeSpan.TicksPerMillisecond - 1) / TimeSpan.TicksPerMillisecond;
        return string.Create(CultureInfo.InvariantCulture, $"{milliseconds / 1000}.{milliseconds % 1000:D3}");
    }
}
