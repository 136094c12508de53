namespace RestReplicas.Tests.Harness;

/// <summary>What the test projects do for <c>dotnet test</c>.</summary>
public sealed class DotNetTestTests : FolderTest
{
    [Theory]
    [InlineData("--server dotnettestcli", "Full Release Extended")]
    [InlineData("--server dotnettestcli --filter-not-class *Foo", "Release Extended")]
    [InlineData("--server dotnettestcli --filter-class *Foo", "")]
    [InlineData("--server dotnettestcli --filter-not-class *Foo --filter-trait Tier=Release", "")]
    [InlineData("--server --client-port 1", "")] // an editor
    public void Dotnet_test_leaves_out_the_later_tiers_unless_a_filter_names_tests(string arguments, string leftOut)
    {
        var expected = leftOut.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(tier => $"--filter-not-trait Tier={tier}");

        Assert.Equal(string.Join(' ', expected), string.Join(' ', TestSelection.FiltersFor(arguments.Split(' '))));
    }

    [Fact]
    public void Cleanup_deletes_the_temporary_folders_of_ended_test_processes_but_not_of_running_ones()
    {
        var running = Path.GetFileName(Folder);
        var ended = running.Replace($"-{Environment.ProcessId}-", $"-{int.MaxValue}-", StringComparison.Ordinal);
        foreach (var name in (string[])[running, ended, "restreplicas-open-1"])
        {
            Directory.CreateDirectory(Path.Combine(Folder, name, "n1"));
        }

        TemporaryFolders.DeleteAbandoned(Folder);

        var kept = Directory.GetDirectories(Folder).Select(Path.GetFileName).Order(StringComparer.Ordinal);
        Assert.Equal(["restreplicas-open-1", running], kept);
    }
}
