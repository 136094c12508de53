using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Files;
using RestReplicas.Storage.Snapshots;
using RestReplicas.Storage.Sqlite;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Snapshots;

[Tier(Tier.Full)]
public sealed class RecoveryTests : StoreTest, IAsyncLifetime
{
    private static readonly ClusterId _old = new(Guid.NewGuid());

    public async ValueTask InitializeAsync() => await Found(World);

    [Fact]
    public async Task Recovery_keeps_the_log_and_creates_a_single_voter_cluster_with_new_cluster_and_disk_ids()
    {
        var before = World.State.Disk;
        World.Close();
        var recovered = DataDirectory.Recover(World.Path, null, "test", new("n1"), _ => { }, force: false);
        World.Open();
        var state = World.State;
        Assert.NotEqual(before, state.Disk);
        Assert.Equal((recovered.Cluster, recovered.Term, null), (state.Cluster, state.Term, state.VotedFor));
        Assert.NotEqual(_old, recovered.Cluster);
        Assert.Equal(new Position(state.Term, 5), state.Log.Last);
        Assert.True(state.Term.Value >= 1_000_003);
        Assert.Equal(new[] { (1L, 2), (5L, 1) }, state.Configurations.Select(c => (c.Index, c.Configuration.Voters.Count)));
        Assert.All(state.Configurations, c => Assert.Equal(recovered.Cluster, c.Configuration.Cluster));
        Assert.Equal(new Voter(new("n1"), state.Disk), state.Configurations[^1].Configuration.Voters.Single());

        // What was not known to be committed is kept, and committed now.
        Assert.Equal((3L, 4L), (state.Applied.Index, recovered.Last.Index));
        await World.ApplyThrough(5);
        Assert.Equal(("1", "2"), (World.Body("a"), World.Body("b")));
        Assert.All(World.Store.Log.ReadEntries(1, 5, 1 << 20), entry => Assert.True(entry.IsIntact));
    }

    [Fact]
    public async Task Two_recoveries_of_the_same_log_start_in_different_terms()
    {
        using var other = new StoreWorld();
        await Found(other);
        World.Close();
        other.Close();
        Assert.Distinct(new[] { World, other }.Select(one => DataDirectory.Recover(one.Path, null, "test", new("n1"), _ => { }, force: false).Term));
    }

    /// <summary>Or old disks would lead beside the latest one, and old positions would be taken for new ones.</summary>
    [Fact]
    public async Task Each_repeated_recovery_records_all_ancestor_clusters_and_raises_the_term_by_a_million()
    {
        World.Close();
        List<ClusterId> ancestors = [_old];
        var term = 0L;
        for (var i = 0; i < 5; i++)
        {
            var recovered = DataDirectory.Recover(World.Path, null, "test", new("n1"), _ => { }, force: false);
            Assert.Equal(ancestors, ClusterLineage.Read(World.Path)!.RestoredFrom);
            Assert.True(recovered.Term.Value >= term + 1_000_000);
            term = recovered.Term.Value;
            ancestors.Insert(0, recovered.Cluster);
        }

        World.Open();
    }

    /// <summary>Or nodes that join would stop at a level that falls. The end of an upgrade is in the log: of the disk, or beside the backups.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_recovered_cluster_takes_its_level_from_the_last_configuration_in_the_log(bool isArchived)
    {
        World = new(level: ClusterLevel.First);
        await Found(World);
        var raised = new ClusterConfiguration(_old, [new(new("n1"), World.State.Disk)]) { Level = ClusterLevel.Newest };
        await World.Save(Entry.Create(new(new(3), 5), EntryKind.Configuration, 5, raised.Encode()));
        var (log, file, root) = (World.Store.Log.ReadEntries(4, 5, 1 << 20), World.Data.Database, $"{World.Path}-restored");
        World.Close();
        if (isArchived)
        {
            SnapshotFile.Strip(file);
        }

        DataDirectory.Recover(Path.Combine(root, "data"), file, "test", new("n1"), _ => { }, force: false, isArchived ? [log] : []);
        using var recovered = new StoreWorld(root: root);
        Assert.Equal((isArchived ? 5 : 3, ClusterLevel.Newest), (recovered.State.Applied.Index, recovered.State.Configurations[^1].Configuration.Level));
        await recovered.ApplyThrough(6);
        Assert.Equal("2", recovered.Body("b"));
    }

