using Microsoft.Data.Sqlite;

namespace RestReplicas.Cluster.Tests.Faults;

/// <summary>
/// A node that was away for longer than the log is kept, whose state is damaged, or whose disk is lost: each is back in step
/// without an operator, under load, and nothing that was acknowledged is missing afterwards.
/// </summary>
[MostlyWaiting]
public sealed class NodeRecoveryTests(NodeRecoveryTests.ShortLogCluster shared) : IClassFixture<NodeRecoveryTests.ShortLogCluster>
{
    private const string Collection = "long";

    /// <summary>Many: the log has to outgrow its window.</summary>
    private const int Clients = 8;

    [Fact, Tier(Tier.Release)]
    public async Task A_follower_that_is_behind_the_trimmed_log_catches_up_from_a_snapshot()
    {
        var (cluster, load) = await PutUnderLoad();
        var away = (await cluster.Followers())[0];
        await away.Kill();
        var written = (await Status(await cluster.Leader())).GetProperty("last").GetString()!.Split('.')[1]; // the one that is away may have all of it
        var installed = Installed(away);
        await Eventually.Holds(
            async () => (await Task.WhenAll(cluster.Nodes.Where(n => n != away).Select(Status))).All(status => status.GetProperty("logFrom").GetInt64() > long.Parse(written, CultureInfo.InvariantCulture) + 1),
            () => "no log reaches back so far, whoever leads");

        await Time("away for too long", async () =>
        {
            away.Start();
            await IsBack(away);
        });

        Assert.True(Installed(away) > installed, "no snapshot was put in place");
        await End(cluster, load);
    }

    [Fact, Tier(Tier.Release)]
    public async Task A_corrupted_document_on_a_follower_or_leader_is_never_served_and_is_repaired()
    {
        var (cluster, load) = await PutUnderLoad();
        foreach (var role in (string[])["follower", "leader"])
        {
            var body = await WriteLong(cluster, role);
            var broken = role == "leader" ? await cluster.Leader() : (await cluster.Followers())[0];
            await Break(broken, body);
            await Time($"a turned bit on a {role}", async () =>
            {
                await Eventually.Holds(
                    async () =>
                    {
                        var read = await Read(broken, role);
                        Assert.True(read is null || read == body, "what is damaged is never served");
                        return File.ReadLines(broken.Log).Any(line => line.Contains("is damaged and is no longer read", StringComparison.Ordinal));
                    },
                    () => "the damage is noticed");
                await IsBack(broken);
                await Eventually.Holds(async () => await Read(broken, role) == body, () => "the document is whole again");
            });
            await load.WaitForProgress();
        }

        await End(cluster, load);
    }

    [Theory, Tier(Tier.Release)]
    [InlineData("wiped")]
    [InlineData("unreadable")]
    public async Task A_voter_with_a_wiped_or_unreadable_database_rejoins_automatically(string disk)
    {
        var (cluster, load) = await PutUnderLoad();
        var lost = (await cluster.Followers())[0];
        await lost.Kill();
        if (disk == "wiped")
        {
            Directory.Delete(lost.Settings["Node__DataDirectory"]!, recursive: true);
        }
        else
        {
            await File.WriteAllBytesAsync(Database(lost), new byte[4096], Cancelled);
        }

        await Time($"a disk that is {disk}", async () =>
        {
            lost.Start();
            await IsBack(lost);
            await cluster.WaitUntilAllAreVoters();
        });
        await End(cluster, load);
    }

    private async Task<(TestCluster Cluster, Workload Load)> PutUnderLoad()
    {
        var cluster = await shared.Reset();
        var load = await Workload.Start(cluster, Clients);
        await load.WaitForProgress();
        return (cluster, load);
    }

    private static async Task End(TestCluster cluster, Workload load)
    {
        await using var ended = load;
        await load.WaitForProgress();
        await load.StopAndVerify();
        Assert.All(cluster.Nodes, IsHeld);
    }

