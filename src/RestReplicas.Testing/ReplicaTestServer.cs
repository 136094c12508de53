using Microsoft.AspNetCore.Builder;
using RestReplicas.Client;
using RestReplicas.Platform;

namespace RestReplicas.Testing;

/// <summary>
/// An empty cluster of one node, in the process of a test: the real server, on free ports of 127.0.0.1 and in a temporary folder.
/// Servers share no data, so tests can run in parallel, each with its own.
/// </summary>
public sealed class ReplicaTestServer : IAsyncDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    private readonly ReservedPort _port = new();
    private readonly ReservedPort _peerPort = new();
    private readonly Lock _lock = new();
    private readonly List<ReplicaStore> _stores = [];
    private WebApplication? _node;
    private Task? _disposal;

    private ReplicaTestServer() => DataDirectory = Directory.CreateTempSubdirectory("restreplicas-test-").FullName;

    /// <summary>The server's address, such as <c>http://127.0.0.1:40123</c>. It is also its connection string.</summary>
    public string Url => _port.Url;

    /// <summary>The temporary folder with the server's files. It is deleted when the server is disposed.</summary>
    public string DataDirectory { get; }

    /// <summary>Starts a server, and returns when it accepts writes.</summary>
    /// <param name="cancellationToken">Cancels the start.</param>
    public static Task<ReplicaTestServer> StartAsync(CancellationToken cancellationToken = default) =>
        StartAsync(new Dictionary<string, string?>(), cancellationToken);

    /// <summary>Starts a server with settings, and returns when it accepts writes. The exception for a wrong setting names it.</summary>
    /// <param name="settings">
    /// Settings of a node, such as <c>["Documents:MaxBytes"] = "4096"</c>. The server chooses its name, addresses and folder itself.
    /// </param>
    /// <param name="cancellationToken">Cancels the start.</param>
    public static async Task<ReplicaTestServer> StartAsync(
        IReadOnlyDictionary<string, string?> settings, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(settings);
        ServerLoadContext.CheckFolder();
        var server = new ReplicaTestServer();
        try
        {
            await RunDetached(() => server.Start(settings, cancellationToken)).ConfigureAwait(false);
            return server;
        }
        catch
        {
            await server.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Returns a new client of this server, as another instance of a program would have. It is disposed with the server.</summary>
    /// <param name="configure">Changes the client's options, for example its <see cref="ReplicaStoreOptions.SerializerOptions"/>.</param>
    public ReplicaStore CreateStore(Action<ReplicaStoreOptions>? configure = null)
    {
        var options = new ReplicaStoreOptions { Nodes = Url };
        configure?.Invoke(options);
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_disposal is not null, this);
            var store = new ReplicaStore(options);
            _stores.Add(store);
            return store;
        }
    }

    /// <summary>Stops the server without waiting for its requests, disposes its stores, and deletes its folder.</summary>
    public ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            _disposal ??= RunDetached(Stop);
            return new ValueTask(_disposal);
        }
    }

    /// <summary>
    /// Runs on the thread pool, without the test's context. The node's threads and timers would inherit its culture and its activity.
    /// </summary>
    private static Task RunDetached(Func<Task> work)
    {
        using (ExecutionContext.SuppressFlow())
        {
            return Task.Run(() =>
            {
                CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
                return work();
            });
        }
    }

    private async Task Start(IReadOnlyDictionary<string, string?> settings, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        _node = TestNodeHost.Build(Url, _peerPort.Url, DataDirectory, settings);
        _port.AllowListening();
        _peerPort.AllowListening();
        await _node.StartAsync(cancellationToken).ConfigureAwait(false);
        await WaitUntilLeading(cancellationToken).ConfigureAwait(false);
    }

    private async Task WaitUntilLeading(CancellationToken cancellationToken)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = StartTimeout };
        var health = new Uri($"{Url}/health/leader");
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            using var response = await http.GetAsync(health, cancellationToken).ConfigureAwait(false);
            if (response.IsSuccessStatusCode)
            {
                return;
            }

            if (Stopwatch.GetElapsedTime(started) > StartTimeout)
            {
                var problem = await response.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false);
                throw new TimeoutException($"The test server did not accept writes within {StartTimeout}. It answers: {problem}");
            }

            await Task.Delay(PollInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task Stop()
    {
        try
        {
            _stores.ForEach(store => store.Dispose());
            if (_node is not null)
            {
                await _node.DisposeAsync().ConfigureAwait(false);
            }
        }
        finally
        {
            _port.Dispose();
            _peerPort.Dispose();
            DeleteFolder();
        }
    }

    private void DeleteFolder()
    {
        try
        {
            Directory.Delete(DataDirectory, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A virus scanner may have a file open. That must not fail a test, or hide why it failed.
        }
    }
}
