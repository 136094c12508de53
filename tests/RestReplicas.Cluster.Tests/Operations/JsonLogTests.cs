namespace RestReplicas.Cluster.Tests.Operations;

[Tier(Tier.Full)]
public sealed class JsonLogTests : ClusterTest
{
    [Fact]
    public async Task Each_line_is_JSON_with_a_valid_timestamp_and_only_the_first_start_creates_the_cluster()
    {
        var cluster = await StartCluster(Shape());
        var node = cluster.Nodes[0];
        await node.Process.Stop();
        Assert.Single(MessagesOf(node), message => message.Contains("has created the new, empty cluster", StringComparison.Ordinal));

        await cluster.Start();
        await node.Process.Stop();

        Assert.NotEmpty(MessagesOf(node));
        Assert.DoesNotContain(MessagesOf(node), message => message.Contains("has created", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_reason_of_a_failed_start_is_JSON()
    {
        var node = PrepareCluster(Shape()).Nodes[0];
        node.Settings["Backups__Keep"] = "many";

        node.Start();

        Assert.Equal(1, await node.Process.WaitForExit());
        await node.Process.WaitForLine("Backups:Keep");
        Assert.Contains("Backups:Keep", Assert.Single(MessagesOf(node)), StringComparison.Ordinal);
    }

    private static ClusterShape Shape() =>
        new() { Replicas = 1, RedisServers = 0, Settings = { ["Logging__Console__FormatterName"] = "json" } };

    private static List<string> MessagesOf(ReplicaProcess node)
    {
        var lines = node.Process.Output.Select(line => JsonNode.Parse(line)!).ToList();
        Assert.All(lines, line => Assert.Matches(@"^[0-9-]{10}T[0-9:.]{12}Z\z", line["Timestamp"]!.GetValue<string>()));
        return [.. lines.Select(line => line["Message"]!.GetValue<string>())];
    }
}
