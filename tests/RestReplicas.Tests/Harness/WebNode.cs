using System.Net.Http.Headers;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using RestReplicas.Api.Cluster;
using RestReplicas.Backups;
using RestReplicas.CommandLine;
using RestReplicas.CommandLine.Serve;
using RestReplicas.Documents.Maintenance;
using RestReplicas.Replication;
using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Transport;
using RestReplicas.Replication.Pending;
using RestReplicas.Replication.Snapshots;
using RestReplicas.Replication.Status;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Tests.Harness;

/// <summary>The whole program in this process, asked over real HTTP. The client follows no redirect.</summary>
internal sealed class WebNode : IAsyncDisposable
{
    /// <summary>
    /// Stands for a QuorumTimeout of minutes, which a cluster of one has anyway. As a real setting it would need an even longer
    /// ElectionSilence, which delays the first election.
    /// </summary>
    public static readonly (string Key, string Value) KeepsLeading = (nameof(KeepsLeading), "");

    /// <summary>Restores the default, for tests of failovers.</summary>
    public static readonly (string Key, string Value) ReplacesSlowLeader = ("Replication:KeepSlowLeader", "false");

    /// <summary>For every node that is not told otherwise: a machine that is busy for seconds fails no write and moves no leader.</summary>
    private static readonly string[] DefaultArguments =
        ["--Writes:TimeLimit=00:00:50", "--Replication:SaveLimit=00:00:30", "--Replication:KeepSlowLeader=true"];

    private readonly WebApplication _app;
    private readonly BackgroundWork _background;
    private readonly HttpClient _http;
    private readonly HostOptions _hostOptions;

    private WebNode(WebApplication app, string listens, BackgroundWork background)
    {
        _app = app;
        _background = background;
        _hostOptions = app.Services.GetRequiredService<IOptions<HostOptions>>().Value;
        Url = listens;
        _http = new(new ConnectErrorHandler(new() { AllowAutoRedirect = false, UseProxy = false, UseCookies = false })) { BaseAddress = new(listens), Timeout = Eventually.Limit };

        // The services are resolved now, because a test's hooks use them on the node's threads, also while the node is disposed.
        Node = app.Services.GetRequiredService<Node>();
        Clock = (WallClock)app.Services.GetRequiredService<TimeProvider>();
        Reporter = app.Services.GetRequiredService<NodeReporter>();
        Backups = app.Services.GetRequiredService<BackupFacts>();
        Data = app.Services.GetRequiredService<DataDirectory>();
        Reader = app.Services.GetRequiredService<DocumentReader>();
        Snapshots = app.Services.GetRequiredService<SnapshotCreator>();
        Peers = app.Services.GetRequiredService<PeerClient>();
    }

    /// <summary>Where it listens for clients.</summary>
    public string Url { get; }

    public IServiceProvider Services => _app.Services;

    public Node Node { get; }

    public WallClock Clock { get; }

    public NodeReporter Reporter { get; }

    public BackupFacts Backups { get; }

    public DataDirectory Data { get; }

    public DocumentReader Reader { get; }

    public SnapshotCreator Snapshots { get; }

    public PeerClient Peers { get; }

    public NodeStatus Status => Node.Status;

    public string Name => Status.Name.Value;

    /// <summary>Keeps the cluster at a level, where it is until its upgrade from an earlier release is ended. No setting can.</summary>
    public static (string Key, string Value) StaysAtLevel(int level) => (nameof(StaysAtLevel), $"{level}");

    /// <summary>Keeps a node from raising a cluster of that level by itself, as for the level of the previous release.</summary>
    public static (string Key, string Value) ServesLevel(int level) => (nameof(ServesLevel), $"{level}");

    /// <summary>Limits the batches that may be under way to a follower. No setting can.</summary>
    public static (string Key, string Value) WindowBatches(int batches) => (nameof(WindowBatches), $"{batches}");

    public static Dictionary<string, string> Voters(int count) =>
        Enumerable.Range(1, count).ToDictionary(i => $"n{i}", _ => $"http://127.0.0.1:{Ports.Free()}");

    public static Task<WebNode> Start(string name, string directory, IReadOnlyDictionary<string, string> voters, params (string Key, string Value)[] settings) =>
        Start(name, directory, voters, TimeSpan.Zero, settings);

    private static bool NeedsSecret((string Key, string Value)[] settings) =>
        settings.Any(setting => setting.Key.StartsWith("Access:Keys", StringComparison.Ordinal))
        && !settings.Any(setting => setting.Key.StartsWith("Cluster:Secret", StringComparison.Ordinal));

