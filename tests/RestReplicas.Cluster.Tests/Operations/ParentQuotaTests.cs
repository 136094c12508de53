namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>Amazon ECS and systemd's slices put the quota on the group above that of the process.</summary>
[Tier(Tier.Full)]
public sealed class ParentQuotaTests : ClusterTest
{
    private const string Groups = "/sys/fs/cgroup/cpu";

    [Theory]
    [InlineData(90_000, true)]
    [InlineData(150_000, false)]
    public async Task The_images_program_adapts_to_a_parent_group_with_less_than_one_processor(int microseconds, bool adapts)
    {
        Needs.Root(Environment.IsPrivilegedProcess, "create a control group");
        Assert.SkipUnless(File.Exists($"{Groups}/cpu.cfs_quota_us"), "The test needs version 1 of Linux's control groups.");
        var own = File.ReadLines("/proc/self/cgroup").Select(line => line.Split(':')).First(fields => fields[1].Split(',').Contains("cpu"));
        var parent = $"{Groups}{own[2]}/restreplicas-{Guid.NewGuid():N}";
        var group = Directory.CreateDirectory($"{parent}/task").FullName;
        try
        {
            await File.WriteAllTextAsync($"{parent}/cpu.cfs_quota_us", $"{microseconds}", Cancelled);

            var (environment, log) = await StartNodeIn(group);

            Assert.Equal(adapts, environment.Contains("DOTNET_PROCESSOR_COUNT=1"));
            Assert.Equal(adapts, log.Contains("With less than one processor, .NET runs with", StringComparison.Ordinal));
        }
        finally
        {
            Directory.Delete(group);
            Directory.Delete(parent);
        }
    }

    private async Task<(string[] Environment, string Log)> StartNodeIn(string group)
    {
        var settings = PrepareCluster(new() { Replicas = 1, RedisServers = 0 }).Nodes[0].Settings;
        string[] enter = ["-c", $"echo $$ >{group}/cgroup.procs && exec \"$@\"", "-"];
        string[] serve = [Programs.DotNet, "exec", "--runtimeconfig", await WriteSettingsOfImage(), Programs.Replica];
        await using var node = new ChildProcess("bash", [.. enter, .. serve], settings);
        await node.WaitForLine("listens");
        var environment = await File.ReadAllTextAsync($"/proc/{node.Id}/environ", Cancelled);
        await node.Stop();
        return (environment.Split('\0'), string.Join('\n', node.Output));
    }

    private async Task<string> WriteSettingsOfImage()
    {
        var runtime = JsonNode.Parse(await File.ReadAllTextAsync(Path.ChangeExtension(Programs.Replica, "runtimeconfig.json"), Cancelled))!;
        runtime["runtimeOptions"]!["configProperties"]!["RestReplicas.IsComposite"] = true;
        var file = Path.Combine(Folder, "image.runtimeconfig.json");
        await File.WriteAllTextAsync(file, runtime.ToJsonString(), Cancelled);
        return file;
    }
}