    /// <summary>Another process would not see the lock under which the node's own connections read and write.</summary>
    private static void IsHeld(ReplicaProcess node)
    {
        using var connection = new SqliteConnection($"Data Source={Database(node)};Pooling=False;Default Timeout=1");
        using var command = new SqliteCommand("SELECT count(*) FROM documents", connection);
        var refusal = Assert.Throws<SqliteException>(() =>
        {
            connection.Open();
            command.ExecuteScalar();
        });
        Assert.Equal(5, refusal.SqliteErrorCode); // SQLITE_BUSY
    }

    /// <summary>How many snapshots were put in place there.</summary>
    private static int Installed(ReplicaProcess node) => File.ReadLines(node.Log).Count(line => line.Contains("is in place", StringComparison.Ordinal));

    private static async Task Time(string what, Func<Task> untilBack)
    {
        var clock = Stopwatch.StartNew();
        await untilBack();
        TestContext.Current.TestOutputHelper?.WriteLine($"{what}: back after {clock.ElapsedMilliseconds} ms");
    }

    private static Task IsBack(ReplicaProcess node) => Eventually.Holds(
        async () => await node.IsHealthy("/health/ready") && (await Status(node)).GetProperty("damage").ValueKind == JsonValueKind.Null,
        () => $"{node.Name} is back");

    /// <summary>What the node says of itself.</summary>
    private static async Task<JsonElement> Status(ReplicaProcess node) =>
        (await node.Http.Get("/cluster")).Json.GetProperty("nodes").EnumerateArray().Single(n => n.GetProperty("name").GetString() == node.Name);

    private static async Task<string?> Read(ReplicaProcess node, string id) =>
        await node.Http.Get($"/v1/{Collection}/{id}") is { IsSuccess: true } read ? read.Text : null;

    /// <summary>A document that has pages of the file to itself, so that no other write makes them anew. Returns its body.</summary>
    private static async Task<string> WriteLong(TestCluster cluster, string id)
    {
        var body = $$"""{"long":"{{Convert.ToHexString(RandomNumberGenerator.GetBytes(8192))}}"}""";
        using var answer = await cluster.Put($"/v1/{Collection}/{id}", body);
        return body;
    }

    /// <summary>
    /// Turns one bit of a body on the disk, behind the node's back, once it is no longer in the log. What the WAL holds hides it
    /// until the WAL begins anew.
    /// </summary>
    private static async Task Break(ReplicaProcess node, string body)
    {
        var (part, found) = (body[8192..8256], new List<int>());
        var written = (await Status(node)).GetProperty("saved").GetInt64();
        await Eventually.Holds(
            async () =>
            {
                var file = Encoding.Latin1.GetString(await File.ReadAllBytesAsync(Database(node), Cancelled));
                found = [.. Regex.Matches(file, part).Select(match => match.Index)];
                return found.Count > 0 && (await Status(node)).GetProperty("logFrom").GetInt64() > written + 1;
            },
            () => "a checkpoint has copied it, and the log is trimmed");
        using var handle = File.OpenHandle(Database(node), FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        found.ForEach(at => RandomAccess.Write(handle, [(byte)(part[0] ^ 1)], at));
    }

    private static string Database(ReplicaProcess node)
    {
        var data = node.Settings["Node__DataDirectory"]!;
        return Path.Combine(data, File.ReadAllText(Path.Combine(data, "current")).Trim(), "replica.db");
    }

    /// <summary>Keeps little of its log, and waits for nobody.</summary>
    public sealed class ShortLogCluster() : SharedCluster(new()
    {
        HasDefaultTimeouts = true,
        Settings =
        {
            ["Storage__LogWindowBytes"] = "65536",
            ["Storage__LogBytes"] = "65536",
            ["Storage__CheckpointBytes"] = "1048576",
            ["Replication__SnapshotPin"] = "00:00:01",
            ["Replication__ReplaceAfter"] = "00:00:01",
        },
    });
}