    /// <param name="ahead">By how much the node's wall clock is ahead.</param>
    public static async Task<WebNode> Start(
        string name, string directory, IReadOnlyDictionary<string, string> voters, TimeSpan ahead, params (string Key, string Value)[] settings)
    {
        var url = settings.FirstOrDefault(s => s.Key == "Node:PublicListen").Value?.Split(';')[0] ?? $"http://127.0.0.1:{Ports.Free()}";
        string[] args =
        [
            $"--Node:Name={name}", $"--Node:PublicUrl={url}", $"--Node:PeerUrl={voters.GetValueOrDefault(name) ?? $"http://127.0.0.1:{Ports.Free()}"}", $"--Node:DataDirectory={Path.Combine(directory, name)}",
            "--Logging:LogLevel:Default=None",
            .. DefaultArguments,
            .. NeedsSecret(settings) ? ["--Cluster:Secret=only for these tests"] : (string[])[],
            .. voters.Select(v => $"--Cluster:Voters:{v.Key}={v.Value}"),
            .. (voters.Count > 1 ? WebCluster.LongTimeouts : []).Select(s => $"--{s.Key}={s.Value}"),
            .. settings.Where(s => s != KeepsLeading && s.Key is not (nameof(StaysAtLevel) or nameof(ServesLevel) or nameof(WindowBatches)))
                .Select(s => $"--{s.Key}={s.Value}"),
        ];
        var host = new CommandHost(Program.Host.Invocation, (builder, arguments) =>
        {
            builder.Host.ConfigureContainer<IServiceCollection>((_, services) => OverrideOptions(services, settings, voters.Count));
            builder.Services.AddSingleton<TimeProvider>(new WallClock { MillisecondsAhead = (long)ahead.TotalMilliseconds });
            return Program.Compose(builder, arguments);
        });
        var app = ServeCommand.Build(host, args);
        var background = new BackgroundWork();
        try
        {
            background.Watch(app.Services);
            await app.StartAsync(Cancelled);
            return new(app, url, background);
        }
        catch
        {
            await app.DisposeAsync();
            throw;
        }
    }

    /// <summary>Sets what no setting can. It runs after the validation, and before any service has read its options.</summary>
    private static void OverrideOptions(IServiceCollection services, (string Key, string Value)[] settings, int voters)
    {
        var replication = OptionsOf<ReplicationOptions>();
        var cluster = OptionsOf<ClusterOptions>();
        var isAlone = voters == 1 && settings.All(setting => setting.Key != "Replication:QuorumTimeout");
        if (isAlone || settings.Contains(KeepsLeading))
        {
            replication.QuorumTimeout = Eventually.Limit;
            OptionsOf<WriteOptions>().ConnectTimeout = Eventually.Limit;
        }

        replication.WindowBatches = NumberOf(nameof(WindowBatches)) ?? replication.WindowBatches;
        cluster.MaxLevel = NumberOf(nameof(StaysAtLevel)) ?? cluster.MaxLevel;
        cluster.MinLevel = NumberOf(nameof(ServesLevel)) ?? Math.Min(cluster.MinLevel, cluster.MaxLevel);

        T OptionsOf<T>() => (T)services.Single(service => service.ServiceType == typeof(T)).ImplementationInstance!;

        int? NumberOf(string key) =>
            settings.LastOrDefault(setting => setting.Key == key).Value is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : null;
    }

    /// <summary>A node that is a cluster of its own, and leads.</summary>
    public static async Task<WebNode> StartAlone(string directory, params (string Key, string Value)[] settings)
    {
        var node = await Start("n1", directory, Voters(1), settings);
        await node.Until(status => status.Leads);
        return node;
    }

    public async Task<NodeStatus> Until(Func<NodeStatus, bool> condition)
    {
        var status = await Node.WaitForStatus(condition, Eventually.Limit, Cancelled);
        Assert.True(condition(status), $"it did not come true in time: {status}");
        return status;
    }

    /// <summary>The end of the log, once the leader has written the entries with which it finishes emptying collections.</summary>
    public async Task<Position> LogEndWhenIdle()
    {
        await Eventually.Holds(() => !Reader.Emptied().Collections.Any());
        var applied = Reader.Applied;
        return (await Until(status => status.Applied >= applied)).View.Last;
    }

    /// <summary>From now on, the rows of expired documents and of emptied collections stay in the file.</summary>
    public Task KeepHiddenRows()
    {
        // The host would take the cancelled service for a failure, and stop.
        _hostOptions.BackgroundServiceExceptionBehavior = BackgroundServiceExceptionBehavior.Ignore;
        return Services.GetServices<IHostedService>().OfType<HiddenDocumentRemover>().Single().StopAsync(Cancelled);
    }

    /// <summary>It has applied what the other one has at this moment; what that applies meanwhile is not waited for.</summary>
    public Task<NodeStatus> CatchesUpWith(WebNode other)
    {
        var applied = other.Node.Status.Applied;
        return Until(status => status.Applied >= applied);
    }

    public static Command Put(string id, string json) => new(null, [new Change.Put("things", id, null, Encoding.UTF8.GetBytes(json))]);

