using Microsoft.Extensions.Logging;

namespace RestReplicas.Client.Sending;

/// <summary>
/// Sends a request to one node after the other until one gives a final answer, or the deadline has passed. Writes have an idempotency key,
/// so they are applied only once.
/// </summary>
internal sealed partial class RequestSender(HttpClient http, NodeList nodes, ReplicaStoreOptions options, ILogger log)
{
    private readonly Session _session = new();

    /// <summary>The sessions of several clusters behind a load balancer, by the cluster's name, which is known only from answers.</summary>
    private readonly ConcurrentDictionary<string, Session> _sessions = [];

    private readonly NodeFinder _finder = new(http, nodes, options.Timeout);

    /// <summary>The newest position that was seen.</summary>
    public string? SeenPosition => _session.Seen?.Text;

    private NodeList Nodes => nodes;

    private TimeSpan NodeTimeout => options.NodeTimeout;

    private ILogger Log => log;

    /// <summary>Sends the request. Returns a successful answer, or a 404 if <see cref="Request.MayFindNothing"/> is set.</summary>
    /// <exception cref="ReplicaStoreException">The cluster refused the request, or did not answer before the deadline.</exception>
    /// <exception cref="OperationCanceledException">The inner exception says whether a write happened.</exception>
    public async Task<Response> Send(Request request, Deadline deadline, CancellationToken cancelled)
    {
        cancelled.ThrowIfCancellationRequested();
        using var telemetry = Telemetry.Start(request);
        try
        {
            return await new Call(this, request, deadline, telemetry, cancelled).Run().ConfigureAwait(false);
        }
        catch (Exception error) when (telemetry is not null)
        {
            telemetry.RecordFailure(error);
            throw;
        }
    }

    [LoggerMessage(1, LogLevel.Information, "{Method} {Path} is sent again: {Reason}", EventName = "Repeats")]
    private static partial void LogRetry(ILogger log, HttpMethod method, string path, string reason);

    /// <param name="cluster">Null unless a load balancer has named the cluster.</param>
    private Session SessionOf(string? cluster)
    {
        if (cluster is null)
        {
            return _session;
        }

        _session.Forget(); // its position is from the time when there was only one cluster
        return _sessions.GetOrAdd(cluster, _ => new());
    }

    private void RecordSuccess(Node node, Request request)
    {
        if (request.IsWrite)
        {
            nodes.SetLeader(node);
        }

        _finder.Refresh(nodes.Leader);
    }

    private Node Choose(Request request) => nodes.Choose(request.PrefersLeader || (request.ReadsOwnWrites && _session.HasJustWritten));

    private async ValueTask<Attempt> Ask(Node node, Request request, string? minPosition, TimeSpan limit, CancellationToken cancelled)
    {
        using var message = request.CreateMessage(node, options.ApiKey?.Trim(), minPosition, limit);
        using var silence = CancellationTokenSource.CreateLinkedTokenSource(cancelled);
        silence.CancelAfter(limit);
        try
        {
            using var response = await http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, silence.Token)
                .ConfigureAwait(false);
            return new(await Response.Read(response, silence, limit).ConfigureAwait(false), Error: null, WasSent: true);
        }
        catch (Exception error) when (error is HttpRequestException or IOException or SocketException or OperationCanceledException)
        {
            return new(Response: null, error, request.IsWrite && message.Content is RequestBody { WasSent: true });
        }
    }

    /// <summary>A node's response, or the error and whether the node may have received any part of the request.</summary>
    private readonly record struct Attempt(Response? Response, Exception? Error, bool WasSent);
}
