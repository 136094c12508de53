using Dapper;
using Microsoft.Data.Sqlite;
using RestReplicas.Storage;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Tests.Api.History;

namespace RestReplicas.Tests.Storage.Formats;

/// <summary>What was stored with a released version opens, whole, before and after its format has changed.</summary>
[Tier(Tier.Full)]
public sealed class FormatTests : FolderTest
{
    /// <summary>Long time limits, so that the node stays leader and reports each write's outcome even on a busy machine.</summary>
    private static readonly (string Key, string Value)[] Patient = [("Writes:TimeLimit", "00:00:50"), ("Replication:SaveLimit", "00:00:30")];

    private string Node => Path.Combine(Folder, "n1");

    private string Database => Directory.GetFiles(Node, "replica.db", SearchOption.AllDirectories).Single();

    /// <summary>
    /// Each directory has odd bytes, an index, a remembered key, a change of voters, a trimmed log and a damaged entry in what is left of it.
    /// expected.json has what that version answered itself. write-directory.py makes new directories.
    /// </summary>
    [Theory]
    [InlineData("1.0.297", 1)]
    [InlineData("1.0.488", 1)]
    [InlineData("1.0.629", 2)]
    [InlineData("1.0.1070", 3)]
    [InlineData("1.0.1210", 4)]
    [InlineData("1.0.1517", 5)]
    [InlineData("1.0.1785", 6)]
    [InlineData("1.0.1931", 7)]
    [InlineData("1.0.2216", 8)]
    [InlineData("1.0.2776", 8)]
    public async Task A_data_directory_of_an_earlier_release_keeps_all_its_data_when_its_node_raises_the_level(string version, int level)
    {
        await Extract(version);
        using var expected = ReadExpected();
        Assert.Equal(5 + level, Format());

        await Check(expected.RootElement);
        Assert.Equal(5 + ClusterLevel.OldestServed, Format());
        await Check(expected.RootElement);
    }

    /// <summary>The reads show the features of the release's level. write-directory.py lists those features.</summary>
    [Theory]
    [InlineData("1.0.1210")]
    [InlineData("1.0.1785")]
    [InlineData("1.0.1931")]
    [InlineData("1.0.2216")]
    [InlineData("1.0.2776")]
    public async Task History_indexes_and_metadata_are_read_as_the_earlier_release_read_them(string version)
    {
        await Extract(version);
        using var expected = ReadExpected();
        for (var start = 0; start < 2; start++) // the first one raises the level
        {
            await using var node = await Start();
            foreach (var read in expected.RootElement.GetProperty("reads").EnumerateObject())
            {
                Fixtures.AssertIncludes(read.Value, await Fixtures.Read(node, read.Name), read.Name);
            }
        }
    }

    /// <summary>Each of the two lists has a client's key and a relay's key.</summary>
    [Theory]
    [InlineData("1.0.1210")]
    [InlineData("1.0.1785")]
    [InlineData("1.0.1931")]
    [InlineData("1.0.2216")]
    [InlineData("1.0.2776")]
    public async Task Idempotency_keys_of_an_earlier_release_are_read_from_saved_rows_and_from_the_log(string version)
    {
        await Extract(version);
        using var expected = ReadExpected();
        var saved = expected.RootElement.GetProperty("savedKeys").Deserialize<UsedKey[]>(JsonSerializerOptions.Web)!;
        var logged = expected.RootElement.GetProperty("loggedKeys").Deserialize<UsedKey[]>(JsonSerializerOptions.Web)!;
        var trimmedThrough = ReadNumber("SELECT idx FROM base");
        var savedThrough = ReadNumber("SELECT max(last) FROM (SELECT last FROM client_keys UNION SELECT last FROM relay_keys)");
        Assert.True(saved.Max(key => key.Index) <= trimmedThrough, "the saved keys are no longer in the log");
        Assert.True(logged.Min(key => key.Index) > savedThrough, "the other keys are only in the log");

        for (var start = 0; start < 2; start++) // the first one raises the level
        {
            await using var node = await Start();
            foreach (var used in saved.Concat(logged))
            {
                var again = (await node.Post("/v1/payments", "{}", ("Idempotency-Key", used.Key))).Is(201);
                Assert.Equal(("true", used.Position), (again["Idempotency-Replayed"], again.Field("version")));
            }
        }
    }

    [Theory]
    [InlineData("1.0.1785")]
    [InlineData("1.0.1931")]
    [InlineData("1.0.2216")]
    [InlineData("1.0.2776")]
    public async Task The_unique_index_and_the_schema_of_an_earlier_release_are_still_enforced(string version)
    {
        await Extract(version);
        await using var node = await Start();

        (await node.Put("/v1/users/new", """{"email":"a@example.org"}""")).IsProblem(409, "not-unique");
        (await node.Put("/v1/users/new", """{"tone":"dark"}""")).Is(422);
        (await node.Put("/v1/users/new", """{"email":"a@example.org","left":true,"tone":"\ud83c\udfff"}""")).Is(201);
    }

