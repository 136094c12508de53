using RestReplicas.Replication.Peers.Transport;

namespace RestReplicas.Harness.Clusters;

/// <summary>One replica: its settings, its data, and the process that runs now, if any.</summary>
internal sealed class ReplicaProcess : IAsyncDisposable
{
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(5);

    /// <summary>Each has the log open, and Windows does not delete a folder with an open file.</summary>
    private readonly List<ChildProcess> _started = [];
    private ChildProcess? _process;

    public ReplicaProcess(string name, string url, string log)
    {
        Name = name;
        Url = url;
        Log = log;
        Http = Client();
    }

    public string Name { get; }

    /// <summary>For clients.</summary>
    public string Url { get; }

    public string Log { get; }

    /// <summary>Environment variables; a change counts from the next start.</summary>
    public Dictionary<string, string?> Settings { get; } = [];

    /// <summary>Another build may be started next, on the same data.</summary>
    public string Program { get; set; } = Programs.Replica;

    /// <summary>The words before its command that put it where it belongs.</summary>
    public IReadOnlyList<string> CommandPrefix { get; init; } = [];

    /// <summary>Talks to this node only: redirects are answers.</summary>
    public HttpClient Http { get; }

    public ChildProcess Process => _process ?? throw new InvalidOperationException($"{Name} was not started.");

    public bool Runs => _process is { Ended: false };

    /// <summary>Puts a library between it and the C library, from the next start on.</summary>
    public void Preload(string library) =>
        Settings["LD_PRELOAD"] = string.Join(' ', (Settings.GetValueOrDefault("LD_PRELOAD")?.Split(' ') ?? []).Append(library).Distinct());

    public void Start()
    {
        if (Runs)
        {
            throw new InvalidOperationException($"{Name} runs already.");
        }

        string[] command = [.. CommandPrefix, Programs.DotNet, Program];
        _process = new ChildProcess(command[0], command[1..], Settings, Log);
        _started.Add(_process);
    }

    /// <summary>Until it answers, or fails the test with what it printed.</summary>
    public async Task WaitUntilLive() => await Eventually.Holds(
        async () =>
        {
            Assert.False(Process.Ended, $"{Name} ended at its start:\n{string.Join('\n', Process.Output)}");
            return await IsHealthy("/health/live");
        },
        () => $"{Name} is live:\n{string.Join('\n', Process.Output)}");

    public async Task Kill() => await Process.Kill();

    /// <summary>Whether a health route says yes, within some seconds.</summary>
    public async Task<bool> IsHealthy(string route)
    {
        if (!Runs || Process.Frozen)
        {
            return false;
        }

        using var timer = new CancellationTokenSource(AnswerLimit);
        try
        {
            using var answer = await Http.GetAsync(route, timer.Token);
            return answer.IsSuccessStatusCode;
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            return false;
        }
    }

    public async Task<bool> Leads() => await IsHealthy("/health/leader");

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        foreach (var process in _started)
        {
            await process.DisposeAsync();
        }
    }

    /// <summary>A client of this node with connections of its own.</summary>
    public HttpClient Client() => new(new ConnectErrorHandler(new() { AllowAutoRedirect = false, UseCookies = false, UseProxy = false }))
    {
        BaseAddress = new Uri(Url),
        Timeout = Eventually.Limit,
    };
}
