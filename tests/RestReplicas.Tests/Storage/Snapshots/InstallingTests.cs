using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Snapshots;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Snapshots;

public sealed class InstallingTests : FolderTest, IAsyncLifetime
{
    private static readonly ClusterId _cluster = new(Guid.NewGuid());
    private static readonly HardState _hard = new(new(7), new(Guid.NewGuid()));

    private readonly StoreWorld _source;
    private readonly StoreWorld _target;

    /// <summary>The target is an empty disk, which has the first format until it applies a configuration or installs a snapshot.</summary>
    public InstallingTests()
    {
        _source = Own(new StoreWorld());
        _target = Own(new StoreWorld(level: ClusterLevel.First));
    }

    public async ValueTask InitializeAsync() => await Fill(_source);

    [Fact, Tier(Tier.Full)]
    public async Task Installing_a_snapshot_on_an_empty_disk_copies_the_state_and_keeps_the_disk_id_and_term_and_vote()
    {
        var disk = _target.State.Disk;
        Assert.Equal(0, _target.Install(await _source.SendSnapshot(_target), _hard));

        for (var start = 0; start < 2; start++)
        {
            Assert.Equal((disk, _hard.Term, _hard.VotedFor, _cluster), (_target.State.Disk, _target.State.Term, _target.State.VotedFor, _target.State.Cluster));
            Assert.Equal((new Position(new(3), 6), 2L), (_target.State.Applied, _target.State.Log.Base));
            Assert.Equal(_source.State.Log.Runs, _target.State.Log.Runs);
            Assert.Equal([1L], _target.State.Configurations.Select(c => c.Index));
            Assert.Equal(("A", "B"), (_target.Body("a"), _target.Body("b")));
            Assert.EndsWith("gen-2", _target.Data.Generation, StringComparison.Ordinal);
            Assert.Equal([_target.Data.Generation], Generations(_target.Path));
            Assert.Empty(Directory.EnumerateFiles(_target.Data.Incoming));
            _target.Reopen();
        }

        await _target.SaveAndApply(CommandEntry(7, 7, Put("c", "C")));
        Assert.Equal("C", _target.Body("c"));
    }

    [Theory, Tier(Tier.Full)]
    [InlineData(ClusterLevel.First, ClusterLevel.First)]
    [InlineData(ClusterLevel.First, ClusterLevel.History)]
    [InlineData(ClusterLevel.HashedVotes, ClusterLevel.KeysInMemory)]
    [InlineData(ClusterLevel.History, ClusterLevel.Newest)]
    public async Task Installing_a_snapshot_adopts_its_cluster_level_and_keeps_the_nodes_term_and_vote(int ofDisk, int ofSnapshot)
    {
        using var source = await AtLevel(ofSnapshot);
        using var target = new StoreWorld(level: ofDisk);
        await source.Run(Put("a", "A", key: Key("k")));

        target.Install(await source.SendSnapshot(target), _hard);

        Assert.Equal((ofSnapshot, _hard.Term, _hard.VotedFor), (target.Level, target.State.Term, target.State.VotedFor));
        Assert.IsType<Outcome.Replayed>(await target.Run(Put("a", "B", key: Key("k"))));
        Assert.Equal("A", target.Body("a"));
    }

    [Fact, Tier(Tier.Full)]
    public async Task Repairing_a_node_with_a_snapshot_keeps_the_log_entries_after_the_snapshot()
    {
        await Fill(_target);
        _target.Tamper("UPDATE documents SET body = x'00'");
        var (tail, last) = (CommandEntry(4, 8, Put("late", "L"), 99), CommandEntry(5, 9, Put("later"), 100));
        await _target.Save(Noop(4, 7), tail, last);
        Assert.Equal(0, _target.Install(await _source.SendSnapshot(_target), _hard, keepsLog: true));

        Assert.Equal((new Position(new(5), 9), 6L, 100L), (_target.State.Log.Last, _target.State.Applied.Index, _target.State.LastTimestamp));
        Assert.Equal([(1L, new Term(1)), (4, new Term(3)), (7, new Term(4)), (9, new Term(5))], _target.State.Log.Runs);
        Assert.Equal(tail.Payload.ToArray(), _target.Store.Log.ReadEntries(8, 8, 1 << 20).Single().Payload.ToArray());
        Assert.Equal("A", _target.Body("a"));
        await _target.ApplyThrough(9);
        Assert.Equal("L", _target.Body("late"));
        Assert.Empty(Directory.EnumerateFiles(_target.Data.RolledBack));
    }