    [Fact]
    public async Task A_key_that_an_earlier_release_revoked_is_still_refused()
    {
        await Extract("1.0.1931");
        using var expected = ReadExpected();
        var revoked = expected.RootElement.GetProperty("revokedKey").GetString()!;
        var valid = ApiKeys.Of("valid");

        await using var node = await Start([.. SettingsOfKey("revoked", revoked), .. SettingsOfKey("valid", valid)]);

        (await node.Get("/v1/books/egil", ("X-Api-Key", valid))).Is(200);
        (await node.Get("/v1/books/egil", ("X-Api-Key", revoked))).Is(401);
        var stored = (await node.Get("/cluster/revocations", ("X-Api-Key", valid))).Is(200).Json.GetProperty("stored");
        Assert.Equal([HashOf(revoked)], stored.EnumerateArray().Select(hash => hash.GetString()));
    }

    [Theory]
    [InlineData("1.0.2216")]
    [InlineData("1.0.2776")]
    public async Task A_bulk_change_of_an_earlier_release_can_be_undone_by_its_name(string version)
    {
        await Extract(version);
        using var expected = ReadExpected();
        var request = Uri.EscapeDataString(expected.RootElement.GetProperty("bulkRequest").GetString()!);
        await using var node = await Start();

        (await node.Send("POST", $"/v1/prices/_restore?.request={request}")).Is(200);

        Assert.Equal("""{"shop":1,"cents":90}""", (await node.Get("/v1/prices/tea")).Text);
    }

    [Fact]
    public async Task An_unfinished_bulk_change_of_an_earlier_release_continues_by_its_cursor()
    {
        await Extract("1.0.2776");
        var change = ReadUnfinishedChange();
        var body = JsonNode.Parse(change.Body)!;
        body["cursor"] = change.Next;
        await using var node = await Start();

        var rest = await node.Post("/v1/counters/_patch?timeout=50000", body.ToJsonString(), ("Idempotency-Key", change.Key));

        Assert.Equal(1000 - change.Patched, rest.Is(200).Json.GetProperty("patched").GetInt32());
        Assert.Equal("", (await node.Get("/v1/counters?n[ne]=1")).Is(200).JoinItemField("id"));
    }

    [Fact]
    public async Task An_unfinished_bulk_change_of_an_earlier_release_changes_no_document_twice_when_it_is_repeated()
    {
        await Extract("1.0.2776");
        var change = ReadUnfinishedChange();
        await using var node = await Start();

        var again = await node.Post("/v1/counters/_patch?timeout=50000", change.Body, ("Idempotency-Key", change.Key));

        again.IsProblem(504, "outcome-unknown", "unknown").AssertDetailContains($"_restore?.request={again["Replica-Request"]}");
        var patched = (await node.Get("/v1/counters?n[gt]=0&limit=1000")).Is(200).Json.GetProperty("items");
        Assert.Equal(change.Patched, patched.GetArrayLength());
        Assert.Equal("", (await node.Get("/v1/counters?n[gt]=1")).Is(200).JoinItemField("id"));
    }

    /// <summary>The file is the snapshot that a learner of that version was sent: a backup is made in the same way.</summary>
    [Theory]
    [InlineData("1.0.297")]
    [InlineData("1.0.488")]
    public async Task A_snapshot_of_an_old_release_is_restored_at_the_served_level(string version)
    {
        await Extract(version);
        var (backup, restored) = (Directory.GetFiles(Path.Combine(Node, "snapshots")).Single(), Path.Combine(Folder, "restored"));
        await ServerCommands.Recover(["--from", backup, "--data", Path.Combine(restored, "n1"), "--name", "n1", "--force"]);
        await using var node = await WebNode.StartAlone(restored, Patient);
        Assert.Equal("""{"pages":10}""", (await node.Get("/v1/books/egil")).Text);
        Assert.Equal((ClusterLevel.OldestServed, 1), (node.Node.Status.View.Level, node.Node.Status.View.Configuration!.Voters.Count));
    }

    [Fact]
    public void An_interrupted_format_upgrade_leaves_the_old_format_and_can_be_repeated()
    {
        DataDirectory.Open(Node, "test").Dispose();
        using (var connection = Open())
        using (connection.BeginTransaction())
        {
            DatabaseFormat.Raise(connection, ClusterLevel.Newest);
        }

        Assert.Equal(6, Format());
        Write(connection => DatabaseFormat.Raise(connection, ClusterLevel.Newest));
        Write(connection => DatabaseFormat.Raise(connection, ClusterLevel.Newest)); // for the next entry of that level
        Assert.Equal(5 + ClusterLevel.Newest, Format());
    }