    [Fact]
    public async Task A_backup_of_a_restored_cluster_is_restored_to_a_later_term()
    {
        var backup = Path.Combine(Path.GetDirectoryName(World.Path)!, "backup.db");
        var term = 0L;
        for (var i = 0; i < 10; i++)
        {
            await World.ApplyThrough(4 + i);
            using (var connection = SqliteConnections.OpenReader(World.Data.Database))
            {
                new DatabaseCopy(connection, backup).WriteAll();
            }

            SnapshotFile.Strip(backup);
            World.Close();
            Directory.Delete(World.Path, recursive: true);
            var restored = DataDirectory.Recover(World.Path, backup, "test", new("n1"), _ => { }, force: false).Term.Value;
            Assert.True(restored >= term + 1_000_000, $"{restored} after {term}");
            term = restored;
            File.Delete(backup);
            World.Open();
        }
    }

    [Fact]
    public async Task A_recovery_that_is_refused_changes_nothing()
    {
        var before = World.State.Disk;
        World.Close();
        Assert.Throws<StartupException>(() => DataDirectory.Recover(
            World.Path, null, "test", new("n1"), voters => throw new StartupException($"{voters.Count} voters"), force: false));
        Assert.Equal(["gen-1"], Directory.EnumerateDirectories(World.Path, "gen-*").Select(Path.GetFileName));
        World.Open();
        Assert.Equal(before, World.State.Disk);
    }

    [Theory]
    [InlineData(ClusterLevel.First, "idempotency", "outcome")]
    [InlineData(ClusterLevel.Newest, "client_keys", "keys")]
    public async Task A_damaged_state_is_recovered_only_with_force_which_accepts_the_documents_as_stored(
        int level, string table, string column)
    {
        World = new(level: level);
        await Found(World);
        await World.Trim(2); // saves the keys that are in memory
        World.Close();
        World.Tamper("UPDATE documents SET body = CAST('7' AS BLOB) WHERE id = 'a'");
        World.Tamper($"UPDATE {table} SET {column} = x'00'");
        Assert.Contains("things/a", Refusal(), StringComparison.Ordinal);
        DataDirectory.Recover(World.Path, null, "test", new("n1"), _ => { }, force: true);
        World.Open();
        await World.ApplyThrough(5);
        Assert.Equal(("7", "2"), (World.Body("a"), World.Body("b")));
        Assert.Empty(World.Query($"SELECT 1 FROM {table} WHERE {column} = x'00'"));
        using var connection = SqliteConnections.OpenReader(World.Data.Database);
        SnapshotFile.CheckRows(connection);
    }

    [Fact]
    public async Task Recovery_without_force_refuses_a_data_directory_flagged_as_having_diverged_from_the_majority()
    {
        World.Data.MarkDamaged("a majority has another state");
        World.Close();
        Assert.Contains("a majority has another state", Refusal(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Files_recovered_by_root_belong_to_the_owner_of_the_data_directory()
    {
        Needs.Linux("give files away");
        Needs.Root(Environment.IsPrivilegedProcess, "give files away");
        World.Close();
        Utility.Run("chown", "4321:1234", World.Path);
        DataDirectory.Recover(World.Path, null, "test", new("n1"), _ => { }, force: false);
        Assert.Equal("", Utility.Run("find", World.Path, "!", "(", "-uid", "4321", "-gid", "1234", ")").Output);
    }

    private string Refusal() => Assert.Throws<StartupException>(
        () => ServerCommands.Recover(["--data", World.Path, "--name", "n1"]).GetAwaiter().GetResult()).Message;

    /// <summary>Two voters, four entries of terms 1 and 3, of which three are applied.</summary>
    private static async Task Found(StoreWorld world)
    {
        var configuration = new ClusterConfiguration(_old, [new(new("n1"), world.State.Disk), new(new("n2"), new(Guid.NewGuid()))])
        {
            Level = world.Level,
        };
        await world.Save(
            Entry.Create(new(new(1), 1), EntryKind.Configuration, 1, configuration.Encode()),
            CommandEntry(1, 2, Put("a", "1", key: Key("k")), level: world.Level),
            Noop(3, 3),
            CommandEntry(3, 4, Put("b", "2")));
        await world.ApplyThrough(3);
    }
}
