namespace RestReplicas.Tests.Harness;

/// <summary>Whole programs of one cluster in this process. Nodes are stopped and started by name; a name keeps its URLs and its directory.</summary>
internal sealed class WebCluster : IAsyncDisposable
{
    /// <summary>
    /// The timing of clusters that are not told otherwise: no healthy leader is deposed, and no campaign ended, because the machine or its disk is
    /// busy for seconds. In return, the first election may take some.
    /// </summary>
    public static readonly (string Key, string Value)[] LongTimeouts =
    [
        ("Replication:QuorumTimeout", "00:00:03"), ("Replication:ElectionSilence", "00:00:04"),
        ("Replication:CampaignLimit", "00:00:03"), ("Replication:SaveLimit", "00:00:30"),
    ];

    private readonly DirectoryInfo _directory = TemporaryFolders.CreateFolder();
    private readonly ConcurrentDictionary<string, string> _listens = [];
    private readonly Dictionary<string, WebNode> _nodes = [];
    private readonly (string Key, string Value)[] _settings;

    private WebCluster(int voters, (string Key, string Value)[] settings)
    {
        Voters = WebNode.Voters(voters);
        _settings = settings;
    }

    public IReadOnlyCollection<WebNode> Nodes => _nodes.Values;

    public IReadOnlyDictionary<string, string> Voters { get; }

    /// <summary>In which each node has a data directory of its name.</summary>
    public string Folder => _directory.FullName;

    /// <summary>By how much the wall clocks of the nodes that start from now on are ahead.</summary>
    public TimeSpan Ahead { get; set; }

    public WebNode this[string name] => _nodes[name];

    /// <summary>All of them, with a leader that everybody follows.</summary>
    public static async Task<WebCluster> Start(int voters, params (string Key, string Value)[] settings)
    {
        var cluster = Empty(voters, settings);
        foreach (var name in cluster.Voters.Keys)
        {
            await cluster.Start(name); // together, all would stand at once, and wait for seconds to try again
        }

        await cluster.Leader();
        return cluster;
    }

    /// <summary>None of them yet.</summary>
    public static WebCluster Empty(int voters, params (string Key, string Value)[] settings) => new(voters, settings);

    public async Task<WebNode> Start(string name, params (string Key, string Value)[] settings)
    {
        var listens = _listens.GetOrAdd(name, _ => $"http://127.0.0.1:{Ports.Free()}");
        var node = await WebNode.Start(name, Folder, Voters, Ahead, [("Node:PublicListen", listens), .. _settings, .. settings]);
        lock (_nodes)
        {
            _nodes.Add(name, node);
        }

        return node;
    }

    public Task Stop(params string[] names) => Task.WhenAll(names.Select(name => Take(name).Stop()));

    /// <summary>Without a word to the others.</summary>
    public async Task Kill(string name) => await Take(name).DisposeAsync();

    /// <summary>The first one to serve, whoever follows it.</summary>
    public async Task<WebNode> AnyLeader()
    {
        WebNode? leader = null;
        await Eventually.Holds(() => (leader = Nodes.FirstOrDefault(node => node.Status.Leads)) is not null);
        return leader!;
    }

    /// <summary>The one that serves, once all others that run follow it and have answered it.</summary>
    public async Task<WebNode> Leader()
    {
        WebNode? leader = null;
        await Eventually.Holds(
            () =>
            {
                // For a moment, one that was replaced may seem to lead beside its successor.
                leader = Nodes.Where(node => node.Status.Leads).ToList() is [var only] ? only : null;
                return leader is not null && leader.Status.View.Followers.Count(f => f.LastAnswerAgo is not null) >= Nodes.Count - 1 && Nodes.All(node => node == leader
                    || node.Node.Status is { LeaderElsewhere: { } elsewhere, View.Freshness: not null } && elsewhere == leader.Node.Status.Address);
            });
        return leader!;
    }

    public async Task<WebNode> Follower()
    {
        var leader = await Leader();
        return Nodes.First(node => node != leader);
    }

    private WebNode Take(string name)
    {
        lock (_nodes)
        {
            _nodes.Remove(name, out var node);
            return node!;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Nodes.Select(node => node.DisposeAsync().AsTask()));
        TemporaryFolders.Delete(_directory.FullName);
    }
}
