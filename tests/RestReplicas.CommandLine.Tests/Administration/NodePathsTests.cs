using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;

namespace RestReplicas.CommandLine.Tests.Administration;

/// <summary>The paths in the nodes' settings, when the command runs on another system than the nodes.</summary>
public sealed class NodePathsTests : ClusterFolderTest
{
    private const string FromGitBash = "C:/Program Files/Git/mnt/backups";

    private static readonly NodePaths Windows = new(path => path is ['/' or '\\', ..] or [_, ':', ..]);

    [Theory]
    [InlineData("10.0.0.1", FromGitBash, false)]
    [InlineData("db1.example.org", @"D:\backups", false)]
    [InlineData("127.0.0.1 fd00::1", @"\\server\backups", false)]
    [InlineData("10.0.0.1", "/mnt/backups", true)]
    [InlineData("10.0.0.1", "//mnt/backups", true)]
    [InlineData("127.0.0.2 [::1]:8082 LocalHost n1.localhost", FromGitBash, true)]
    public void On_Windows_paths_follow_the_rules_of_Linux_unless_all_nodes_are_on_loopback(string addresses, string path, bool isValid)
    {
        var paths = NodePaths.Of(addresses.Split(' ').Select(address => new NodeDescription { Address = address }), Windows);

        Assert.Equal(isValid, paths.IsAbsolute(path));
        Assert.Equal(!isValid, paths.IsForeign(path));
    }

    [Fact]
    public void A_node_on_loopback_that_is_deployed_over_SSH_runs_on_Linux() =>
        Assert.Same(NodePaths.Linux, NodePaths.Of([new NodeDescription { Address = "127.0.0.1", Ssh = "db1" }], Windows));

    [Fact, Tier(Tier.Full)]
    public async Task Init_refuses_a_path_that_Git_Bash_has_rewritten_and_says_how_to_prevent_that()
    {
        var output = await Cli.Output([.. Cli.Local, "cluster", "init", "n1=10.0.0.1", "--backups", FromGitBash, "--output", Shop], 1);

        Assert.Contains(FromGitBash, output);
        Assert.Contains("MSYS_NO_PATHCONV=1", output);
        Assert.Empty(Directory.GetFileSystemEntries(Folder));
    }

    [Theory]
    [InlineData("Backups", "To")]
    [InlineData("backups", "keyfile")]
    [InlineData("Tls", "Certificate")]
    [InlineData("Lease", "Authority")]
    [InlineData("Node", "DataDirectory")]
    public void A_description_may_have_absolute_and_relative_paths_but_no_Windows_path(string section, string name)
    {
        Validate("/mnt/a");
        Validate("a:b/c");
        var refusal = Assert.Throws<UserErrorException>(() => Validate(FromGitBash));
        Assert.Contains($"{section}:{name} '{FromGitBash}' is a Windows path", refusal.Message);

        void Validate(string path) => new ClusterDescription
        {
            Nodes = new() { ["n1"] = new NodeDescription { Address = "10.0.0.1", Voter = true } },
            Settings = new JsonObject { [section] = new JsonObject { [name] = path } },
        }.Validate();
    }
}
