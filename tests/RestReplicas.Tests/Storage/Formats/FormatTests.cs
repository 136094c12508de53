using System.Formats.Tar;
using System.IO.Compression;
using Dapper;
using Microsoft.Data.Sqlite;
using RestReplicas.Storage;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Idempotency;
using RestReplicas.Tests.Api.Swagger;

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
    public async Task A_data_directory_of_an_earlier_release_keeps_all_its_data_before_and_after_format_upgrades(string version, int level)
    {
        await Extract(version);
        using var expected = ReadExpected();
        await Check(expected.RootElement, level);
        Assert.Equal(5 + level, Format()); // that version could still go on with it

        foreach (var raised in (int[])[Math.Max(level, ClusterLevel.History), ClusterLevel.Newest])
        {
            RaiseFormat(raised);
            await Check(expected.RootElement, level);
            Assert.Equal(5 + raised, Format());
        }
    }

    /// <summary>The reads show the features of the release's level. write-directory.py lists those features.</summary>
    [Theory]
    [InlineData("1.0.1210", 4)]
    [InlineData("1.0.1785", 6)]
    [InlineData("1.0.1931", 7)]
    [InlineData("1.0.2216", 8)]
    public async Task History_indexes_and_metadata_are_read_as_the_earlier_release_read_them(string version, int level)
    {
        await Extract(version);
        using var expected = ReadExpected();
        foreach (var raised in (int[])[level, ClusterLevel.Newest])
        {
            RaiseFormat(raised);
            await using var node = await Start();
            foreach (var read in expected.RootElement.GetProperty("reads").EnumerateObject())
            {
                AssertIncludes(read.Value, (await node.Get(read.Name)).Is(200).Json, read.Name);
            }
        }
    }

    /// <summary>Each of the two lists has a client's key and a relay's key.</summary>
    [Theory]
    [InlineData("1.0.1210", 4)]
    [InlineData("1.0.1785", 6)]
    [InlineData("1.0.1931", 7)]
    [InlineData("1.0.2216", 8)]
    public async Task Idempotency_keys_of_an_earlier_release_are_read_from_saved_rows_and_from_the_log(string version, int level)
    {
        await Extract(version);
        using var expected = ReadExpected();
        var saved = expected.RootElement.GetProperty("savedKeys").Deserialize<UsedKey[]>(JsonSerializerOptions.Web)!;
        var logged = expected.RootElement.GetProperty("loggedKeys").Deserialize<UsedKey[]>(JsonSerializerOptions.Web)!;
        var trimmedThrough = ReadNumber("SELECT idx FROM base");
        var savedThrough = ReadNumber("SELECT max(last) FROM (SELECT last FROM client_keys UNION SELECT last FROM relay_keys)");
        Assert.True(saved.Max(key => key.Index) <= trimmedThrough, "the saved keys are no longer in the log");
        Assert.True(logged.Min(key => key.Index) > savedThrough, "the other keys are only in the log");

        foreach (var raised in (int[])[level, ClusterLevel.Newest])
        {
            RaiseFormat(raised);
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
        RaiseFormat(ClusterLevel.Newest);

        await using var node = await Start([.. SettingsOfKey("revoked", revoked), .. SettingsOfKey("valid", valid)]);

        (await node.Get("/v1/books/egil", ("X-Api-Key", valid))).Is(200);
        (await node.Get("/v1/books/egil", ("X-Api-Key", revoked))).Is(401);
        var stored = (await node.Get("/cluster/revocations", ("X-Api-Key", valid))).Is(200).Json.GetProperty("stored");
        Assert.Equal([HashOf(revoked)], stored.EnumerateArray().Select(hash => hash.GetString()));
    }

    [Fact]
    public async Task A_bulk_change_of_an_earlier_release_can_be_undone_by_its_name()
    {
        await Extract("1.0.2216");
        using var expected = ReadExpected();
        var request = Uri.EscapeDataString(expected.RootElement.GetProperty("bulkRequest").GetString()!);
        await using var node = await Start();

        (await node.Send("POST", $"/v1/prices/_restore?.request={request}")).Is(200);

        Assert.Equal("""{"shop":1,"cents":90}""", (await node.Get("/v1/prices/tea")).Text);
    }

    /// <summary>The file is the snapshot that a learner of that version was sent: a backup is made in the same way.</summary>
    [Theory]
    [InlineData("1.0.297", true)]
    [InlineData("1.0.488", false)]
    public async Task A_cluster_restored_from_an_old_release_offers_a_level_upgrade_only_if_all_nodes_respond(
        string version, bool allAnswer)
    {
        await Extract(version);
        var (backup, restored) = (Directory.GetFiles(Path.Combine(Node, "snapshots")).Single(), Path.Combine(Folder, "restored"));
        await ServerCommands.Recover(["--from", backup, "--data", Path.Combine(restored, "n1"), "--name", "n1", "--force"]);
        await using var node = await WebNode.StartAlone(restored, allAnswer ? Patient : [.. Patient, ("Cluster:Voters:n2", $"http://127.0.0.1:{Ports.Free()}")]);
        Assert.Equal(allAnswer ? $"{ClusterLevel.Newest}" : "null", (await node.Get("/cluster")).Json.GetProperty("nextLevel").GetRawText());
        Assert.Equal("""{"pages":10}""", (await node.Get("/v1/books/egil")).Text);
        Assert.Equal((ClusterLevel.First, 1), (node.Node.Status.View.Level, node.Node.Status.View.Configuration!.Voters.Count));
    }

    /// <summary>The last backup is older than the end of the upgrade, which stands in the log beside it.</summary>
    [Fact, Tier(Tier.Extended)]
    public async Task New_nodes_join_a_cluster_whose_restored_log_raises_the_cluster_level()
    {
        await Extract("1.0.297");
        var (place, started) = (Directory.CreateDirectory(Path.Combine(Folder, "backups")).FullName, Path.Combine(Folder, "started"));
        (string, string)[] settings = [.. Patient, ("Backups:To", place), ("Backups:LogEvery", "00:00:00.2")];
        await ServerCommands.Recover(["--from", Directory.GetFiles(Path.Combine(Node, "snapshots")).Single(), "--data", Path.Combine(started, "n1"), "--name", "n1", "--force"]);
        await using (var node = await WebNode.StartAlone(started, settings))
        {
            await Eventually.Holds(() => node.Node.Backup?.At is not null);
            TestResponse raised = null!;
            await Eventually.Holds(async () => (raised = await node.Send("POST", "/cluster/level")).Status == 200); // after half a minute
            var description = await Description.Of(node);
            Assert.Empty(description.Bodies.FindErrors(description.Schema("Level"), raised.Json));
            await node.Write("late");
            var written = DateTime.UtcNow;
            await Eventually.Holds(() => node.Node.RestorableUntil > written);
        }

        await using var cluster = WebCluster.Empty(3, Patient);
        await ServerCommands.Recover(["--from", place, "--data", Path.Combine(cluster.Folder, "n1"), "--name", "n1", "--force"]);
        await cluster.Start("n1");
        foreach (var name in (string[])["n2", "n3"])
        {
            await cluster.Start(name);
            await Eventually.Holds(async () => (await (await cluster.AnyLeader()).Send("PUT", $"/cluster/voters/{name}")).Status == 200);
        }

        await cluster.Leader();
        await Eventually.Holds(() => cluster.Nodes.All(node => node.Body("late") is not null && node.Status.View.Level == ClusterLevel.Newest));
    }

    /// <summary>Earlier releases stop at an entry with a path that they cannot read. What only lists ask for does not enter the log.</summary>
    [Theory]
    [InlineData(".updatedAt", "sort=-.updatedAt")]
    [InlineData(".version", ".version[gt]=1.1&sort=.version")]
    [InlineData("tags[]", "tags[contains]=none")]
    public async Task An_index_path_that_earlier_releases_cannot_read_is_refused_until_the_level_is_raised(string path, string query)
    {
        await Extract("1.0.297");
        var (backup, restored) = (Directory.GetFiles(Path.Combine(Node, "snapshots")).Single(), Path.Combine(Folder, "restored"));
        await ServerCommands.Recover(["--from", backup, "--data", Path.Combine(restored, "n1"), "--name", "n1", "--force"]);
        await using var node = await WebNode.StartAlone(restored, Patient);
        var (index, applied) = ($$"""{"path":"{{path}}"}""", node.Node.Status.Applied);

        (await node.Put("/v1/books/_indexes/later", index)).IsProblem(409, "refused").AssertDetailContains("POST /cluster/level");
        Assert.Matches("without an index\"$", (await node.Get($"/v1/books?{query}")).Is(200)["Server-Timing"]);
        Assert.Equal(applied, node.Node.Status.Applied);
        (await node.Put("/v1/books/_indexes/old", """{"path":"title"}""")).Is(201);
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

    /// <summary>Compares two responses. A later release may add fields.</summary>
    private static void AssertIncludes(JsonElement expected, JsonElement actual, string path)
    {
        var difference = $"{path}: expected {expected}, but found {actual}";
        Assert.True(expected.ValueKind == actual.ValueKind, difference);
        switch (expected.ValueKind)
        {
            case JsonValueKind.Object:
                foreach (var field in expected.EnumerateObject())
                {
                    Assert.True(actual.TryGetProperty(field.Name, out var value), difference);
                    AssertIncludes(field.Value, value, $"{path} {field.Name}");
                }

                break;
            case JsonValueKind.Array:
                Assert.True(expected.GetArrayLength() == actual.GetArrayLength(), difference);
                Assert.All(expected.EnumerateArray(), (element, i) => AssertIncludes(element, actual[i], $"{path}[{i}]"));
                break;
            default:
                Assert.True(JsonElement.DeepEquals(expected, actual), difference);
                break;
        }
    }

    private static (string, string)[] SettingsOfKey(string name, string key) =>
        [($"Access:Keys:{name}:Hash", HashOf(key)), ($"Access:Keys:{name}:Scopes", "read,monitor")];

    private static string HashOf(string key) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)));

    private JsonDocument ReadExpected() => JsonDocument.Parse(File.ReadAllText(Path.Combine(Node, "expected.json")));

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

    private async Task Check(JsonElement expected, int level)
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

        if (level < ClusterLevel.History)
        {
            (await node.Get("/v1/books?.at=2026-01-01")).IsProblem(409, "refused"); // until the upgrade is ended
        }

        var status = node.Node.Status;
        Assert.Equal(["n1"], status.View.Configuration!.Voters.Select(voter => voter.Name.Value));
        Assert.Equal((level, null), (status.View.Level, status.View.Damaged));
        Assert.True(status.View.Base > 0, "the log was trimmed");
    }

    private async Task Extract(string version)
    {
        Directory.CreateDirectory(Node);
        await using var packed = typeof(FormatTests).Assembly.GetManifestResourceStream($"{version}.tar.gz")!;
        await using var files = new GZipStream(packed, CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(files, Node, overwriteFiles: false, TestContext.Current.CancellationToken);
    }

    private int Format() => ReadNumber("PRAGMA user_version");

    private int ReadNumber(string sql)
    {
        using var connection = Open();
        return connection.QuerySingle<int>(sql);
    }

    /// <summary>Changes the file as applying that level does.</summary>
    private void RaiseFormat(int level) => Write(connection =>
    {
        var hadKeyTables = FileFormat.Of(connection).HasKeysInMemory;
        DatabaseFormat.Raise(connection, level);
        if (!hadKeyTables)
        {
            SavedKeys.BeginAfter(connection, connection.QuerySingle<long>("SELECT idx FROM applied"));
        }
    });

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

    private sealed record UsedKey(string Key, string Position)
    {
        public int Index => int.Parse(Position.Split('.')[1], CultureInfo.InvariantCulture);
    }
}
