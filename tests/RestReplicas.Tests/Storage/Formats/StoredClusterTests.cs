using RestReplicas.Tests.Api.History;

namespace RestReplicas.Tests.Storage.Formats;

/// <summary>
/// The directories and backups of three nodes that crashed under a release of each level open, whole. write-cluster.py has made them, and
/// says what each node lacks.
/// </summary>
[Tier(Tier.Full)]
public sealed class StoredClusterTests : IAsyncDisposable
{
    private static readonly string AdminKey = $"rr_admin_{new string('a', 43)}";

    private readonly WebCluster _cluster = WebCluster.Empty(3, ("Cluster:Name", "archive"), ("Reads:TimeLimit", "00:00:50"));
    private JsonElement _expected;

    public static TheoryData<string> Releases =>
        ["1.0.297", "1.0.629", "1.0.802", "1.0.1210", "1.0.1517", "1.0.1785", "1.0.1931", "1.0.2555", "1.0.2776"];

    private string FormerLeader => _expected.GetProperty("leader").GetString()!;

    private string FormerFollower => _expected.GetProperty("follower").GetString()!;

    /// <summary>The releases with revocations had API keys, and an idempotency key belongs to the API key that has used it.</summary>
    private bool HasApiKeys => _expected.GetProperty("revokedKey").GetString() is not null;

    private (string, string)[] Key => HasApiKeys ? [("X-Api-Key", AdminKey)] : [];

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory, MemberData(nameof(Releases))]
    public async Task Without_the_former_leader_its_acknowledged_write_stays_and_its_uncommitted_one_is_dropped(string release)
    {
        await Extract(release);
        await Start(FormerFollower);
        await Start("n3");
        var leader = await _cluster.Leader();
        Assert.DoesNotContain(leader.Status.Warnings, warning => warning.Contains("does not read", StringComparison.Ordinal));
        await Start(FormerLeader);

        await AssertNodesAreWhole(lastIds: "acknowledged");
    }

    [Theory, MemberData(nameof(Releases))]
    public async Task With_the_former_leader_and_the_lagging_follower_the_last_entry_is_committed(string release)
    {
        await Extract(release);
        await Start(FormerLeader);
        await Start("n3");
        await _cluster.Leader();
        await Start(FormerFollower);

        await AssertNodesAreWhole(lastIds: "acknowledged,uncommitted");
    }

    [Theory, MemberData(nameof(Releases))]
    public async Task The_backups_are_restored_and_a_new_node_copies_the_result(string release)
    {
        await Extract(release);
        foreach (var name in _cluster.Voters.Keys)
        {
            Directory.Delete(Path.Combine(_cluster.Folder, name), recursive: true);
        }

        string[] target = ["--data", Path.Combine(_cluster.Folder, "n1"), "--name", "n1", "--Cluster:Name=archive", "--force"];
        Assert.Equal(0, await ServerCommands.Recover(["--from", Path.Combine(_cluster.Folder, "backups"), .. target]));
        await Start("n1");
        await Start("n2");

        await AssertNodesAreWhole(lastIds: "", hasHistory: false); // a backup has no earlier versions
    }

    private static string HashOf(string key) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)));

    private static bool IsOfHistory(string path) =>
        path.Contains(".at=", StringComparison.Ordinal) || path.EndsWith("/_versions", StringComparison.Ordinal);

    private Task<WebNode> Start(string name) => _cluster.Start(
        name, HasApiKeys ? [("Access:Keys:admin:Hash", HashOf(AdminKey)), ("Access:Keys:admin:Scopes", "read,write,monitor,admin")] : []);

    private async Task Extract(string release)
    {
        await Fixtures.Extract($"{release}-cluster", _cluster.Folder);
        _expected = JsonElement.Parse(await File.ReadAllTextAsync(Path.Combine(_cluster.Folder, "expected.json"), Cancelled));
        _cluster.Ahead = _expected.GetProperty("at").GetDateTimeOffset() - DateTimeOffset.UtcNow; // while its keys and history live
    }

    private async Task AssertNodesAreWhole(string lastIds, bool hasHistory = true)
    {
        var leader = await _cluster.Leader();
        foreach (var used in _expected.GetProperty("keys").EnumerateArray())
        {
            var repeated = ("Idempotency-Key", used.GetProperty("key").GetString()!);
            var again = (await leader.Post("/v1/payments", "{}", [repeated, .. Key])).Is(201);
            Assert.Equal(("true", used.GetProperty("position").GetString()), (again["Idempotency-Replayed"], again.Field("version")));
        }

        foreach (var node in _cluster.Nodes)
        {
            await node.CatchesUpWith(leader);
            await AssertReads(node, hasHistory);
            Assert.Equal(lastIds, (await node.Get("/v1/last", Key)).Is(200).JoinItemField("id"));
            Assert.Equal((ClusterLevel.OldestServed, null), (node.Status.View.Level, node.Status.Damage));
        }

        await Eventually.Holds(() => _cluster.Nodes.All(node => node.Status.Digest == leader.Status.Digest));
        await AssertRulesHold(leader, hasHistory);
    }

    private async Task AssertReads(WebNode node, bool hasHistory)
    {
        foreach (var (path, document) in _expected.GetProperty("documents").EnumerateObject().Select(each => (each.Name, each.Value)))
        {
            var read = await node.Get($"/v1/{path}", Key);
            Assert.Equal((document.GetProperty("etag").GetString(), document.GetProperty("body").GetString()), (read["ETag"], read.Text));
        }

        foreach (var read in _expected.GetProperty("reads").EnumerateObject().Where(read => hasHistory || !IsOfHistory(read.Name)))
        {
            if (read.Name.Contains("/_indexes/", StringComparison.Ordinal))
            {
                await Eventually.Holds(async () => (await node.Get(read.Name, Key)).Field("state") == "ready");
            }

            Fixtures.AssertIncludes(read.Value, await Fixtures.Read(node, read.Name, Key), read.Name);
        }
    }

    /// <summary>Checks what only writes show, as far as the release has it.</summary>
    private async Task AssertRulesHold(WebNode leader, bool hasHistory)
    {
        if (_expected.GetProperty("reads").TryGetProperty("/v1/users/_schema", out _))
        {
            (await leader.Put("/v1/users/new", """{"email":"a@example.org"}""", Key)).IsProblem(409, "not-unique");
            (await leader.Put("/v1/users/new", """{"tone":"dark"}""", Key)).IsProblem(422, "schema-violation");
        }

        if (_expected.GetProperty("revokedKey").GetString() is { } key)
        {
            Assert.Equal($"[\"{HashOf(key)}\"]", (await leader.Get("/cluster/revocations", Key)).Is(200).Field("stored"));
        }

        if (hasHistory && _expected.GetProperty("bulkRequest").GetString() is { } request)
        {
            (await leader.Send("POST", $"/v1/prices/_restore?.request={Uri.EscapeDataString(request)}", Key)).Is(200);
            Assert.Equal("""{"shop":1,"cents":90}""", (await leader.Get("/v1/prices/tea", Key)).Text);
        }
    }
}
