using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RestReplicas.Client.Json;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client;

/// <summary>
/// A cluster of RestReplicas. When a node dies, freezes or restarts, calls take longer but do not fail: other nodes are asked, and each
/// write is applied only once. Use one instance for the whole program; it is thread-safe.
/// </summary>
public sealed class ReplicaStore : IDisposable
{
    private readonly ReplicaStoreOptions _options;
    private readonly HttpClient? _ownHttp;
    private readonly RequestSender _sender;

    /// <param name="nodes">
    /// The addresses of one or more nodes, separated by commas: <c>http://n1:8081,http://n2:8081,http://n3:8081</c>.
    /// </param>
    /// <param name="apiKey">The API key; null if the cluster has no keys.</param>
    public ReplicaStore(string nodes, string? apiKey = null)
        : this(new ReplicaStoreOptions { Nodes = nodes, ApiKey = apiKey })
    {
    }

    /// <param name="options">The nodes' addresses, and the time limits of calls.</param>
    /// <param name="http">
    /// Sends the requests; the store does not dispose it. Null to create one. It must not follow redirects
    /// (<see cref="HttpClientHandler.AllowAutoRedirect"/>) or repeat requests, and its <see cref="HttpClient.Timeout"/> should be infinite.
    /// </param>
    /// <param name="logger">Logs each retry.</param>
    public ReplicaStore(ReplicaStoreOptions options, HttpClient? http = null, ILogger<ReplicaStore>? logger = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        var nodes = new NodeList(options.Nodes);
        _options = options;
        _ownHttp = http is null ? new HttpClient(CreateHandler()) { Timeout = Timeout.InfiniteTimeSpan } : null;
        Logger = logger ?? NullLogger<ReplicaStore>.Instance;
        _sender = new(http ?? _ownHttp!, nodes, options, Logger);
    }

    /// <summary>Returns a collection whose documents are of this type. <c>JsonElement</c> and <c>byte[]</c> give them as stored.</summary>
    /// <param name="name">A letter, then letters, digits, <c>_</c> or <c>-</c>. A collection exists once it holds a document.</param>
    public ReplicaCollection<T> Collection<T>(string name)
        where T : notnull => new(this, name, DocumentFormat<T>.Of(_options.SerializerOptions));

    /// <summary>Returns a collection with source-generated JSON: <c>Collection("books", MyContext.Default.Book)</c>.</summary>
    /// <param name="name">A letter, then letters, digits, <c>_</c> or <c>-</c>. A collection exists once it holds a document.</param>
    /// <param name="type">How documents are written and read.</param>
    public ReplicaCollection<T> Collection<T>(string name, JsonTypeInfo<T> type)
        where T : notnull => new(this, name, new DocumentFormat<T>(type.Options, type));

    /// <summary>Returns an empty batch: changes of several documents that are applied atomically.</summary>
    public ReplicaBatch CreateBatch() => new(this);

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
        var request = new Request(HttpMethod.Get, $"{path}/_changes") { Query = "limit=1", IsPlain = true };
        var answer = await Send(request, cancelled).ConfigureAwait(false);
        return _sender.SeenPosition ?? answer.Read(WireFormat.Default.ChangePage).Next; // the node may be behind the newest position seen
    }

    /// <summary>Closes the connections, unless they belong to an <see cref="HttpClient"/> that was passed in.</summary>
    public void Dispose() => _ownHttp?.Dispose();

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
    internal Task<Answer> GetChanges(string? collection, string since, TimeSpan wait, CancellationToken cancelled)
    {
        var request = new Request(HttpMethod.Get, collection is null ? "/v1/_changes" : $"/v1/{Names.Check(collection)}/_changes")
        {
            Query = $"since={Uri.EscapeDataString(since)}&include=document&limit=1000&wait={(long)wait.TotalMilliseconds}",
            IsPlain = true,
            Wait = wait,
        };
        return Send(request, Sending.Deadline.Never, cancelled);
    }

    internal Action<UnreadableDocumentException>? OnUnreadable => _options.OnUnreadable;

    internal UpdateQueue Updates { get; } = new();

    internal ILogger Logger { get; }

    internal Deadline Deadline() => Sending.Deadline.After(_options.Timeout);

    internal Task<Answer> Send(Request request, CancellationToken cancelled) => _sender.Send(request, Deadline(), cancelled);

    internal Task<Answer> Send(Request request, Deadline deadline, CancellationToken cancelled) =>
        _sender.Send(request, deadline, cancelled);
}
