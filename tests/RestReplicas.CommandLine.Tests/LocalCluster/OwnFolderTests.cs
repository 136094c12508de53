using RestReplicas.Local.LocalCluster;
using Ports = RestReplicas.Harness.Networks.Ports;

namespace RestReplicas.CommandLine.Tests.LocalCluster;

/// <summary>A local cluster in a folder that has files of others.</summary>
[Tier(Tier.Full)]
public sealed class OwnFolderTests : FolderTest
{
    [Fact]
    public void A_fresh_start_deletes_the_data_of_all_replicas_of_an_earlier_larger_cluster_and_no_other_files()
    {
        foreach (var (directory, file) in new[] { ("n1", "lock"), ("n2", "lock"), ("n3", "lock"), ("n4", "lock"), ("n9", "lock"), ("n5", "mine"), ("notes", "lock"), ("n10", "lock"), ("restreplicas-2/n1", "lock") })
        {
            File.WriteAllText(Path.Combine(Directory.CreateDirectory(Path.Combine(Folder, directory)).FullName, file), "");
        }

        DataFolder.Open(new(Clusters: 2, Replicas: 3, Port: 8081, StartOptions.NoRedis, Folder, Fresh: true)).Dispose();
        Assert.Equal(["n10", "n5", "notes", "restreplicas-2"], Directory.GetDirectories(Folder, "*", SearchOption.AllDirectories).Select(Path.GetFileName).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Only_a_folder_that_the_local_cluster_creates_is_hidden_from_Git()
    {
        var created = Path.Combine(Folder, "data");
        foreach (var data in (string[])[created, Folder])
        {
            DataFolder.Open(new(Clusters: 1, Replicas: 3, Port: 8081, StartOptions.NoRedis, data, Fresh: true)).Dispose();
        }

        Assert.Equal("*\n", File.ReadAllText(Path.Combine(created, ".gitignore")));
        Assert.False(File.Exists(Path.Combine(Folder, ".gitignore")));
    }

    [Fact]
    public void The_local_cluster_uses_the_Redis_address_that_is_given()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        using var redis = LocalRedis.Prepare(new(Clusters: 1, Replicas: 3, Port: 8081, $"{server.LocalEndpoint}", Folder, Fresh: false));
        Assert.Equal($"{server.LocalEndpoint}", redis.Address);
    }

    [Fact]
    public async Task A_local_cluster_starts_and_stops_cleanly_despite_an_invalid_appsettings_json_in_the_working_directory()
    {
        await File.WriteAllTextAsync(Path.Combine(Folder, "appsettings.json"), """{"Documents":{"MaxBytes":"those of another program"}}""", TestContext.Current.CancellationToken);
        string[] arguments = [Programs.Local, "--replicas", "1", "--redis", "none", "--port", $"{Ports.FreeForLocal()}"];
        await using var local = new ChildProcess(Programs.DotNet, arguments, Cli.WithoutWarmup(), folder: Folder);
        await local.WaitForLine("Ctrl-C");
        Assert.Contains(local.Output, line => line.StartsWith("Redis: no Redis", StringComparison.Ordinal));
        await local.Stop(Posix.SigInt);
        Assert.Equal("Stopping.", local.Output[^1]);
        Assert.EndsWith(" Stopped", File.ReadLines(Path.Combine(Folder, "data", "n1.log")).Last(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_printed_restart_command_quotes_the_data_folder_as_one_shell_argument()
    {
        Needs.Unix("run a command in sh");
        const string data = "/home/O'Brien/my $data";
        var line = StartCommand.LineFor(new Member("n2", "n2", 8082, 9082, $"{data}/n2"));
        var lastArgument = await Cli.Output(["/bin/sh", "-c", $"for word in {line}; do :; done; echo \"$word\""]);
        Assert.Equal(data, lastArgument);
    }
}
