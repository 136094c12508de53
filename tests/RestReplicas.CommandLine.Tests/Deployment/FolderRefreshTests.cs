using RestReplicas.CommandLine.Tests.Administration;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Deployment;

namespace RestReplicas.CommandLine.Tests.Deployment;

/// <summary>The part of <c>cluster deploy</c> before it connects. <see cref="RolloutTests"/> tests the rest.</summary>
[Tier(Tier.Full)]
public sealed class FolderRefreshTests : ClusterFolderTest
{
    [Fact]
    public async Task The_revision_rises_only_with_a_change_and_no_certificate_is_issued()
    {
        await Init("n1=127.0.0.1");
        var certificate = Read("n1/tls.pem");
        Assert.Equal(1, Refresh(Shop).Revision);

        EditDescription(description => description["Settings"]!["Documents"] = new JsonObject { ["MaxBytes"] = 5000 });
        Assert.Equal(2, Refresh(Shop).Revision);
        Assert.Equal(5000, (int)SettingsOf("n1")["Documents"]!["MaxBytes"]!);

        await File.WriteAllTextAsync(PathOf("n1/own.pem"), "added by hand", Cancelled);
        Assert.Equal(3, Refresh(Shop).Revision);
        Assert.Equal(3, Refresh(Shop).Revision);

        EditDescription(description => description["Nodes"]!["n1"]!["Address"] = "127.0.0.2");
        Assert.Contains("cluster renew", Assert.Throws<UserErrorException>(() => Refresh(Shop)).Message);
        Assert.Equal(certificate, Read("n1/tls.pem"));
    }

    [Fact]
    public async Task A_copy_descends_from_the_states_before_it_was_made_and_from_no_later_one()
    {
        await Init("n1=127.0.0.1");
        var copy = await CopyFolder("copy");
        var common = DeploymentRecord.Of(Refresh(Shop));
        await CreateKey("billing");
        await CreateKey("report", copy);
        await CreateKey("search", copy);

        var history = Refresh(copy).History.Read();

        Assert.Contains(common.State, history);
        Assert.DoesNotContain(DeploymentRecord.Of(Refresh(Shop)).State, history);
    }

    [Fact]
    public void A_destination_is_never_an_option_or_a_command()
    {
        Assert.All(["admin@db1", "fd00::2", "ssh://a.b@[fd00::2]:2222"], Check);
        Assert.All(["-v", "db1:22", "db1 true", "a$(b)", "db1\n", ""], text => Assert.Throws<UserErrorException>(() => Check(text)));

        static void Check(string destination) => DeploymentChecks.CheckDestinations(
            new ClusterDescription { Nodes = new() { ["n1"] = new() { Address = "db1", Ssh = destination } }, Settings = [] });
    }

    private static ClusterFolder Refresh(string path)
    {
        var folder = ClusterFolder.At(path);
        folder.Refresh();
        return folder;
    }
}
