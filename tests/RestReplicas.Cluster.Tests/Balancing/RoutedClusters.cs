using System.Runtime.Versioning;

namespace RestReplicas.Cluster.Tests.Balancing;

/// <summary>Two clusters behind one HAProxy, and a map that says where collections are. The second one has a single node.</summary>
public sealed class RoutedClusters : SkippingFixture
{
    private string _folder = "";

    internal TestCluster First { get => Started(field); private set; }

    internal TestCluster Second { get => Started(field); private set; }

    internal HaproxyProcess Haproxy { get => Started(field); private set; }

    internal string Map => Path.Combine(Started(_folder), "clusters.map");

    protected override void CheckNeeds() => Needs.Program("haproxy");

    protected override async Task StartAsync()
    {
        _folder = TemporaryFolders.CreateFolder().FullName;
        var shape = BalancerCampaign.Shape(testbed: null) with { HasProxies = false, HasDefaultTimeouts = false };
        First = new(shape with { HasStableLeader = true });
        Second = new(shape with { Replicas = 1, RedisServers = 0 });
        await Task.WhenAll(First.Start(), Second.Start());
        await File.WriteAllTextAsync(Map, "# comments stay\norders restreplicas-2\nprefix:log-audit- restreplicas\nprefix:log- restreplicas-2\nlog-old restreplicas\npre restreplicas-2\n");
        var node = new Uri(Second.Nodes[0].Url).Authority;
        Haproxy = await HaproxyProcess.Start(First, others: new Dictionary<string, string?>
        {
            ["RESTREPLICAS_2_N1"] = node,
            ["RESTREPLICAS_2_N2"] = node,
            ["RESTREPLICAS_2_N3"] = node,
            ["RESTREPLICAS_MAP"] = Map,
            ["RESTREPLICAS_ADMIN"] = Path.Combine(_folder, "admin.sock"),
        });
    }

    /// <summary>The script of compose/, with the command that this build has.</summary>
    /// <param name="before">What the shell does first, each time that the script runs the command.</param>
    /// <param name="hasLongTimeout">Whether it may hold writes for minutes: a busy machine does not start its commands in 20 s.</param>
    [UnsupportedOSPlatform("windows")]
    internal ChildProcess Move(string collection, string cluster, string before = "", bool hasLongTimeout = true)
    {
        Needs.Programs("bash", "curl", "socat");
        WriteCommand("restreplicas", $"{before}\nexec '{Programs.DotNet}' '{Programs.Local}' \"$@\"");
        WriteCommand("sleep", $"[ \"$1\" != 20 ] || set -- {(hasLongTimeout ? 240 : 20)}\nexec '{Needs.Program("sleep")}' \"$@\"");
        return new(
            Path.Combine(Programs.Repository, "compose", "move-collection.sh"),
            [collection, cluster],
            Haproxy.Environment.Append(new("PATH", $"{_folder}:{Environment.GetEnvironmentVariable("PATH")}")).ToDictionary());
    }

    /// <summary>Sends a request through HAProxy, with the path as it is.</summary>
    internal Task<Reply> Send(string method, string path, string? json = null) => PlainClient.Send(method, Haproxy.Url + path, json);

    protected override async Task StopAsync()
    {
        await Haproxy.DisposeAsync();
        await First.End(showLogs: false);
        await Second.End(showLogs: false);
        Directory.Delete(_folder, recursive: true);
    }

    [UnsupportedOSPlatform("windows")]
    private void WriteCommand(string name, string script)
    {
        var command = Path.Combine(Started(_folder), name);
        File.WriteAllText(command, $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(command, UnixFileMode.UserRead | UnixFileMode.UserExecute | UnixFileMode.UserWrite);
    }
}
