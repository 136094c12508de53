namespace RestReplicas.CommandLine.Tests.Administration;

[Tier(Tier.Full)]
public sealed class SecretChangeTests : ClusterFolderTest
{
    [Fact, Tier(Tier.Extended)]
    public async Task The_old_secret_is_dropped_only_when_all_nodes_have_the_new_one()
    {
        const string Finish = "cluster change-secret --finish";
        await Init($"n1={Address()}");
        var old = Read("secret");
        var node = Serve(await Deliver("n1"));
        await WaitUntilWell();
        Assert.Contains("no unfinished change", await Run(Finish, code: 1));

        await Run("cluster change-secret");
        var next = Read("secret");
        Assert.Contains("has begun already", await Run("cluster change-secret"));
        Assert.NotEqual(old, next);
        Assert.Equal((old, next), (Read("n1/previous.secret"), Read("n1/secret")));
        Assert.Equal("previous.secret", (string?)SettingsOf("n1")["Cluster"]!["PreviousSecretFile"]);
        Assert.Contains("does not have the new secret", await Run(Finish, code: 1));
        await node.Stop();
        Assert.Contains("gives no status", await Run(Finish, code: 1));

        Serve(await Deliver("n1"));
        await Eventually.Holds(async () => (await Run("cluster status", code: 1)).Contains(Finish, StringComparison.Ordinal));
        await Run(Finish);

        Assert.Equal(("", next), (Read("n1/previous.secret"), Read("n1/secret")));
        Assert.Contains("changes that the node lacks", await Run("cluster status", code: 1));
    }
}
