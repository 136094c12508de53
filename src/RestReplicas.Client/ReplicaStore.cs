using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RestReplicas.Client.Hosting;
using RestReplicas.Client.Json;
using RestReplicas.Client.Leases;
using RestReplicas.Client.Queries;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client;

/// <summary>
/// A cluster of RestReplicas. When a node dies, freezes or restarts, calls take longer but do not fail: other nodes are asked, and each
/// write is applied only once. Use one instance for the whole program; it is thread-safe.
/// </summary>
public sealed partial class ReplicaStore : IDisposable
{
    private static readonly TimeSpan ShortestLease = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestLease = TimeSpan.FromDays(1);

    private readonly ReplicaStoreOptions _options;
    private readonly HttpClient? _ownHttp;
    private readonly RequestSender _sender;

    /// <summary>The computed properties whose totals have been logged.</summary>
    private readonly ConcurrentDictionary<(string Collection, string Path), bool> _downloads = [];

    /// <summary>Null in a store from <see cref="WithActor"/>, which owns nothing.</summary>
    private readonly CancellationTokenSource? _disposal;

    /// <summary>Null if the actor is that of the options; empty for none.</summary>
    private readonly string? _actor;

    /// <param name="nodes">
    /// The addresses of one or more nodes, separated by commas: <c>http://n1:8081,http://n2:8081,http://n3:8081</c>. Or a connection
    /// string: <c>Endpoint=http://n1:8081,http://n2:8081;Key=rr_…</c>.
    /// </param>
    /// <param name="apiKey">The API key; null if the cluster has no keys, or the connection string has the key.</param>
    public ReplicaStore(string nodes, string? apiKey = null)
        : this(OptionsOf(nodes, apiKey))
    {
    }

    /// <param name="options">The nodes' addresses, and the time limits of calls.</param>
    /// <param name="http">
    /// Sends the requests; the store does not dispose it. Null to create one. It must not follow redirects
    /// (<see cref="HttpClientHandler.AllowAutoRedirect"/>) or repeat requests, and its <see cref="HttpClient.Timeout"/> should be infinite.
    /// </param>
    /// <param name="logger">Logs each retry, and what happens to leases.</param>
    public ReplicaStore(ReplicaStoreOptions options, HttpClient? http = null, ILogger<ReplicaStore>? logger = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        var nodes = new NodeList(options.Nodes);
        _options = options;
        _ownHttp = http is null ? new HttpClient(CreateHandler()) { Timeout = Timeout.InfiniteTimeSpan } : null;
        Logger = logger ?? NullLogger<ReplicaStore>.Instance;
        _sender = new(http ?? _ownHttp!, nodes, options, Logger);
        _disposal = new();
        Disposed = _disposal.Token;
        Updates = new();
    }

    private ReplicaStore(ReplicaStore original, string actor)
    {
        _options = original._options;
        _sender = original._sender;
        _actor = actor;
        Logger = original.Logger;
        Disposed = original.Disposed;
        Updates = original.Updates;
        _downloads = original._downloads;
        CheckedFields = original.CheckedFields;
        Subscriptions = original.Subscriptions;
    }

    /// <summary>
    /// Returns a store whose collections and batches write for a user, who is stored in <see cref="Document{T}.UpdatedBy"/>. It is cheap
    /// enough for each request: it shares the connections, the settings and the session of this store, and need not be disposed.
    /// </summary>
    /// <param name="actor">The user's name: at most 128 bytes of UTF-8, without control characters. Null or empty for none.</param>
    public ReplicaStore WithActor(string? actor) =>
        ActorHeader.FindError(actor) is { } error ? throw new ArgumentException(error, nameof(actor)) : new(this, actor ?? "");

    /// <summary>Returns a collection whose documents are of this type. <c>JsonElement</c> and <c>byte[]</c> give them as stored.</summary>
    /// <param name="name">A letter, then letters, digits, <c>_</c> or <c>-</c>. A collection exists once it holds a document.</param>
    public ReplicaCollection<T> Collection<T>(string name)
        where T : notnull => new(this, name, DocumentFormat<T>.Of(_options));

    /// <summary>Returns a collection with source-generated JSON: <c>Collection("books", MyContext.Default.Book)</c>.</summary>
    /// <param name="name">A letter, then letters, digits, <c>_</c> or <c>-</c>. A collection exists once it holds a document.</param>
    /// <param name="type">How documents are written and read.</param>
    public ReplicaCollection<T> Collection<T>(string name, JsonTypeInfo<T> type)
        where T : notnull => new(this, name, DocumentFormat<T>.Of(type, _options));

    /// <summary>Returns an empty batch: changes of several documents that are applied atomically.</summary>
    public ReplicaBatch CreateBatch() => new(this);

    /// <summary>
    /// Waits until this program holds the lease of that name, which one instance holds at a time. It also waits while the cluster does not
    /// answer. The lease is renewed until it is lost or disposed.
    /// </summary>
    /// <param name="name">Up to 121 letters, digits, <c>-</c>, <c>.</c>, <c>_</c> or <c>~</c>.</param>
    /// <param name="lifetime">How long the lease outlives a holder that has died: from a second to a day.</param>
    /// <param name="cancellationToken">
    /// Ends the waiting, and releases a lease that was just being acquired. It has no effect on a lease that was returned.
    /// </param>
    /// <exception cref="ArgumentException">The name is too long, or has other characters.</exception>
    /// <exception cref="ReplicaStoreException">The cluster refuses the collection, or the API key.</exception>
    public Task<ReplicaLease> AcquireLeaseAsync(string name, TimeSpan lifetime, CancellationToken cancellationToken = default) =>
        AcquireLeaseAsync(name, lifetime, new LeaseOptions(), cancellationToken);

