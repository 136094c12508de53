namespace RestReplicas.Cluster.Tests.Operations;

public sealed class ComposeTests : FolderTest
{
    [Theory, InlineData("compose.yaml"), InlineData("compose.secure.yaml")]
    public async Task Docker_compose_accepts_the_file(string name) => Assert.NotEmpty(await ComposeFile.Read(name));

    [Fact]
    public async Task Git_for_Windows_writes_scripts_and_settings_as_containers_take_them()
    {
        await Shell.Do("git", $"clone --quiet --shared --config core.autocrlf=true {Programs.Repository} {Folder}/clone");
        var (_, files) = await Shell.Try("git", $"-C {Folder}/clone ls-files --eol");
        Assert.Matches("w/lf .*\tcompose/secure.sh", files);
        Assert.DoesNotContain("w/crlf", files, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_node_of_several_clusters_names_those_that_share_its_machine_and_haproxy_knows_all()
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
