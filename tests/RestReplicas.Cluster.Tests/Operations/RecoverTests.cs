namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>No majority of the disks is left: one disk, or a backup, becomes a cluster again.</summary>
[Tier(Tier.Full)]
public sealed class RecoverTests : ClusterTest
{
    [Fact, Tier(Tier.Extended)]
    public async Task Recover_makes_one_surviving_node_the_only_voter_and_the_wiped_nodes_can_rejoin()
    {
        var cluster = await StartCluster(new() { RedisServers = 0 });
        var documents = await Write(cluster, 200);
        var (one, others) = (cluster.Nodes[0], cluster.Nodes.Skip(1).ToList());
        await cluster.AllReady();
        Assert.Contains("another process", await Recover(one, code: 1, "--force"), StringComparison.Ordinal);
        await Task.WhenAll(one.Kill(), others[0].Kill()); // and nothing is recovered beside a voter that answers, be it the last
        Assert.Contains("stop all nodes first", await Recover(one, code: 1), StringComparison.Ordinal);
        await Task.WhenAll(others.Select(n => n.Kill()));
        others.ForEach(n => Directory.Delete(n.Settings["Node__DataDirectory"]!, recursive: true));

        Assert.Contains("n1 is the only voter", await Recover(one, code: 0), StringComparison.Ordinal);
        one.Start();
        await cluster.Leader();
        await AssertHasDocuments(one, documents);
        using (var written = await cluster.Put("/v1/books/new", """{"after":true}"""))
        {
            Assert.Equal(HttpStatusCode.Created, written.StatusCode);
            Assert.True(long.Parse(written.Headers.GetValues("Replica-Position").Single().Split('.')[0], null) > 1_000_000);
        }

        foreach (var other in others)
        {
            other.Start();
            await other.WaitUntilLive();
            await Eventually.Holds(
                async () => (await (await cluster.Leader()).Http.Put($"/cluster/voters/{other.Name}", null)).IsSuccess,
                () => $"{other.Name} becomes a voter");
        }

        await cluster.AllReady();
        await AssertHasDocuments(others[0], documents);
        await one.Kill();
        await cluster.Leader(one);
        await AssertHasDocuments(others[1], documents);
    }

    [Fact, Tier(Tier.Extended)]
    public async Task A_backup_taken_under_load_bootstraps_a_new_cluster()
    {
        var cluster = await StartCluster(new() { RedisServers = 0 });
        var documents = await Write(cluster, 100);
        await cluster.AllReady();
        var follower = (await cluster.Followers())[0];
        await AssertHasDocuments(follower, documents);
        var backup = Path.Combine(Path.GetDirectoryName(follower.Log)!, "backup.db");
        var more = Write(cluster, 100, "later");
        using (var answer = await follower.Http.GetAsync("/cluster/backup", HttpCompletionOption.ResponseHeadersRead, Cancelled))
        {
            Assert.Equal((HttpStatusCode.OK, "application/vnd.sqlite3"), (answer.StatusCode, answer.Content.Headers.ContentType?.MediaType));
            var bytes = await answer.Content.ReadAsByteArrayAsync(Cancelled);
            Assert.Equal(answer.Content.Headers.ContentLength, bytes.Length);
            await File.WriteAllBytesAsync(backup, bytes, Cancelled);
        }

        await more;
        await Eventually.Holds(
            () => !Directory.EnumerateFiles(Path.Combine(follower.Settings["Node__DataDirectory"]!, "snapshots"), "backup-*").Any(), () => "the copy is removed once it was sent");

        var elsewhere = PrepareCluster(new() { Replicas = 1, RedisServers = 0 });
        var node = elsewhere.Nodes[0];
        Assert.Contains(backup + ".not", await Recover(node, code: 1, "--from", backup + ".not"), StringComparison.Ordinal);
        await Recover(node, code: 1, "--from", node.Log);
        Assert.Contains("--Cluster:Voters:n2=URL --Cluster:Voters:n3=URL", await Recover(node, code: 1, "--from", backup), StringComparison.Ordinal);
        await Recover(node, code: 0, "--from", backup, "--force");
        Assert.Contains("empty directory", await Recover(node, code: 1, "--from", backup, "--force"), StringComparison.Ordinal);
        node.Start();
        await elsewhere.Leader();
        await AssertHasDocuments(node, documents);
    }

    [Theory]
    [InlineData("'--frm'", "--frm", "x")]
    [InlineData("'no name'", "--name", "no name")]
    [InlineData("--data", "--data")]
    [InlineData("Backups:KeyFile?", "--Backups:KeyFil=backup.key")]
    public async Task An_invalid_recover_argument_exits_with_a_one_line_error(string fact, params string[] arguments)
    {
        var node = PrepareCluster(new() { Replicas = 1, RedisServers = 0 }).Nodes[0];
        Assert.Contains(fact, Assert.Single((await Recover(node, code: 1, arguments)).Trim().Split('\n')), StringComparison.Ordinal);
    }

    /// <returns>What the command prints.</returns>
    private static Task<string> Recover(ReplicaProcess node, int code, params string[] arguments) =>
        Cli.Output([Programs.DotNet, Programs.Replica, "recover", .. arguments], code, node.Settings);

    private static async Task<Dictionary<string, string>> Write(TestCluster cluster, int count, string prefix = "d")
    {
        var documents = Enumerable.Range(1, count).ToDictionary(i => $"{prefix}{i}", i => $$"""{"n":{{i}},"text":"{{new string('x', i)}}"}""");
        foreach (var (id, body) in documents)
        {
            using var answer = await cluster.Put($"/v1/books/{id}?acks=all", body);
        }

        return documents;
    }

    /// <summary>Linearizable, for what all voters have saved (<c>acks=all</c>) is not yet applied by all.</summary>
    private static async Task AssertHasDocuments(ReplicaProcess node, Dictionary<string, string> documents)
    {
        foreach (var (id, body) in documents)
        {
            Assert.Equal(body, await node.Http.GetStringAsync($"/v1/books/{id}?consistency=linearizable", Cancelled));
        }
    }
}
