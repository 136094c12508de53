namespace RestReplicas.Tests.Api.Batches;

/// <summary>Beyond the 30 MB that the web server allows by itself: the setting is the only limit, for clients and for peers.</summary>
[Tier(Tier.Full)]
public class LargeBatchTests
{
    private const int Most = 48 << 20;

    private static readonly (string, string)[] Large =
    [
        ("Documents:MaxBatchBytes", $"{Most}"), ("Replication:MessageBytes", $"{2 * Most}"), ("Replication:WriteQueueBytes", $"{2 * Most}"),
        ("Replication:BatchLimit", "00:01:00"), ("Writes:TimeLimit", "00:01:00"), ("Reads:TimeLimit", "00:01:00"),
    ];

    [Fact]
    public async Task With_a_raised_MaxBatchBytes_a_40_MB_batch_is_replicated_and_a_batch_over_the_limit_gets_413()
    {
        await using var cluster = await WebCluster.Start(2, Large);
        var leader = await cluster.Leader();
        (await leader.Post("/v1/_batch?acks=all", Puts(40))).Is(200);
        var follower = await cluster.Follower();
        Assert.Equal(1_000_008, (await follower.Get("/v1/large/d39?consistency=linearizable")).Is(200).Bytes.Length);

        // Only the head is sent: the server reads a refused body for a few seconds, and then resets the connection.
        using var client = await leader.Connect(
            $"POST /v1/_batch HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: {Most + 1}\r\n\r\n");
        using var refusal = new StreamReader(client.GetStream());
        Assert.StartsWith("HTTP/1.1 413 ", await refusal.ReadLineAsync(Cancelled), StringComparison.Ordinal);
        var rest = "";
        while (!rest.Contains("Documents:MaxBatchBytes", StringComparison.Ordinal))
        {
            var buffer = new char[4096];
            var length = await refusal.ReadAsync(buffer, Cancelled);
            Assert.True(length > 0, rest);
            rest += new string(buffer, 0, length);
        }

        Assert.Contains("\"too-large\"", rest, StringComparison.Ordinal);
    }

    private static string Puts(int megabytes)
    {
        var document = $$"""{"a":"{{new string('x', 1_000_000)}}"}""";
        return $$"""{"operations":[{{string.Join(',', Enumerable.Range(0, megabytes).Select(i => $$"""{"op":"put","collection":"large","id":"d{{i}}","document":{{document}}}"""))}}]}""";
    }
}
