namespace RestReplicas.CommandLine.Tests.Administration;

/// <summary>A test with a folder from <c>cluster init</c>, whose nodes run with <c>serve</c> on this machine.</summary>
public abstract class ClusterFolderTest : FolderTest
{
    /// <summary>Settings with which a busy machine keeps its leader.</summary>
    private static readonly string[] Patience =
    [
        "--Node:Rehearse=false", "--Replication:KeepSlowLeader=true", "--Replication:QuorumTimeout=00:00:03",
        "--Replication:ElectionSilence=00:00:04", "--Replication:CampaignLimit=00:00:03", "--Replication:SaveLimit=00:00:30",
        "--Writes:TimeLimit=00:00:50", "--Reads:TimeLimit=00:00:50", "--Backups:LogEvery=00:00:01",
    ];

    /// <summary>
    /// Hides the system's root certificates, which a cluster with its own authority does not need. Loading them takes a third or more of
    /// a command's processor time, and counts towards the ten seconds in which the command expects a status.
    /// </summary>
    protected static readonly Dictionary<string, string?> NoSystemRoots = new()
    {
        ["SSL_CERT_FILE"] = "/nonexistent",
        ["SSL_CERT_DIR"] = "/nonexistent",
    };

    /// <summary>Each poll starts a process, which competes with the nodes for the processors.</summary>
    private static readonly TimeSpan StatusPause = TimeSpan.FromMilliseconds(500);

    protected string Shop => Path.Combine(Folder, "shop");

    protected string BackupLocation => Path.Combine(Folder, "backups");

    protected static string Address(string host = "127.0.0.1") => $"{host}:{Ports.FreeForLocal()}";

    protected static Task<string> RunIn(string folder, string words, int code = 0) =>
        Cli.Output([.. Cli.Local, .. words.Split(' ')], code, NoSystemRoots, folder);

    protected Task<string> Run(string words, int code = 0) => RunIn(Shop, words, code);

    protected string PathOf(string file) => Path.Combine(Shop, file);

    protected string Read(string file) => File.ReadAllText(PathOf(file)).Trim();

    protected JsonNode SettingsOf(string node) => JsonNode.Parse(Read($"{node}/appsettings.json").Split('\n', 2)[1])!;

    protected void EditDescription(Action<JsonNode> edit)
    {
        var description = JsonNode.Parse(Read("cluster.json"))!;
        edit(description);
        File.WriteAllText(PathOf("cluster.json"), description.ToString());
    }

    /// <summary>Returns the path of a new copy of the cluster's folder.</summary>
    protected async Task<string> CopyFolder(string name)
    {
        var copy = Path.Combine(Folder, name);
        await Cli.Output(["cp", "-a", Shop, copy]);
        return copy;
    }

    /// <summary>Copies a node's folder out of the cluster's folder, as to a machine. Returns the copy's path.</summary>
    protected async Task<string> Deliver(string node, string? from = null)
    {
        var machines = Directory.CreateDirectory(Path.Combine(Folder, "machines")).FullName;
        await Cli.Output(["cp", "-a", Path.Combine(from ?? Shop, node), machines]);
        return Path.Combine(machines, node);
    }

    protected async Task<string> CreateKey(string name, string? folder = null) =>
        (await RunIn(folder ?? Shop, $"key create {name} --scopes read")).Split('\n').Single(line => line is ['r', 'r', '_', ..]);

    protected Task<string> Init(string nodes, int code = 0)
    {
        Directory.CreateDirectory(BackupLocation);
        return RunIn(Folder, $"cluster init {nodes} --backups {BackupLocation} --output shop", code);
    }

    /// <summary>Waits until the status has no warning, except of a slow machine, which may be true.</summary>
    protected async Task<JsonNode> WaitUntilWell(string? folder = null)
    {
        JsonNode status = new JsonObject();
        await Eventually.Holds(IsWell, () => status.ToString());
        return status;

        async Task<bool> IsWell()
        {
            var (code, output) = await Cli.Run([.. Cli.Local, "cluster", "status", "--json"], NoSystemRoots, folder ?? Shop);
            status = JsonNode.Parse(output)!;
            var warnings = status["warnings"]!.AsArray().GetValues<string>().ToList();
            Assert.Equal(warnings.Count == 0 ? 0 : 1, code);
            if (warnings.TrueForAll(warning => warning.Contains(" is slow", StringComparison.Ordinal)))
            {
                return true;
            }

            await Task.Delay(StatusPause, Cancelled);
            return false;
        }
    }

    private protected ChildProcess Serve(string node, params string[] settings) =>
        Own(new ChildProcess(Programs.DotNet, [Programs.Local, "serve", .. Patience, .. settings], NoSystemRoots, folder: PathOf(node)));
}