    /// <summary>Writes one of the things, past the API.</summary>
    public ValueTask<WriteResult> Write(string id, string json = "{}", Acks acks = Acks.Majority) =>
        Node.Write(Put(id, json), acks, Eventually.Limit, Cancelled);

    /// <summary>What the node has of one of the things; null: nothing.</summary>
    public string? Body(string id) => Reader.Get("things", id).Document is { } document ? Encoding.UTF8.GetString(document.Body) : null;

    public Task<TestResponse> Get(string path, params (string Name, string Value)[] headers) => Send("GET", path, headers);

    public Task<TestResponse> Put(string path, string json, params (string Name, string Value)[] headers) =>
        Send("PUT", path, Content(json), headers);

    public Task<TestResponse> Post(string path, string json, params (string Name, string Value)[] headers) =>
        Send("POST", path, Content(json), headers);

    /// <summary>A JSON Patch.</summary>
    public Task<TestResponse> Patch(string path, string operations, params (string Name, string Value)[] headers) =>
        Send("PATCH", path, Content(operations, "application/json-patch+json"), headers);

    public Task<TestResponse> Merge(string path, string patch) => Send("PATCH", path, Content(patch, "application/merge-patch+json"));

    public Task<TestResponse> Send(string method, string path, params (string Name, string Value)[] headers) =>
        Send(method, path, null, headers);

    public Task<TestResponse> Send(string method, string path, HttpContent? body, params (string Name, string Value)[] headers) =>
        Send(method, new Uri(path, UriKind.RelativeOrAbsolute), body, headers);

    /// <summary>Sends the target exactly as it is written, which clients tidy up.</summary>
    public Task<TestResponse> SendRaw(string method, string target, params (string Name, string Value)[] headers) =>
        SendRaw(method, target, null, headers);

    public Task<TestResponse> SendRaw(string method, string target, HttpContent? body, params (string Name, string Value)[] headers) =>
        Send(method, new Uri(Url + target, new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true }), body, headers);

    /// <summary>The answer as soon as it begins: its body may have no end.</summary>
    public async Task<HttpResponseMessage> Open(string path, params (string Name, string Value)[] headers)
    {
        using var request = Request("GET", new(path, UriKind.RelativeOrAbsolute), null, headers);
        return await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Cancelled);
    }

    /// <summary>Opens a connection and sends the text, which need not be a whole or valid request.</summary>
    public async Task<TcpClient> Connect(string request)
    {
        var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, new Uri(Url).Port, Cancelled);
        await client.GetStream().WriteAsync(Encoding.UTF8.GetBytes(request), Cancelled);
        return client;
    }

    public static HttpContent Json(byte[] body) => new ByteArrayContent(body) { Headers = { ContentType = new("application/json") } };

    /// <param name="type">Null: the body has no Content-Type.</param>
    public static HttpContent Content(string body, string? type = "application/json") =>
        new StringContent(body) { Headers = { ContentType = type is null ? null : MediaTypeHeaderValue.Parse(type) } };

    private async Task<TestResponse> Send(string method, Uri url, HttpContent? body, (string Name, string Value)[] headers)
    {
        using var request = Request(method, url, body, headers);
        using var response = await _http.SendAsync(request, Cancelled);
        return new(response, await response.Content.ReadAsByteArrayAsync(Cancelled));
    }

    /// <summary>Headers that describe the body, such as Content-Encoding, are added to the body.</summary>
    private static HttpRequestMessage Request(string method, Uri url, HttpContent? body, (string Name, string Value)[] headers)
    {
        var request = new HttpRequestMessage(new(method), url) { Content = body };
        Assert.All(headers, h => Assert.True(request.Headers.TryAddWithoutValidation(h.Name, h.Value) || body!.Headers.TryAddWithoutValidation(h.Name, h.Value)));
        return request;
    }

    /// <summary>What it logs from now on, of the categories that its settings let through.</summary>
    public RecordingLogger CaptureLog()
    {
        var log = new RecordingLogger();
        _app.Services.GetRequiredService<ILoggerFactory>().AddProvider(log);
        return log;
    }

    /// <summary>As an operator stops it: a leader first hands over.</summary>
    public async Task Stop()
    {
        await Shutdown();
        await DisposeAsync();
    }

    /// <summary>Clients of it may still read what came before the end.</summary>
    public Task Shutdown() => _app.StopAsync(CancellationToken.None);

    /// <summary>Stops the node without a handover, as a crash does. When this returns, the node changes no more files.</summary>
    public async ValueTask DisposeAsync()
    {
        // Disposing cancels the background services. The host would take that for a failure, and stop gracefully, with a handover.
        _hostOptions.BackgroundServiceExceptionBehavior = BackgroundServiceExceptionBehavior.Ignore;
        _http.Dispose();
        await _app.DisposeAsync();
        await _background.WaitForEnd();
    }
}
