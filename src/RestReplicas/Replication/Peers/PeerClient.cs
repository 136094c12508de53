using System.Net.Http.Headers;
using RestReplicas.Common.Credentials;
using RestReplicas.Common.Tracing;
using RestReplicas.Replication.Peers.Headers;
using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Replication.Peers.Transport;
using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Replication.Peers;

/// <summary>
/// Sends requests to the other nodes. Retries batches and snapshots, and has a circuit breaker for batches. Sends heartbeats, votes and
/// read-index requests on connections of their own, and only once, because the next one replaces a retry. A batch goes on the follower's
/// stream if that is open, and otherwise as a <c>POST</c>. Every request ends with a response or with <see cref="RequestFailed"/>.
/// </summary>
public sealed partial class PeerClient : IDisposable
{
    private readonly ConcurrentDictionary<NodeName, PeerLink> _peers = new();
    private readonly NodeName _self;
    private readonly PeerSecret _secret;
    private readonly bool _hasTls;
    private readonly int _minLevel;
    private readonly ReplicationOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger<PeerClient> _log;
    private readonly HttpClient _batches;
    private readonly HttpClient _singleAttempt;
    private readonly HttpClient _snapshots;

    public PeerClient(
        NodeOptions node,
        ClusterOptions cluster,
        ReplicationOptions replication,
        NodeCredentials credentials,
        TimeProvider time,
        ILogger<PeerClient> log)
        : this(
            node,
            cluster,
            replication,
            time,
            log,
            handler: () => new PeerHttpHandler(replication, credentials),
            secret: new PeerSecret(credentials),
            hasTls: credentials.ToPeers is not null)
    {
    }

    /// <param name="handler">Called three times: for batches, for snapshots, and for all other requests.</param>
    /// <param name="hasTls">Whether this node can use <c>https://</c> addresses of peers.</param>
    internal PeerClient(
        NodeOptions node,
        ClusterOptions cluster,
        ReplicationOptions replication,
        TimeProvider time,
        ILogger<PeerClient> log,
        Func<HttpMessageHandler> handler,
        PeerSecret? secret = null,
        bool hasTls = false)
    {
        _self = new NodeName(node.Name);
        _secret = secret ?? new PeerSecret(cluster.Secret);
        _hasTls = hasTls;
        _minLevel = cluster.MinLevel;
        _options = replication;
        _time = time;
        _log = log;
        _batches = CreateClient(handler());
        _singleAttempt = CreateClient(handler());
        _snapshots = CreateClient(handler());
        foreach (var name in cluster.VoterNames.Where(name => name != _self))
        {
            _peers[name] = new PeerLink(name, ParseUsable(cluster.Voters[name.Value]), _options, _time, _log);
        }
    }

    /// <summary>Raised with a sentence for operators, for example if a peer refuses the secret.</summary>
    internal event Action<string>? ErrorReported;

    /// <summary>Raised with a topic and a sentence for operators, or with null when the problem has ended.</summary>
    internal event Action<Topic, Diagnostic?>? WarningChanged;

    /// <summary>Raised whenever a peer replies that it belongs to another cluster.</summary>
    internal event Action<NodeName>? OtherClusterReported;

    /// <summary>The clusters that this node's cluster was restored from, sent with every request. Null if there are none.</summary>
    public string? RestoredFrom { get; set; }

    /// <summary>The traced writes. Followers add their own spans to these traces.</summary>
    internal TracedWrites Traces { get; } = new();

    /// <summary>
    /// Sends a request, and passes its response or failure to <paramref name="answer"/>, possibly after <see cref="BatchStreamed"/>. Does
    /// not block.
    /// </summary>
    /// <param name="fill">For a batch: returns the request with its entries, or null if it is obsolete.</param>
    /// <param name="fillOnThreadPool">
    /// Fill the batch on another thread, because it must read the disk. Otherwise the request is sent immediately.
    /// </param>
    public void Send(Send send, Func<AppendRequest, AppendRequest?> fill, Action<Input> answer, bool fillOnThreadPool = false)
    {
        var link = LinkTo(send.To);
        if (link.Url is not { } url)
        {
            UpdatePeerState(link, PeerState.Silent, "its address is not known. Add it to Cluster:Voters");
            answer(new RequestFailed(send.To, send.Sequence));
            return;
        }

        // A single request takes one of the link's slots, and fails if none is free. SendOnce releases the slot.
        if (!send.IsBatch && !link.SingleRequests.Wait(0))
        {
            answer(new RequestFailed(send.To, send.Sequence));
            return;
        }

        var cancellation = send.IsBatch ? link.BeginBatch(send.Follows) : default;
        var exchange = fillOnThreadPool ? Task.Run(StartExchange, CancellationToken.None) : StartExchange();
        _ = CompleteExchange(link, url, send, exchange, answer);

        Task<Response?> StartExchange() =>
            send.IsBatch ? SendBatch(link, send, fill, answer, cancellation) : SendOnce(link, send.Request);
    }