    /// <summary>A cluster may rise to a level before the newest, which its other nodes do not read.</summary>
    [Fact]
    public void Upgrading_the_database_to_a_cluster_level_sets_the_format_version_of_that_level()
    {
        DataDirectory.Open(Node, "test").Dispose();
        for (var level = ClusterLevel.First; level <= ClusterLevel.Newest; level++)
        {
            Write(connection => DatabaseFormat.Raise(connection, level));
            Assert.Equal(5 + level, Format());
            DataDirectory.Open(Node, "test").Dispose();
        }
    }

    /// <summary>This disk may have voted for somebody else: it must not vote again in the same term.</summary>
    [Theory]
    [InlineData("term = term + 1")]
    [InlineData("voted_for = zeroblob(16)")]
    [InlineData("disk = zeroblob(16)")]
    public void Loading_reports_a_damaged_disk_if_the_stored_term_or_vote_does_not_match_its_hash(string damage)
    {
        DataDirectory.Open(Node, "test").Dispose();
        Write(connection => DatabaseFormat.Raise(connection, ClusterLevel.Newest));
        using var directory = DataDirectory.Open(Node, "test");
        StoreWorld.Load(directory);

        Write(connection => connection.Execute($"UPDATE node SET {damage}"));
        var refused = Assert.Throws<DamagedDiskException>(() => StoreWorld.Load(directory));
        Assert.Contains("term and vote", refused.Message, StringComparison.Ordinal);
    }

    private static (string, string)[] SettingsOfKey(string name, string key) =>
        [($"Access:Keys:{name}:Hash", HashOf(key)), ($"Access:Keys:{name}:Scopes", "read,monitor")];

    private static string HashOf(string key) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)));

    private JsonDocument ReadExpected() => JsonDocument.Parse(File.ReadAllText(Path.Combine(Node, "expected.json")));

    private UnfinishedChange ReadUnfinishedChange()
    {
        using var expected = ReadExpected();
        return expected.RootElement.GetProperty("unfinishedChange").Deserialize<UnfinishedChange>(JsonSerializerOptions.Web)!;
    }

    private async Task<WebNode> Start(params (string, string)[] settings)
    {
        // As soon after its last write as today's keys still live.
        var ahead = File.GetLastWriteTimeUtc(Path.Combine(Node, "expected.json")) - DateTime.UtcNow;
        var node = await WebNode.Start("n1", Folder, WebNode.Voters(1), ahead, [("Cluster:Name", "archive"), .. Patient, .. settings]);
        try
        {
            await node.Until(status => status.Leads);
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    private async Task Check(JsonElement expected)
    {
        await using var node = await Start();
        foreach (var document in expected.GetProperty("documents").EnumerateObject())
        {
            var answer = await node.Get($"/v1/{document.Name}");
            Assert.Equal((document.Value.GetProperty("etag").GetString(), document.Value.GetProperty("body").GetString()), (answer["ETag"], answer.Text));
        }

        var collections = (await node.Get("/v1")).Json.GetProperty("collections").EnumerateArray();
        Assert.Equal(expected.GetProperty("count").GetInt32(), collections.Sum(collection => collection.GetProperty("count").GetInt32()));
        Assert.Equal("ready", (await node.Get("/v1/books/_indexes/pages")).Field("state"));
        Assert.Equal("egil", (await node.Get("/v1/books?pages[lt]=100&fields=pages")).Json.GetProperty("items")[0].GetProperty("id").GetString());

        var replay = expected.GetProperty("replay");
        var again = await node.Post("/v1/orders", """{"item":"hat"}""", ("Idempotency-Key", replay.GetProperty("key").GetString()!));
        Assert.Equal(("true", replay.GetProperty("position").GetString()), (again["Idempotency-Replayed"], again.Field("version")));

        var status = node.Node.Status;
        Assert.Equal(["n1"], status.View.Configuration!.Voters.Select(voter => voter.Name.Value));
        Assert.Equal((ClusterLevel.OldestServed, null), (status.View.Level, status.View.Damaged));
        Assert.True(status.View.Base > 0, "the log was trimmed");
    }

    private Task Extract(string version) => Fixtures.Extract(version, Node);

    private int Format() => ReadNumber("PRAGMA user_version");

    private int ReadNumber(string sql)
    {
        using var connection = Open();
        return connection.QuerySingle<int>(sql);
    }

    private void Write(Action<SqliteConnection> change)
    {
        using var connection = Open();
        using var transaction = connection.BeginTransaction();
        change(connection);
        transaction.Commit();
    }

    private SqliteConnection Open()
    {
        var connection = new SqliteConnection($"Data Source={Database};Pooling=False");
        connection.Open();
        return connection;
    }

    /// <summary>An increment of 1,000 counters that ran out of time.</summary>
    private sealed record UnfinishedChange(string Key, string Body, int Patched, string Next);

    private sealed record UsedKey(string Key, string Position)
    {
        public int Index => int.Parse(Position.Split('.')[1], CultureInfo.InvariantCulture);
    }
}
