using RestReplicas.Replication.Pending;
using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Tests.Harness;

/// <summary>
/// A cluster of three voters that has written something, and one restored from it: real nodes, which a test starts, stops and keeps
/// from seeing each other.
/// </summary>
internal sealed class RestoredWorld : IAsyncDisposable
{
    public const string Restored = "r";

    private const string Original = "o";

    private readonly string _root = TemporaryFolders.CreateFolder().FullName;
    private readonly Dictionary<string, string> _voters = WebNode.Voters(3);
    private readonly Dictionary<string, WebNode> _running = [];
    private readonly Network _network = new();
    private readonly bool _inPlace;
    private readonly Dictionary<string, string> _seenByRestored;
    private readonly string _restoredUrl;

    /// <param name="inPlace">The restored node stands where n1 did, whose disk is gone; else at an address of its own.</param>
    private RestoredWorld(bool inPlace)
    {
        _inPlace = inPlace;
        _restoredUrl = inPlace ? _voters["n1"] : $"http://127.0.0.1:{Ports.Free()}";

        // What the restored node sees of the others goes through proxies, and so does what they see of it.
        _seenByRestored = _voters.ToDictionary(v => v.Key, v => v.Key == "n1" ? _restoredUrl : Proxy(Original, Restored, v.Value));
        SeenByOriginals = inPlace ? new(_voters) { ["n1"] = Proxy(Restored, Original, _restoredUrl) } : _voters;
    }

    private Dictionary<string, string> SeenByOriginals { get; }

    public static async Task<RestoredWorld> Make(bool inPlace)
    {
        var world = new RestoredWorld(inPlace);
        await using (var cluster = await WebCluster.Start(3))
        {
            await (await cluster.Leader()).Write("old", "1", Acks.All);
            await Task.WhenAll(cluster.Voters.Keys.Select(cluster.Kill));
            Assert.All(cluster.Voters.Keys, name => Directory.Move(Path.Combine(cluster.Folder, name), Path.Combine(world._root, name)));
        }

        var copied = Path.Combine(world._root, "n2", "gen-1", "replica.db");
        if (inPlace)
        {
            Directory.Delete(Path.Combine(world._root, "n1"), recursive: true);
        }

        DataDirectory.Recover(Path.Combine(world._root, inPlace ? "n1" : Restored), copied, "restreplicas", new("n1"), _ => { }, force: false);
        return world;
    }

    public Task Start(params string[] names) => Start([], names);

    public async Task Start((string Key, string Value)[] settings, params string[] names)
    {
        foreach (var name in names)
        {
            var restored = name == Restored;
            var directory = Path.Combine(_root, restored && !_inPlace ? Restored : restored ? "n1" : name);
            _running[name] = await WebNode.Start(
                restored ? "n1" : name, _root, restored ? _seenByRestored : SeenByOriginals,
                [("Node:DataDirectory", directory), ("Node:PeerUrl", restored ? _restoredUrl : _voters[name]), .. ShortTimeouts,
                    .. settings]);
        }
    }

    public async Task Stop(string name)
    {
        _running.Remove(name, out var node);
        await node!.DisposeAsync();
    }

    public void DeleteDataDirectory(string name) => Directory.Delete(Path.Combine(_root, name), recursive: true);

    public void Partition() => _network.CutBothWays(Original, Restored);

    /// <summary>A request of the restored node and its response take more than a second together.</summary>
    public void SlowDown()
    {
        var slow = new LinkState(Delay: TimeSpan.FromMilliseconds(600));
        _network.Set(Restored, Original, slow);
        _network.Set(Original, Restored, slow);
    }

    public string PathOf(string name, string file) => Path.Combine(_root, name, file);

    public void HealPartition() => _network.Heal();

    public WebNode this[string name] => _running[name];

    public bool RestoredLeads => _running.TryGetValue(Restored, out var node) && node.Status.Leads;

    public bool OriginalLeads => _running.Any(n => n.Key != Restored && n.Value.Status.Leads);

    public Task Until(Func<bool> condition) => Eventually.Holds(condition, Describe);

    /// <summary>From some moment on one cluster leads and the other one does not, and it stays like that for some looks of each node.</summary>
    public async Task WaitForStableLeader(bool restored)
    {
        var since = DateTime.MaxValue;
        await Until(() =>
        {
            since = RestoredLeads == restored && OriginalLeads == !restored ? (since == DateTime.MaxValue ? DateTime.UtcNow : since) : DateTime.MaxValue;
            return since != DateTime.MaxValue && DateTime.UtcNow - since > TimeSpan.FromSeconds(2.5);
        });
    }

    /// <summary>Until the node stays out, and says why in these words.</summary>
    public Task WaitUntilYields(string name, string why) =>
        Until(() => this[name].Status.Yields?.Contains(why, StringComparison.Ordinal) == true);

    public string Describe() => string.Join('\n', _running.Select(n => string.Create(
        CultureInfo.InvariantCulture,
        $"{n.Key}: {n.Value.Status.View.Role} term {n.Value.Status.View.Term}, {n.Value.Status.View.Refusal}; {string.Join(' ', n.Value.Status.Warnings)}")));

    public async ValueTask DisposeAsync()
    {
        foreach (var name in _running.Keys.ToList())
        {
            await Stop(name);
        }

        await _network.DisposeAsync();
        TemporaryFolders.Delete(_root);
    }

    private static (string Key, string Value)[] ShortTimeouts =>
        [("Replication:QuorumTimeout", "00:00:00.8"), ("Replication:ElectionSilence", "00:00:01"), ("Replication:CampaignLimit", "00:00:01")];

    private string Proxy(string server, string caller, string url) =>
        $"http://127.0.0.1:{_network.AddProxy(server, new Uri(url).Port, caller)}";
}
