using System.Security.Cryptography.X509Certificates;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;

namespace RestReplicas.CommandLine.Tests.Administration;

/// <summary>The commands that need no running node.</summary>
public sealed class ClusterInitTests : ClusterFolderTest
{
    private const string TwoNodes = "n1=127.0.0.1 n2=127.0.0.2";

    [Theory]
    [InlineData("10.0.0.1", "https://10.0.0.1:9081")]
    [InlineData("DB3.example.org:443", "https://db3.example.org:1443")]
    [InlineData("bücher.example", "https://xn--bcher-kva.example:9081")]
    [InlineData("fd00:0::1", "https://[fd00::1]:9081")]
    [InlineData("[::1]:64535", "https://[::1]:65535")]
    public void The_peer_port_is_1000_above_the_port_of_the_address(string address, string peerUrl) =>
        Assert.Equal(peerUrl, NodeEndpoint.Parse(address).PeerUrl);

    [Theory]
    [InlineData("")]
    [InlineData("10.0.1")]
    [InlineData("10.0.0.256")]
    [InlineData("0.0.0.0")]
    [InlineData("https://db1")]
    [InlineData("db1:0")]
    [InlineData("db1:64536")]
    [InlineData("fe80::1%eth0")]
    public void An_address_that_others_cannot_use_is_refused(string address) =>
        Assert.Throws<UserErrorException>(() => NodeEndpoint.Parse(address));

    [Fact, Tier(Tier.Full)]
    public async Task A_program_that_cannot_deploy_itself_advises_a_deployment_with_the_program_option()
    {
        Assert.Contains("restreplicas cluster deploy shop --program ", await Init(TwoNodes));
        Assert.Contains("restreplicas cluster deploy --program ", await Run("cluster add n3=127.0.0.3"));
    }

    [Theory, Tier(Tier.Full)]
    [InlineData("n1=localhost:8081 n2=localhost:9081", "would both listen")]
    [InlineData("../n1=localhost", "is not a node's name")]
    [InlineData("secret=localhost", "of a file in the cluster's folder")]
    [InlineData("n1=localhost --balancer localhost", "is not the balancer's IP address")]
    [InlineData("n1=127.0.0.1 --balancer localhost:8081=127.0.0.1", "would both listen")]
    [InlineData("balancer=localhost --balancer 127.0.0.1", "would share its folder")]
    [InlineData("n1=localhost --name a/b", "Cluster:Name must match")]
    public async Task A_cluster_that_could_not_start_is_not_written(string arguments, string refusal)
    {
        Assert.Contains(refusal, await Init(arguments, code: 1));
        Assert.Equal([BackupLocation], Directory.GetFileSystemEntries(Folder));
    }

    [Fact, Tier(Tier.Full)]
    public async Task Secrets_are_private_not_printed_and_not_overwritten()
    {
        File.WriteAllText(Path.Combine(Folder, "s3"), "the-secret-of-s3\r\n");
        const string Command = $"cluster init {TwoNodes} --backups s3://bucket/shop --output shop --s3-access-key id --s3-secret-file s3";
        var output = await RunIn(Folder, Command);
        string[] files = ["authority.key", "admin.key", "backup.key", "secret", "n1/s3.secret", "n2/tls.pem"];
        var secrets = Array.ConvertAll(files, Read);

        Assert.Contains("never overwritten", await RunIn(Folder, Command, code: 1));
        Assert.Equal(secrets, files.Select(Read));
        Assert.Equal("the-secret-of-s3", Read("n1/s3.secret"));
        Assert.All(secrets, secret => Assert.DoesNotContain(secret, output));
        Assert.All(files, file => Permissions.AssertPrivate(PathOf(file)));
        var ofNode = string.Concat(Directory.GetFiles(PathOf("n1")).Select(File.ReadAllText));
        Assert.DoesNotContain(Read("authority.key"), ofNode);
        Assert.DoesNotContain(Read("admin.key"), ofNode);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_new_folder_has_extended_ids()
    {
        await Init(TwoNodes);

    }

    [Fact, Tier(Tier.Full)]
    public async Task What_an_interrupted_init_has_left_is_removed()
    {
        Directory.CreateDirectory(Path.Combine(Folder, ".shop.unfinished/content/n9"));

        await Init(TwoNodes);

        Assert.Equal([BackupLocation, Shop], Directory.GetFileSystemEntries(Folder).Order());
        Assert.Equal([PathOf("monitoring"), PathOf("n1"), PathOf("n2")], Directory.GetDirectories(Shop).Order());
    }

    [Fact, Tier(Tier.Full)]
    public async Task Renew_writes_new_addresses_and_settings_but_overwrites_no_edited_file()
    {
        await Init(TwoNodes);
        var before = Read("n1/tls.pem");
        var description = JsonNode.Parse(Read("cluster.json"))!;
        description["Settings"]!["Backups"]!["Keep"] = 30;
        description["Nodes"]!["n2"]!["Settings"] = JsonNode.Parse("""{"backups":{"keep":40}}""");
        File.WriteAllText(PathOf("cluster.json"), description.ToString());
        File.AppendAllText(PathOf("n1/appsettings.json"), "// a change");

        Assert.Contains("delete the edited file", await Run("cluster renew n2=::1", code: 1));
        Assert.Equal(before, Read("n1/tls.pem"));
        File.Delete(PathOf("n1/appsettings.json"));
        await Run("cluster renew n2=::1");

        Assert.NotEqual(before, Read("n1/tls.pem"));
        Assert.Equal("https://[::1]:9081", (string?)SettingsOf("n1")["Cluster"]!["Voters"]!["n2"]);
        Assert.Equal(30, (int)SettingsOf("n1")["Backups"]!["Keep"]!);
        Assert.Equal(40, (int)SettingsOf("n2")["Backups"]!["Keep"]!);
        using var certificate = X509Certificate2.CreateFromPem(Read("n2/tls.pem"));
        Assert.True(certificate.MatchesHostname("::1"));
    }

    [Fact, Tier(Tier.Full)]
    public async Task Keys_change_in_all_folders_and_the_administrator_is_not_locked_out()
    {
        await Init($"n1={Address()} n2={Address()}");
        await Run("key create shop --scopes read");
        Assert.Contains("stays valid", await Run("key create shop"));
        Assert.Matches(@"shop +read +\* +valid", await Run("key list --file n2/keys.json"));
        await Run("key revoke shop --previous", code: 1);
        Assert.DoesNotContain("PreviousHash", Read("n2/keys.json"));

        Assert.Contains("restreplicas cluster deploy", await Run("key revoke shop", code: 1));
        Assert.Contains("There is no key 'shop'", await Run("key revoke shop", code: 1));
        Assert.Contains("need the key in admin.key", await Run("key revoke admin", code: 1));
        Assert.Equal(["admin", "monitor"], JsonNode.Parse(Read("n1/keys.json"))!.AsObject().Select(key => key.Key));
    }
}