    public void Dispose()
    {
        _batches.Dispose();
        _singleAttempt.Dispose();
        _snapshots.Dispose();
    }

    private static HttpClient CreateClient(HttpMessageHandler handler) => new(handler)
    {
        // Every exchange has a timeout of its own.
        Timeout = Timeout.InfiniteTimeSpan,
        MaxResponseContentBufferSize = WireFormat.MaxResponseBytes,
    };

    private async Task<Response?> SendOnce(PeerLink link, Request request)
    {
        var limit = request is VoteRequest ? _options.CampaignLimit * Replica.MaxCampaignFactor : _options.QuorumTimeout;
        using var timeout = new CancellationTokenSource(limit, _time);
        try
        {
            using var message = CreatePost(link, request);
            using var answer = await _singleAttempt.SendAsync(message, timeout.Token);
            return await ReadResponse(link, request, answer, timeout.Token);
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"no response within {limit.TotalMilliseconds:0} ms");
        }
        finally
        {
            link.SingleRequests.Release();
        }
    }

    private HttpRequestMessage CreatePost(PeerLink link, Request request)
    {
        var message = CreateRequest(HttpMethod.Post, new Uri(link.Url!, PeerRoutes.For(request)));
        message.Content = new ReadOnlyMemoryContent(WireFormat.Encode(request));
        message.Headers.TryAddWithoutValidation(PeerLevel.MaxLevelHeader, PeerLevel.Text(request.Header.MaxLevel));
        message.Headers.TryAddWithoutValidation(PeerLevel.LogHeader, PeerLevel.Text(request.Header.Level));
        if (request.Header.Machine is { Load.LimitsClients: true } machine)
        {
            message.Headers.TryAddWithoutValidation(MachineHeader.Name, MachineHeader.Text(machine));
        }

        if (request is AppendRequest { KeepAfter: { } index })
        {
            message.Headers.TryAddWithoutValidation(CatchUpHeaders.KeepAfter, CatchUpHeaders.Text(index));
        }

        if (request is AppendRequest { Time: { } time })
        {
            message.Headers.TryAddWithoutValidation(TimeHeader.Name, CatchUpHeaders.Text(time));
        }

        return message;
    }

    private async Task<Response> ReadResponse(
        PeerLink link, Request request, HttpResponseMessage answer, CancellationToken cancellation)
    {
        if (answer.StatusCode == HttpStatusCode.Unauthorized && !PeerResponses.RefusesSecret(answer))
        {
            throw new NotPeerPortException();
        }

        if (answer.StatusCode != HttpStatusCode.OK)
        {
            throw new HttpRequestException($"{link.Name} responded with {(int)answer.StatusCode}", null, answer.StatusCode);
        }

        var response = WireFormat.DecodeResponse(await answer.Content.ReadAsByteArrayAsync(cancellation));
        if (!PeerRoutes.Answers(request, response))
        {
            throw new WireFormatException($"{response.GetType().Name} is no response to {request.GetType().Name}");
        }

        if (response is AppendResponse append)
        {
            response = append with { Receiving = CatchUpHeaders.ReadReceipt(FirstValue(answer.Headers, CatchUpHeaders.Receiving)) };
        }
        else if (response is AnnounceResponse announced)
        {
            response = announced with { KnownPeers = AddressList.ParseHeader(FirstValue(answer.Headers, AddressList.Header)) };
        }

        var header = response.Header with
        {
            MaxLevel = PeerLevel.Read(FirstValue(answer.Headers, PeerLevel.MaxLevelHeader)),
            Machine = MachineHeader.Read(FirstValue(answer.Headers, MachineHeader.Name)),
        };
        return header.MaxLevel >= _minLevel ? response with { Header = header } : throw new WireFormatException(PeerLevel.TooOld);
    }

    private static string? FirstValue(HttpResponseHeaders headers, string name) =>
        headers.TryGetValues(name, out var values) ? values.First() : null;

    private HttpRequestMessage CreateRequest(HttpMethod method, Uri url)
    {
        var message = new HttpRequestMessage(method, url);
        message.Headers.TryAddWithoutValidation(PeerSecret.FromHeader, _self.Value);
        _secret.Show(message);
        if (RestoredFrom is { } clusters)
        {
            message.Headers.TryAddWithoutValidation(PeerStatusHeaders.RestoredFromHeader, clusters);
        }

        return message;
    }
}
