using Microsoft.Extensions.Configuration;
using RestReplicas.Configuration.Loading;
using RestReplicas.Replication;
using RestReplicas.Tests.Api.Access;

namespace RestReplicas.Tests.Api.Cluster;

/// <summary>Mistakes of operators, as <c>GET /cluster</c> shows them.</summary>
public sealed class NodeFindingTests : FolderTest
{
    [Theory, Tier(Tier.Full)]
    [InlineData(true, "This node has no leader, because its Cluster:Secret is refused by")]
    [InlineData(false, "This node has no data, and starts no empty cluster, because its Cluster:Secret is refused by")]
    public async Task A_wrong_secret_is_named_on_both_sides_and_nobody_advises_a_recovery(bool keepsDisk, string problem)
    {
        await using var cluster = await WebCluster.Start(3, [.. WebCluster.LongTimeouts, ("Cluster:Secret", "the secret of this cluster")]);
        var leader = await cluster.Leader();
        var name = (await cluster.Follower()).Name;
        await cluster.Stop(name);
        if (!keepsDisk)
        {
            Directory.Delete(Path.Combine(cluster.Folder, name), recursive: true);
        }

        var odd = await cluster.Start(
            name, ("Cluster:Secret", "a secret of another cluster"), ("Backups:To", Folder), ("Backups:GuardBootstrap", "true"));

        await WaitForFinding(leader, $"The node runs, but refuses the Cluster:Secret of {leader.Name}.");
        await WaitForFinding(odd, problem);
        Assert.DoesNotMatch("recover", (await odd.Get("/cluster")).Text);
        await Eventually.Holds(async () => !(await odd.Get("/cluster")).Text.Contains("critical", StringComparison.Ordinal));
    }

    [Theory, Tier(Tier.Full)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_public_port_among_the_voters_is_named_before_the_first_start_and_is_no_wrong_secret(bool needsKeys)
    {
        await using var other = await WebNode.Start("n2", Folder, WebNode.Voters(2), needsKeys ? Keys.Setting("operator", "monitor") : []);
        var voters = WebNode.Voters(2);
        voters["n2"] = other.Url;
        var location = Directory.CreateDirectory(Path.Combine(Folder, "backups")).FullName;

        await using var node = await WebNode.Start("n1", Folder, voters, ("Backups:To", location), ("Backups:GuardBootstrap", "true"));

        await WaitForFinding(node, $"n1 has a wrong address of n2: {other.Url} is not a peer port.");
        await WaitForFinding(node, $"This node has no data, and starts no empty cluster, because {location} has no backups");
        Assert.DoesNotMatch("Cluster:Secret|refusesSecret", (await node.Get("/cluster")).Text);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_follower_lists_the_learners_of_the_leader()
    {
        await using var cluster = await WebCluster.Start(2, WebCluster.LongTimeouts);
        var follower = await cluster.Follower();

        await cluster.Start("r1");

        await Eventually.Holds(async () => (await follower.Get("/cluster")).Json.GetProperty("nodes").EnumerateArray()
            .Any(node => node.GetProperty("name").GetString() == "r1" && node.GetProperty("reachable").GetBoolean()));
    }

    [Theory]
    [InlineData("Backups_To", false, true)]
    [InlineData("Backups_To", true, true)]
    [InlineData("BACKUPS_TO", false, true)]
    [InlineData("BACKUPS_TO", true, false)] // probably another program's, like NODE_NAME
    [InlineData("NODE_ENV", false, false)]
    [InlineData("Backups", false, false)]
    public void A_variable_with_one_underscore_is_noted_if_it_resembles_a_setting(string variable, bool isSet, bool isNoted)
    {
        var values = new Dictionary<string, string?> { [variable] = "/backups", [isSet ? "Backups:To" : "Other"] = "/b" };

        var ignored = SettingsReader.FindIgnored(new ConfigurationBuilder().AddInMemoryCollection(values).Build());

        Assert.Equal(isNoted ? [variable] : [], ignored);
    }

    [Theory]
    [InlineData("tmpfs", Severity.Note)]
    [InlineData("ramfs", Severity.Note)]
    [InlineData("ext4", null)]
    [InlineData("overlay", null)]
    public void A_data_directory_in_memory_is_noted(string format, Severity? expected) =>
        Assert.Equal(expected, DiskMonitor.Judge(format)?.Severity);

    private static Task WaitForFinding(WebNode node, string problem) => Eventually.Holds(async () =>
        (await node.Get("/cluster")).Json.GetProperty("checks").EnumerateArray().Any(check => HasProblem(check, problem)));

    private static bool HasProblem(JsonElement check, string start) =>
        check.TryGetProperty("problem", out var problem) && problem.GetString()!.StartsWith(start, StringComparison.Ordinal);
}
