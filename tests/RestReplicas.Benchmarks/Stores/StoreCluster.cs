using RestReplicas.Replication.Peers.Transport;

namespace RestReplicas.Benchmarks.Stores;

/// <summary>A cluster of some store, with default settings, in a data directory that is deleted with the cluster.</summary>
internal abstract class StoreCluster(Testbed testbed, string logs) : IAsyncDisposable
{
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ReadyLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ExitLimit = TimeSpan.FromSeconds(30);
    private readonly ChildProcess?[] _processes = new ChildProcess?[Testbed.Members];
    private readonly int[] _processIds = new int[Testbed.Members];

    public int Members { get; init; } = Testbed.Members;

    public IReadOnlyList<Uri> Urls => field ??= [.. Enumerable.Range(0, Members).Select(testbed.ForClients)];

    public Testbed Testbed => testbed;

    /// <summary>Whether the members use TLS between them, with certificates on both sides.</summary>
    public bool HasPeerTls { get; init; }

    /// <summary>The data directory of each member; null for temporary ones.</summary>
    public IReadOnlyList<string>? MemberFolders { get; init; }

    /// <summary>The process id of each member; 0 for one that was never started.</summary>
    public IReadOnlyList<int> MemberProcesses => _processIds;

    protected string Logs => logs;

    protected string Data { get; } = Directory.CreateTempSubdirectory("restreplicas-bench-").FullName;

    /// <summary>Null without TLS between the members.</summary>
    protected TlsFiles? PeerTls { get; private set; }

    /// <summary>The client for status requests, with a short timeout.</summary>
    protected HttpClient Http { get; } = new(new ConnectErrorHandler(new() { UseProxy = false, UseCookies = false })) { Timeout = AnswerLimit };

    /// <summary>The ids of the cluster's running processes, for measuring their resource use.</summary>
    public virtual IEnumerable<int> Processes => _processes.OfType<ChildProcess>().Where(p => !p.Ended).Select(p => p.Id);

    /// <summary>What a generator sends to a member.</summary>
    /// <param name="writes">How many of all are writes, 0 to 1. They are answered when a majority has them on disk.</param>
    public abstract ILoad Load(double writes, bool linearizable = false);

    /// <summary>Writes every document so many times.</summary>
    public abstract Task WriteAll(int times, CancellationToken cancelled);

    public abstract Task<bool> Leads(int member);

    public virtual async Task Begin(CancellationToken cancelled)
    {
        await StartAll();
        await WaitUntilWhole(cancelled);
    }

    /// <summary>Starts the processes, and does not wait for the members.</summary>
    public virtual Task StartAll()
    {
        if (HasPeerTls)
        {
            using var authority = new TestAuthority(Data);
            authority.Issue("node");
            PeerTls = new(authority.File, authority.Certificate("node"), authority.Key("node"));
        }

        for (var member = 0; member < Members; member++)
        {
            Start(member);
        }

        return Task.CompletedTask;
    }

    public void Start(int member)
    {
        var (program, arguments, environment) = Command(member);
        string[] words = [.. Testbed.Entering(member), program, .. arguments];
        _processes[member] = new ChildProcess(words[0], words[1..], environment, Path.Combine(logs, $"{Name(member)}.log"));
        _processIds[member] = Process(member).Id;
    }

    public ChildProcess Process(int member) => _processes[member]!;

    /// <summary>Waits until a node's process has exited and its output is closed.</summary>
    public async Task Ended(int member)
    {
        await Process(member).WaitForExit(ExitLimit);
        await Process(member).DisposeAsync();
        _processes[member] = null;
    }

    public async Task<int> Leader(CancellationToken cancelled)
    {
        int? leader = null;
        await Eventually.Holds(
            async () =>
            {
                for (var member = 0; member < Members && leader is null; member++)
                {
                    leader = await Answers(() => Leads(member)) ? member : null;
                }

                return leader is not null;
            },
            () => "a leader",
            ReadyLimit).WaitAsync(cancelled);
        return leader!.Value;
    }

    /// <summary>Waits until there is a leader and all nodes are up to date.</summary>
    public async Task WaitUntilWhole(CancellationToken cancelled)
    {
        await Eventually.Holds(
            async () => (await Task.WhenAll(Enumerable.Range(0, Members).Select(m => Answers(() => Serves(m))))).All(s => s),
            () => $"all members serve; their logs are in {logs}",
            ReadyLimit).WaitAsync(cancelled);
        await Leader(cancelled);
    }

    public virtual async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        foreach (var process in _processes.OfType<ChildProcess>())
        {
            await process.DisposeAsync();
        }

        Http.Dispose();
        Directory.Delete(Data, recursive: true);
    }

    protected static string Name(int member) => $"n{member + 1}";

    protected static string Origin(Uri url) => url.GetLeftPart(UriPartial.Authority);

    /// <summary>The URL at which a member listens for the others.</summary>
    protected string PeerListener(int member) => WithPeerScheme(testbed.ForPeers(member));

    /// <summary>The URL at which the others reach a member.</summary>
    protected string PeerUrl(int member) => WithPeerScheme(testbed.SeenByMembers(testbed.ForPeers(member)));

    protected string Folder(int member) => MemberFolders?[member] ?? Path.Combine(Data, Name(member));

    protected abstract (string Program, IReadOnlyList<string> Arguments, IReadOnlyDictionary<string, string?> Environment) Command(int member);

    protected abstract Task<bool> Serves(int member);

    private string WithPeerScheme(Uri url) => HasPeerTls ? $"https://{url.Authority}" : Origin(url);

    /// <summary>Returns false if the request fails, because the node may still be starting.</summary>
    private static async Task<bool> Answers(Func<Task<bool>> question)
    {
        try
        {
            return await question();
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            return false;
        }
    }

    protected sealed record TlsFiles(string Authority, string Certificate, string Key);
}
