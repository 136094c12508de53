namespace RestReplicas.Tests.Platform;

public sealed class ProcessorQuotaTests : FolderTest
{
    /// <param name="groups">The lines of /proc/self/cgroup, separated by spaces.</param>
    /// <param name="files">Files below /sys/fs/cgroup with their contents, separated by semicolons.</param>
    [Theory]
    [InlineData("0::/", "cpu.max=25000 100000", 0.25)]
    [InlineData("0::/", "cpu.max=max 100000", null)]
    [InlineData("0::/", "cpu.max=150000 100000", 1.5)]
    [InlineData("0::/pod/node", "pod/cpu.max=50000 100000;pod/node/cpu.max=max 100000", 0.5)]
    [InlineData("0::/pod/node", "pod/cpu.max=50000 100000;pod/node/cpu.max=1000 10000", 0.1)]
    [InlineData("0::/node", "node/cpu.max=25000 100000;other/cpu.max=1000 100000", 0.25)]
    [InlineData("3:cpuset:/ 2:cpu,cpuacct:/docker/1f 0::/", "cpu/cpu.cfs_quota_us=25000;cpu/cpu.cfs_period_us=100000", 0.25)]
    [InlineData("1:cpu:/node", "cpu/node/cpu.cfs_quota_us=5000;cpu/node/cpu.cfs_period_us=10000", 0.5)]
    [InlineData("1:cpu:/node", "cpu/node/cpu.cfs_quota_us=-1;cpu/node/cpu.cfs_period_us=100000", null)]
    [InlineData("1:memory:/node", "cpu/node/cpu.cfs_quota_us=5000;cpu/node/cpu.cfs_period_us=10000", null)]
    [InlineData("nonsense", "cpu.max=25000 100000", null)]
    [InlineData("0::/", "cpu.max=", null)]
    public void The_quota_is_the_smallest_one_of_the_own_group_and_those_above_it(string groups, string files, double? processors)
    {
        Write("proc/self/cgroup", groups.Replace(' ', '\n'));
        foreach (var file in files.Split(';').Select(file => file.Split('=')))
        {
            Write($"sys/fs/cgroup/{file[0]}", file[1]);
        }

        Assert.Equal(processors, ProcessorQuota.Read(Folder));
    }

    [Fact]
    public void A_system_without_control_groups_has_no_quota() => Assert.Null(ProcessorQuota.Read(Folder));

    private void Write(string path, string text)
    {
        var file = new FileInfo(Path.Join(Folder, path));
        file.Directory!.Create();
        File.WriteAllText(file.FullName, text + "\n");
    }
}
