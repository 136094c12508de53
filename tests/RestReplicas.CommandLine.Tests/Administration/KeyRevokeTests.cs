namespace RestReplicas.CommandLine.Tests.Administration;

[Tier(Tier.Full)]
public sealed class KeyRevokeTests : ClusterFolderTest
{
    [Fact]
    public async Task One_command_revokes_a_key_and_the_older_folder_of_a_second_administrator_does_not_bring_it_back()
    {
        await Init($"n1={Address()} n2={Address()}");
        var leaver = await CreateKey("leaver");
        Serve(await Deliver("n1"));
        Serve(await Deliver("n2"));
        var follower = (string?)(await WaitUntilWell())["leader"] == "n1" ? "n2" : "n1";
        var older = await CopyFolder("older");

        Assert.Contains("need the key in monitor.key", await Run("key revoke monitor", code: 1));
        Assert.False(await Refuses("n1", Read("monitor.key")));
        Assert.Contains("is revoked", await Run($"key revoke leaver --nodes {UrlOf(follower)}"));
        await WaitUntilWell();
        Assert.Contains("still lists a revoked key of 'leaver'", await RunIn(older, "cluster status", code: 1));

        var report = await CreateKey("report", older);
        foreach (var node in new[] { "n1", "n2" })
        {
            await Deliver(node, older);
            await Eventually.Holds(async () => !await Refuses(node, report));
            Assert.True(await Refuses(node, leaver));
        }

        Assert.Contains("both have revision 3, but differ in: API keys.", await Run("cluster status", code: 1));
        await Run("key revoke report");
        Assert.EndsWith("# report", Read("n2/keys.json.revoked"));
        await WaitUntilWell();
        Assert.True(await Refuses("n2", report));
    }

    [Fact, Tier(Tier.Extended)]
    public async Task A_revocation_that_did_not_reach_the_cluster_fails_the_status_until_it_is_repeated()
    {
        await Init($"n1={Address()}");
        var previous = await CreateKey("shop");
        var older = await CopyFolder("older");
        var present = await CreateKey("shop");
        var machine = await Deliver("n1");
        var delivered = await CopyFolder("delivered");
        Assert.Contains("NOT in force yet", await Run("key revoke shop --previous", code: 1));

        Serve(machine);
        await WaitUntilWell(delivered);
        Assert.Contains("or run 'key revoke shop --previous'", await Run("cluster status", code: 1));
        Assert.Contains("revoked on all nodes", await Run("key revoke shop --previous"));
        Assert.True(await Refuses("n1", previous));
        Assert.Contains("stays valid", await RunIn(older, "key revoke shop", code: 1));
        Assert.False(await Refuses("n1", present));
        await WaitUntilWell();
        Assert.Contains("revoked on all nodes already", await Run("key revoke shop --previous"));
        Assert.Contains("There is no key 'shpo'", await Run("key revoke shpo", code: 1));

        var connection = $"--nodes {UrlOf("n1")} --authority shop/authority.pem --key-file shop/admin.key";
        Assert.Contains("its own key", await RunIn(Folder, $"key revoke admin {connection}", code: 1));
        Assert.Contains("No file was changed", await RunIn(Folder, $"key revoke shop {connection}"));
        Assert.True(await Refuses("n1", present));

        await Run($"cluster add n2={Address()}");
        Assert.Equal(Read("keys.json.revoked"), Read("n2/keys.json.revoked"));
        Assert.Contains("may still accept it: n2.", await Run("key revoke shop", code: 1));
    }

    [Fact]
    public async Task A_rotation_that_is_delivered_last_leaves_clients_a_key_and_no_file_revokes_the_key_of_the_command()
    {
        await Init($"n1={Address()}");
        var previous = await CreateKey("shop");
        Serve(await Deliver("n1"));
        await WaitUntilWell();
        await CreateKey("shop");

        Assert.Contains("do not have the new key", await Run("key revoke shop --previous", code: 1));
        Assert.False(await Refuses("n1", previous));
        await Deliver("n1");
        await Eventually.Holds(() => Refuses("n1", previous));

        Assert.Contains("its own key", await Run($"key revoke admin --nodes {UrlOf("n1")} --file keys.json", code: 1));
        Assert.DoesNotContain("admin", Read("keys.json.revoked"));
    }

    [Fact]
    public async Task With_a_file_or_before_the_cluster_has_started_the_key_is_only_recorded()
    {
        await Init($"n1={Address()}");
        var before = Read("keys.json");
        await using var unstarted = new WebServer(context => context.Response.OutputStream.WriteAsync(
            """{"name":"shop","node":"n1","nodes":[{"name":"n1"}]}"""u8.ToArray()).AsTask());

        Assert.Contains("has not started", await Run($"key revoke admin --nodes {unstarted.Url}", code: 1));
        Assert.Contains("NOT in force yet", await Run($"key revoke admin --nodes {unstarted.Url} --file keys.json", code: 1));
        Assert.Contains("Copy keys.json and keys.json.revoked", await Run("key revoke monitor --file keys.json"));

        Assert.Contains("Revoked: admin, monitor", await Run("key list"));
        File.WriteAllText(PathOf("keys.json"), before);
        Assert.Contains("monitor (revoked)", await Run("key list"));
    }

    private string UrlOf(string node) => $"{SettingsOf(node)["Node"]!["PublicUrl"]}";

    private async Task<bool> Refuses(string node, string key)
    {
        string[] request = ["curl", "-si", "--cacert", PathOf("authority.pem"), "-H", $"X-Api-Key: {key}", $"{UrlOf(node)}/cluster"];
        return (await Cli.Output(request)).Split(' ')[1] == "401";
    }
}