    [Fact, Tier(Tier.Full)]
    public async Task Installing_a_snapshot_saves_the_discarded_log_entries_to_a_file()
    {
        var same = _source.Store.Log.ReadEntries(3, 3, 1 << 20);
        await _target.Save(
            Configured(), Noop(1, 2), same[0], CommandEntry(2, 4, Put("x", "lost")), Noop(2, 5), CommandEntry(2, 6, Put("y")));
        await _target.ApplyThrough(2);
        Assert.Equal(2, _target.Install(await _source.SendSnapshot(_target), _hard));

        var file = Assert.Single(Directory.EnumerateFiles(_target.Data.RolledBack));
        Assert.Equal("2.4.jsonl", Path.GetFileName(file));
        var lines = await File.ReadAllLinesAsync(file, Cancelled);
        Assert.Contains("lost", lines[0], StringComparison.Ordinal);
        Assert.Equal((2, 6L), (lines.Length, _target.State.Log.LastIndex));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_snapshot_is_installed_even_if_the_discarded_log_entries_cannot_be_saved()
    {
        await _target.Save(Configured(), Noop(1, 2), CommandEntry(2, 3, Put("x")));
        var snapshot = await _source.SendSnapshot(_target);
        Directory.Delete(_target.Data.RolledBack);
        await File.WriteAllTextAsync(_target.Data.RolledBack, "in the way", Cancelled);
        Assert.Equal(0, _target.Install(snapshot, _hard));
        Assert.Equal("A", _target.Body("a"));
        File.Delete(_target.Data.RolledBack);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_crash_at_any_step_of_a_snapshot_install_leaves_the_old_or_the_new_state()
    {
        await _target.SaveAndApply(Configured(), CommandEntry(1, 2, Put("mine", "M")));
        var (disk, snapshot) = (_target.State.Disk, await _source.SendSnapshot(_target));
        var crashes = new List<(string Step, string Root)>();
        _target.Data.Passed = step => crashes.Add((step, _target.CopyAsIfCrashed(step)));
        _target.Install(snapshot, _hard);

        Assert.Equal(["begun", "moved", "filled", "switched", "removed"], crashes.Select(c => c.Step));
        foreach (var (step, root) in crashes)
        {
            using var crashed = new StoreWorld(root: root);
            var switched = step is "switched" or "removed";
            Assert.Equal((disk, switched ? 6 : 2), (crashed.State.Disk, crashed.State.Applied.Index));
            Assert.Equal(switched ? _hard.Term : Term.Zero, crashed.State.Term);
            Assert.Equal(switched ? ("A", null) : (null, "M"), (crashed.Body("a"), crashed.Body("mine")));
            Assert.Equal([crashed.Data.Generation], Generations(crashed.Path));
        }
    }

    [Theory, Tier(Tier.Full)]
    [InlineData("begun")]
    [InlineData("moved")]
    [InlineData("filled")]
    public async Task A_snapshot_install_that_fails_before_switching_databases_changes_nothing(string at)
    {
        await _target.Run(Put("mine", "M"));
        var snapshot = await _source.SendSnapshot(_target);
        _target.Data.Passed = step => Assert.True(step == at ? throw new IOException("injected") : true);
        Assert.Throws<IOException>(() => _target.Install(snapshot, _hard));

        Assert.Equal(("M", null), (_target.Body("mine"), _target.Body("a")));
        Assert.Equal([_target.Data.Generation], Generations(_target.Path));
        _target.Data.Passed = null;
        _target.Install(await _source.SendSnapshot(_target), _hard);
        Assert.Equal("A", _target.Body("a"));
    }

    [Theory, Tier(Tier.Full)]
    [InlineData("UPDATE log SET payload = x'00' WHERE idx = 5")]
    [InlineData("UPDATE log SET idx = 99 WHERE idx = 5")]
    [InlineData("DELETE FROM log WHERE idx = 5")]
    [InlineData("UPDATE applied SET idx = 5")]
    [InlineData("UPDATE applied SET digest = zeroblob(16)")]
    [InlineData("UPDATE documents SET body = x'00' WHERE id = 'a'")]
    [InlineData("DELETE FROM documents WHERE id = 'a'")]
    [InlineData("UPDATE base SET term = 9")]
    [InlineData("UPDATE terms SET term = 9 WHERE first = 1")]
    [InlineData("INSERT INTO node VALUES (1, 'test', x'00', NULL, 9, NULL, 0, 0, NULL)")]
    [InlineData("PRAGMA application_id = 1")]
    [InlineData("PRAGMA user_version = 999")]
    [InlineData("PRAGMA user_version = 1")]
    [InlineData("DROP TABLE idempotency")]
    [InlineData(null)]
    public async Task A_tampered_snapshot_file_is_refused_and_changes_nothing(string? damage)
    {
        await _target.Run(Put("mine", "M"));
        var snapshot = await _source.SendSnapshot(_target);
        var file = _target.Data.IncomingFile(snapshot.Id);
        if (damage is not null)
        {
            Execute(file, damage);
        }

        snapshot = snapshot with { Bytes = damage is null ? snapshot.Bytes + 1 : new FileInfo(file).Length };
        Assert.Throws<InvalidDataException>(() => _target.Install(snapshot, _hard));
        Assert.Equal("M", _target.Body("mine"));
        Assert.Equal([Path.Combine(_target.Path, "gen-1")], Generations(_target.Path));
    }

    [Fact]
    public async Task A_snapshot_with_a_corrupt_SQLite_page_is_refused()
    {
        var snapshot = await _source.SendSnapshot(_target);
        var file = _target.Data.IncomingFile(snapshot.Id);
        var bytes = await File.ReadAllBytesAsync(file, Cancelled);
        bytes.AsSpan(4096, 4096).Fill(0xA5);
        await File.WriteAllBytesAsync(file, bytes, Cancelled);
        Assert.Throws<InvalidDataException>(() => _target.Install(snapshot, _hard));
    }

    [Fact, Tier(Tier.Full)]
    public async Task Another_clusters_snapshot_is_refused()
    {
        await _target.Save(Entry.Create(
            new(new(1), 1), EntryKind.Configuration, 1, new ClusterConfiguration(new(Guid.NewGuid()), [new(new("n1"), _target.State.Disk)]).Encode()));
        var snapshot = await _source.SendSnapshot(_target);
        Assert.Throws<InvalidDataException>(() => _target.Install(snapshot, _hard));
        Assert.Equal(1, _target.State.Log.LastIndex);
    }

    [Fact]
    public async Task Installing_a_snapshot_with_a_lower_term_throws_and_keeps_the_stored_term()
    {
        await _target.WaitUntilSaved(_target.Enqueue(new(new(9), null), null));
        var snapshot = await _source.SendSnapshot(_target);
        Assert.Throws<InvariantBrokenException>(() => _target.Install(snapshot, _hard));
        Assert.Equal(new Term(9), _target.State.Term);
    }

    [Fact]
    public async Task Installing_a_snapshot_lets_running_reads_finish_on_the_old_state_and_clears_the_damaged_flag()
    {
        await _target.Run(Put("mine", "M"));
        var snapshot = await _source.SendSnapshot(_target);
        _target.Data.MarkDamaged("as the leader said");
        using var pool = new ReadConnectionPool(_target.Data, 4);
        pool.Use(reader =>
        {
            using var transaction = reader.Connection.BeginTransaction(deferred: true);
            Assert.Equal(1, Count(reader));
            _target.Install(snapshot, _hard);
            Assert.Equal(1, Count(reader));
            return 0;
        });
        Assert.Equal(2, pool.Use(Count));
        Assert.Null(_target.Data.Damage);

        static long Count(ReadConnection reader) => Dapper.SqlMapper.QuerySingle<long>(reader.Connection, "SELECT count(*) FROM documents");
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_snapshot_install_leaves_no_file_of_the_old_database_open()
    {
        Needs.Linux("list the open files");
        await _target.Run(Put("mine"));
        Assert.NotNull(_target.Body("mine"));
        _target.Install(await _source.SendSnapshot(_target), _hard);
        Assert.DoesNotContain(
            new DirectoryInfo("/proc/self/fd").EnumerateFileSystemInfos(),
            open => open.LinkTarget?.StartsWith(Path.Combine(_target.Path, "gen-1"), StringComparison.Ordinal) == true);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_rebuilt_database_keeps_the_disk_id_term_vote_log_and_documents()
    {
        await _source.WaitUntilSaved(_source.Enqueue(_hard, null, CommandEntry(4, 7, Put("late"))));
        var before = _source.State;
        _source.Storage.Dispose();
        _source.Data.Rebuild();
        _source.OpenStore();

        Assert.EndsWith("gen-2", _source.Data.Generation, StringComparison.Ordinal);
        Assert.Equal((before.Disk, _hard.Term, _hard.VotedFor, _cluster), (_source.State.Disk, _source.State.Term, _source.State.VotedFor, _source.State.Cluster));
        Assert.Equal((new Position(new(4), 7), 2L, 6L), (_source.State.Log.Last, _source.State.Log.Base, _source.State.Applied.Index));
        Assert.Equal("A", _source.Body("a"));
        await _source.ApplyThrough(7);
        _source.Reopen();
        Assert.Equal(7, _source.State.Applied.Index);
        Assert.Equal([_source.Data.Generation], Generations(_source.Path));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_crash_at_any_step_of_a_compaction_keeps_the_vote_the_log_and_the_documents()
    {
        await _source.WaitUntilSaved(_source.Enqueue(_hard, null, CommandEntry(4, 7, Put("late"))));
        _source.Storage.Dispose();
        var crashes = new Dictionary<string, string>();
        _source.Data.Passed = step => crashes.Add(step, _source.CopyAsIfCrashed(step));

        _source.Data.Compact(new CopyRun(Cancelled));

        Assert.Equal(["begun", "copied", "filled", "switched", "removed"], crashes.Keys);
        foreach (var root in crashes.Values)
        {
            using var crashed = new StoreWorld(root: root);
            Assert.Equal((_source.State.Disk, _hard), (crashed.State.Disk, new HardState(crashed.State.Term, crashed.State.VotedFor)));
            await crashed.ApplyThrough(7);
            Assert.Equal(("A", "{}"), (crashed.Body("a"), crashed.Body("late")));
            Assert.Equal([crashed.Data.Generation], Generations(crashed.Path));
        }
    }

    [Fact, Tier(Tier.Full)]
    public async Task Rebuilding_a_database_with_a_corrupt_log_entry_fails_and_keeps_the_old_database()
    {
        await _source.Save(CommandEntry(4, 7, Put("late")));
        _source.Tamper("UPDATE log SET payload = x'00' WHERE idx = 7");
        _source.Storage.Dispose();
        Assert.Contains("damaged", Assert.Throws<StartupException>(_source.Data.Rebuild).Message, StringComparison.Ordinal);
        Assert.EndsWith("gen-1", _source.Data.Generation, StringComparison.Ordinal);
        Assert.Equal([_source.Data.Generation], Generations(_source.Path));
    }

    [Theory, Tier(Tier.Full)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_rebuilt_database_is_marked_as_damaged_if_the_old_state_was_damaged(bool wasMarked)
    {
        _source.Storage.Dispose();
        Assert.Null(_source.Data.Damage);
        if (wasMarked)
        {
            _source.Data.MarkDamaged("as the leader said");
        }
        else
        {
            Execute(_source.Data.Database, "UPDATE documents SET body = x'00'");
        }

        _source.Data.Rebuild();
        Assert.Contains(wasMarked ? "as the leader said" : "things/", _source.Data.Damage, StringComparison.Ordinal);
        _source.OpenStore();
        Assert.Equal(6, _source.State.Log.LastIndex);
    }

    private static Entry Configured()
    {
        var configuration = new ClusterConfiguration(_cluster, [new(new("n1"), new(Guid.Empty))]) { Level = ClusterLevel.Newest };
        return Entry.Create(new(new(1), 1), EntryKind.Configuration, 1, configuration.Encode());
    }

    /// <summary>A log of six entries in terms 1 and 3, applied, and trimmed through the second.</summary>
    private static async Task Fill(StoreWorld world)
    {
        await world.Save(Configured(), Noop(1, 2), CommandEntry(1, 3, Put("a", "A")));
        await world.SaveAndApply(Noop(3, 4), CommandEntry(3, 5, Put("b", "B")), Noop(3, 6));
        await world.Trim(2);
        world.Reopen();
    }

    private static IEnumerable<string> Generations(string path) => Directory.EnumerateDirectories(path, "gen-*");
}