    /// <inheritdoc cref="AcquireLeaseAsync(string, TimeSpan, CancellationToken)"/>
    /// <param name="options">The lease's collection, and the name of this instance.</param>
    public Task<ReplicaLease> AcquireLeaseAsync(
        string name, TimeSpan lifetime, LeaseOptions options, CancellationToken cancellationToken = default)
    {
        LeaseDocuments.CheckName(name);
        CheckLeaseLifetime(lifetime);
        ArgumentNullException.ThrowIfNull(options);
        return new LeaseAcquirer(this, new LeaseDocuments(this, name, lifetime, options)).Acquire(cancellationToken);
    }

    /// <summary>
    /// Returns the cluster's current position. To copy all documents and then follow their changes, get it before you read the first
    /// document, and pass it to <see cref="ReplicaCollection{T}.ChangesAsync"/>.
    /// </summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<string> GetPositionAsync(CancellationToken cancellationToken = default) => GetPosition("/v1", cancellationToken);

    /// <param name="path">
    /// The path of a collection, which a load balancer may send to another cluster, or <c>/v1</c> for all collections.
    /// </param>
    internal async Task<string> GetPosition(string path, CancellationToken cancelled)
    {
        var request = new Request(HttpMethod.Get, $"{path}/_changes") { Query = new(QueryParameter.Of("limit", 1)), IsPlain = true };
        var answer = await Send(request, cancelled).ConfigureAwait(false);
        return _sender.SeenPosition ?? answer.Read(WireFormat.Default.ChangePage).Next; // the node may be behind the newest position seen
    }

    /// <summary>
    /// Closes the connections, unless they belong to an <see cref="HttpClient"/> that was passed in. Leases that are still held are lost.
    /// </summary>
    public void Dispose()
    {
        _disposal?.Cancel();
        _ownHttp?.Dispose();
    }

    /// <summary>
    /// Creates a handler that does not follow redirects. <see cref="RequestSender"/> follows them, because they name the leader.
    /// </summary>
    internal static SocketsHttpHandler CreateHandler() => new()
    {
        AllowAutoRedirect = false,
        UseCookies = false,
        UseProxy = false,
        PooledConnectionLifetime = TimeSpan.FromMinutes(5), // host names may get other addresses
    };

    /// <summary>Returns a <see cref="ChangePage"/> of the changes after a position. Retries until the cluster answers.</summary>
    /// <param name="collection">Null for all collections.</param>
    /// <param name="wait">How long the node may wait for the first change.</param>
    /// <param name="selection">The filters, and <c>include</c> if the new documents are not enough.</param>
    internal Task<Response> GetChanges(
        string? collection, string since, TimeSpan wait, CancellationToken cancelled, params QueryParameter[] selection)
    {
        var hasInclude = Array.Exists(selection, parameter => parameter.Name == "include");
        var request = new Request(HttpMethod.Get, collection is null ? "/v1/_changes" : $"/v1/{Names.Check(collection)}/_changes")
        {
            Query = new RequestQuery([
                QueryParameter.Of("since", since),
                .. hasInclude ? [] : (QueryParameter[])[QueryParameter.Of("include", "document")],
                QueryParameter.Of("limit", 1000),
                QueryParameter.Of("wait", (long)wait.TotalMilliseconds),
                .. selection,
            ]),
            IsPlain = true,
            Wait = wait,
        };
        return Send(request, Sending.Deadline.Never, cancelled);
    }

    internal Action<UnreadableDocumentException>? OnUnreadable => _options.OnUnreadable;

    internal ReadConsistency Consistency => _options.Consistency;

    /// <summary>The consistency of the client's own checks before a write, which a weak default must not weaken.</summary>
    internal ReadConsistency CheckConsistency => Consistency.IsLinearizable ? Consistency : ReadConsistency.Session;

    internal UpdateQueue Updates { get; }

    internal CheckedFields CheckedFields { get; } = new();

    /// <summary>The newest position that the store has seen; null before the first response.</summary>
    internal string? SeenPosition => _sender.SeenPosition;

    internal ILogger Logger { get; }

    internal CancellationToken Disposed { get; }

    internal void WarnOfDownload(string collection, string path)
    {
        if (_downloads.TryAdd((collection, path), true))
        {
            Logger.Download(path, collection);
        }
    }

    internal Deadline Deadline() => Sending.Deadline.After(_options.Timeout);

    internal Task<Response> Send(Request request, CancellationToken cancelled) => Send(request, Deadline(), cancelled);

    internal Task<Response> Send(Request request, Deadline deadline, CancellationToken cancelled)
    {
        if (request.IsWrite && (_actor ?? _options.Actor) is { } actor)
        {
            request = request with { Actor = actor };
        }

        if (!Consistency.IsSession && request.LacksConsistency)
        {
            request = request with { Consistency = request.PrefersLeader ? CheckConsistency : Consistency };
        }

        return _sender.Send(request, deadline, cancelled);
    }

    private static ReplicaStoreOptions OptionsOf(string nodes, string? apiKey)
    {
        ArgumentNullException.ThrowIfNull(nodes);
        var options = new ReplicaStoreOptions();
        if (ConnectionString.HasKeywords(nodes))
        {
            ConnectionString.Apply(nodes, "The connection string", options);
        }
        else
        {
            options.Nodes = nodes;
        }

        options.ApiKey = apiKey ?? options.ApiKey;
        return options;
    }
}
