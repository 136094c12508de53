using RestReplicas.Api.Errors;

namespace RestReplicas.Api.Limits;

/// <summary>
/// Limits the memory of pages and large documents, which stay in memory until their clients have read them. Memory for a page is reserved
/// before the page is built. Clients that read too slowly are disconnected.
/// </summary>
public sealed class ResponseBudget
{
    /// <summary>Smaller responses are not counted, because they fit into the buffer of their connection.</summary>
    public const int CountedFrom = 16 * 1024;

    /// <summary>The maximum size of a small response, as most are. Larger responses leave a quarter of the memory to small ones.</summary>
    public const int SmallBytes = 256 * 1024;

    private readonly PerClientLimit _limit;
    private readonly long _most;
    private readonly TimeSpan _sendLimit;
    private readonly ClientName _clients;
    private readonly ILogger<ResponseBudget> _log;

    public ResponseBudget(ReadOptions options, LimitOptions limits, ClientName clients, ILogger<ResponseBudget> log)
    {
        _most = options.ResponseBytes > 0 ? options.ResponseBytes : GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8;
        _limit = new(_most, limits.ClientPercent, "unread responses", "Reads:ResponseBytes");
        _sendLimit = options.SendLimit;
        _clients = clients;
        _log = log;
    }

    /// <summary>Whether half of the memory is taken: many clients request large responses, or read slowly.</summary>
    public bool IsBusy => _limit.Taken > _most / 2;

    /// <summary>
    /// Sets how many bytes of memory a response uses until it has ended. Returns a problem if there is not enough memory.
    /// </summary>
    public Problem? Hold(HttpContext context, long bytes)
    {
        if (!_limit.IsHeldBy(context))
        {
            if (bytes < CountedFrom)
            {
                return null;
            }

            var time = new CancellationTokenSource(_sendLimit);
            context.Response.RegisterForDispose(time);

            // Disposed first: waits for the callback, which must not abort the next request.
            context.Response.RegisterForDispose(time.Token.Register(() => SlowReader.Disconnect(context, _log, "Reads:SendLimit")));
        }

        return _limit.Hold(context, _clients, bytes, bytes > SmallBytes ? _most / 4 : 0);
    }
}
