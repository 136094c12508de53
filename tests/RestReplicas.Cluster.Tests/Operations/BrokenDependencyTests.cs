using RestReplicas.Api.Cluster;
using CheckResult = RestReplicas.Findings.CheckResult;

namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>Breaks each thing that a cluster depends on, and reads the checks in <c>GET /cluster</c>.</summary>
[MostlyWaiting]
[Tier(Tier.Extended)]
public sealed class BrokenDependencyTests : ClusterTest
{
    private static readonly TimeSpan NamingLimit = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, PortRelay> _ports = [];
    private TestCluster _cluster = null!;
    private TestAuthority _authority = null!;

    private string Backups => Path.Combine(Folder, "backups");

    [Fact]
    public async Task The_status_names_each_broken_dependency_and_is_well_after_the_repair()
    {
        await Start(Path.Combine(Folder, "n3"));
        var redis = _cluster.Redis[0];
        var n3 = _cluster.Nodes[2];
        var away = $"{Backups}.away";
        Fault[] faults =
        [
            new("redis", $"{redis.Address} refuses connections", () => redis.Process.Signal(Posix.SigTerm), redis.Start),
            ClosedPort("peer", from: "n2", to: "n1"),
            ClosedPort("peer", from: "n3", to: "n2"),
            ClosedPort("peer", from: "n1", to: "n3"),
            ClosedPort("public", from: "n1", to: "n2"),
            new("backups", "mount its disk", () => Directory.Move(Backups, away), Do(() => Directory.Move(away, Backups))),
            new("peer-ports", "certificate", () => _authority.Issue("n2", "other.example"), Do(() => _authority.Issue("n2"))),
            new("storage", "was deleted", () => File.Delete(Path.Combine(Folder, "n3/gen-1/replica.db")), () => Restart(n3)),
        ];

        foreach (var fault in faults)
        {
            await BreakAndRepair(fault);
        }
    }

    [Fact]
    public async Task The_status_names_a_full_disk_and_is_well_when_it_has_space()
    {
        var disk = SmallDisk.TryMount(megabytes: 64);
        Assert.SkipWhen(disk is null, "Only root can mount a file system.");
        await Start(Own(disk).Path);

        await BreakAndRepair(new Fault("storage", "Storage:Reserve", disk.Fill, Do(disk.FreeSpace)));
    }

    [Fact]
    public async Task A_start_a_failover_and_a_compaction_cause_no_warning_about_ports_or_Redis()
    {
        await Start(Path.Combine(Folder, "n3"));
        var first = await _cluster.Leader();

        await first.Kill();
        await _cluster.Leader(except: first);
        await Eventually.HoldFaultFor(TimeSpan.FromSeconds(25));
        Assert.DoesNotContain(first.Process.Output, IsNewWarning);
        first.Start();
        await _cluster.AllReady();
        (await first.Http.Ask("POST", $"/cluster/compact/{first.Name}?pause=true")).Succeeded();

        await WaitUntilWell();
        Assert.DoesNotContain(_cluster.Nodes.SelectMany(node => node.Process.Output), IsNewWarning);
    }

    /// <summary>Whether a line of a node's log is a warning about a port, Redis or a file.</summary>
    internal static bool IsNewWarning(string line) => Regex.IsMatch(line, "cannot reach the|Lease:Redis|Lease:CallLimit|was deleted");

    private static Func<Task> Do(Action repair) => () => Task.Run(repair);

    private static async Task Restart(ReplicaProcess node)
    {
        await node.Process.Stop();
        node.Start();
    }

    private Fault ClosedPort(string kind, string from, string to)
    {
        var port = _ports[$"{kind} {to}"];
        return new Fault($"{kind}-ports", $"{from} cannot reach the {kind} port of {to}", port.Close, Do(port.Open));
    }

    private async Task Start(string dataOfN3)
    {
        _authority = Own(new TestAuthority(Folder));
        _cluster = PrepareCluster(new ClusterShape
        {
            Settings =
            {
                ["Backups__To"] = Directory.CreateDirectory(Backups).FullName,
                ["Backups__LogEvery"] = "00:00:01",
                ["Lease__CallLimit"] = "00:00:00.9",
                ["Replication__ReplaceAfter"] = "00:00:01",
                ["Storage__Reserve"] = "4194304",
                ["Tls__Authority"] = _authority.File,
            },
        });
        _cluster.Nodes[2].Settings["Node__DataDirectory"] = dataOfN3;
        _cluster.Nodes.ToList().ForEach(AddRelaysAndTls);
        await _cluster.Start();
        await WaitUntilWell();
    }

    private void AddRelaysAndTls(ReplicaProcess node)
    {
        var settings = node.Settings;
        var publicPort = Ports.Free();
        var peerPort = Ports.Free();
        _ports[$"public {node.Name}"] = Own(new PortRelay(publicPort, new Uri(node.Url).Port));
        _ports[$"peer {node.Name}"] = Own(new PortRelay(new Uri(settings["Node__PeerUrl"]!).Port, peerPort));
        settings["Node__PublicListen"] = node.Url;
        settings["Node__PublicUrl"] = $"http://127.0.0.1:{publicPort}";
        settings["Node__PeerListen"] = $"http://127.0.0.1:{peerPort}";
        foreach (var key in settings.Keys.Where(key => Regex.IsMatch(key, "^Node__Peer|^Cluster__Voters")).ToList())
        {
            settings[key] = settings[key]!.Replace("http:", "https:", StringComparison.Ordinal);
        }

        _authority.Issue(node.Name);
        Permissions.MakePrivate(_authority.Key(node.Name));

        settings["Tls__PeerCertificate"] = _authority.Certificate(node.Name);
        settings["Tls__PeerKey"] = _authority.Key(node.Name);
    }

    private async Task BreakAndRepair(Fault fault)
    {
        var tolerates = fault.Check is "peer-ports" or "storage" ? 0 : 1;
        fault.Break();
        await WaitFor(status => status.Tolerates == tolerates && status.Checks!.Any(NamesCause), fault.Cause, NamingLimit);
        await fault.Repair();
        await WaitUntilWell();

        bool NamesCause(CheckResult check) =>
            check.State == "warning" && check.Name == fault.Check && check.Detail.ContainsAll(fault.Cause);
    }

    private Task WaitUntilWell() => WaitFor(status => status.Tolerates == 1 && status.Checks!.All(IsWell), "all is well", Eventually.Limit);

    /// <summary>The backups are on this machine, which may also be slow. A small disk is in memory.</summary>
    private static bool IsWell(CheckResult check) => check.Name switch
    {
        "speed" => true,
        "backups" => check.State == "note",
        "storage" when check.State == "note" => check.Detail.Contains("is in memory", StringComparison.Ordinal),
        _ => check.State == "ok",
    };

    private Task WaitFor(Func<ClusterBody, bool> condition, string expected, TimeSpan limit)
    {
        ClusterBody? status = null;
        return Eventually.Holds(
            async () =>
            {
                status = (await _cluster.Nodes[0].Http.Get("/cluster")).Json.Deserialize<ClusterBody>(JsonSerializerOptions.Web);
                return condition(status!);
            },
            () => $"The status says '{expected}', and not:\n{string.Join('\n', status?.Checks ?? [])}",
            limit);
    }

    /// <param name="Cause">A part of the warning.</param>
    private sealed record Fault(string Check, string Cause, Action Break, Func<Task> Repair);
}
