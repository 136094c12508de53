namespace RestReplicas.Cluster.Tests.Operations;

[Tier(Tier.Full)]
public sealed class ComposeTests : FolderTest
{
    [Theory, InlineData("compose.yaml"), InlineData("compose.secure.yaml")]
    public async Task Docker_compose_accepts_the_compose_file_of_the_repository(string name) =>
        Assert.NotEmpty(await ComposeFile.Read(name));

    [Fact]
    public async Task A_clone_with_autocrlf_keeps_LF_line_endings()
    {
        await Shell.Do("git", $"clone --quiet --shared --config core.autocrlf=true {Programs.Repository} {Folder}/clone");
        var (_, files) = await Shell.Try("git", $"-C {Folder}/clone ls-files --eol");
        Assert.Matches("w/lf .*\tcompose/secure.sh", files);
        Assert.DoesNotContain("w/crlf", files, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_multi_cluster_compose_file_configures_neighbours_and_HAProxy_for_every_node()
    {
        var services = await ComposeFile.Read("compose.yaml", "compose.clusters.yaml");
        var nodes = services.Values.Where(service => service.ContainsKey("Node__Name")).ToList();
        Assert.Equal(9, nodes.Count);
        foreach (var node in nodes)
        {
            Assert.Equal(
                nodes.Where(other => other != node && other["Node__Name"] == node["Node__Name"])
                    .Select(other => ($"Cluster__Neighbours__{other["Cluster__Name"]}", other["Node__PublicUrl"])).Order(),
                node.Where(setting => setting.Key.StartsWith("Cluster__Neighbours__", StringComparison.Ordinal)).Select(setting => (setting.Key, setting.Value)).Order());
            Assert.Equal(node["Node__PeerUrl"], node[$"Cluster__Voters__{node["Node__Name"]}"]);
            var variable = $"{node["Cluster__Name"].ToUpperInvariant().Replace('-', '_')}_{node["Node__Name"].ToUpperInvariant()}";
            Assert.StartsWith(node["Node__PublicUrl"].Replace("http://", "", StringComparison.Ordinal) + " ", services["haproxy"][variable], StringComparison.Ordinal);
        }
    }
}
