namespace RestReplicas.Tests.Api.Cluster;

/// <summary>A compaction removes erased text from the node's files.</summary>
[Tier(Tier.Full)]
public sealed class CompactedErasureTests : FolderTest
{
    private const string Secret = "ann-diagnosis";

    [Theory]
    [InlineData(1, 10)]
    [InlineData(200, 10)]
    [InlineData(5, 50_000)]
    public async Task No_file_has_the_erased_text_and_later_entries_stay(int versions, int padding)
    {
        await using var node = await WebNode.StartAlone(Folder);
        var retried = ("Idempotency-Key", "first-visit");
        var visit = (await node.Post("/v1/visits", "{}", retried)).Is(201)["Location"];
        var erasure = await StoreAndErase(node, versions, padding);
        (await node.Put("/v1/patients/later", "{}")).Is(201);
        var history = (await node.Get("/v1/patients/bo/_versions")).Is(200).Text;

        await Compact(node);

        Assert.Contains("later", (await node.Get($"/v1/_changes?since={erasure}")).Is(200).Text, StringComparison.Ordinal);
        (await node.Get("/v1/_changes?since=0")).Is(410);
        Assert.Equal(visit, (await node.Post("/v1/visits", "{}", retried)).Is(201)["Location"]);
        Assert.Equal(history, (await node.Get("/v1/patients/bo/_versions")).Is(200).Text);
        await node.Stop();
        Assert.Empty(FilesWithSecret(Folder));
    }

    [Fact]
    public async Task A_compaction_is_refused_while_the_erased_entries_are_not_archived()
    {
        var location = Directory.CreateDirectory(Path.Combine(Folder, "backups")).FullName;
        await using var node = await WebNode.StartAlone(Folder, ("Backups:To", location), ("Backups:LogEvery", "01:00:00"));
        await Eventually.Holds(() => node.Backups.Newest?.Name is not null);
        var before = (await node.Put("/v1/patients/first", "{}")).Is(201)["Replica-Position"];
        await StoreAndErase(node, versions: 1, padding: 10);

        await Eventually.Holds(async () => (await node.Send("POST", "/cluster/compact/n1?pause=true")).Text.ContainsAll("not archived"));

        (await node.Get($"/v1/_changes?since={before}")).Is(200);
    }

    /// <summary>By itself, a follower would look at the archive only after 44 seconds, which is longer than a compaction waits.</summary>
    [Fact]
    public async Task A_follower_with_backups_waits_for_the_archive_and_then_has_no_erased_text()
    {
        var location = Directory.CreateDirectory(Path.Combine(Folder, "backups")).FullName;
        await using var cluster = await WebCluster.Start(3, ("Backups:To", location), ("Backups:LogEvery", "00:00:08"));
        var (leader, follower) = (await cluster.Leader(), await cluster.Follower());
        await Eventually.Holds(() => cluster.Nodes.Any(node => node.Backups.Newest?.Name is not null));
        await StoreAndErase(leader, versions: 1, padding: 10);

        await Eventually.Holds(async () =>
        {
            var response = await follower.Send("POST", $"/cluster/compact/{follower.Name}?pause=true");
            Assert.DoesNotContain("not archived", response.Text, StringComparison.Ordinal);
            return response.Status == 200;
        });

        var directory = Path.Combine(cluster.Folder, follower.Name);
        await cluster.Stop(follower.Name);
        Assert.Empty(FilesWithSecret(directory));
    }

    private static async Task Compact(WebNode node)
    {
        await Eventually.Holds(async () => (await node.Send("POST", "/cluster/compact/n1?pause=true")).Status == 200);
        await node.Until(status => status.Leads);
    }

    /// <returns>The position of the erasure.</returns>
    private static async Task<string> StoreAndErase(WebNode node, int versions, int padding)
    {
        for (var i = 0; i < versions; i++)
        {
            await node.Put("/v1/patients/ann", $$"""{"name":"ann","pad":"{{new string('x', padding + i)}}","note":"{{Secret}}"}""");
            await node.Put("/v1/patients/bo", $$"""{"n":{{i}}}""");
        }

        (await node.Send("DELETE", "/v1/patients/ann")).Is(204);
        Assert.Equal("1", (await node.Post("/v1/patients/_erase", """{"where":{"name":"ann"}}""")).Is(200).Field("erased"));
        return node.Status.Applied.ToString();
    }

    private static IEnumerable<string> FilesWithSecret(string folder) => Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
        .Where(file => File.ReadAllBytes(file).AsSpan().IndexOf(Encoding.UTF8.GetBytes(Secret)) >= 0);
}
