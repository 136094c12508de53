using RestReplicas.Storage;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.State;
using static RestReplicas.Tests.Storage.Constraints.ConstraintCommands;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.State;

public sealed class DamageTests : StoreTest
{
    [Theory]
    [InlineData("body = x'7b207d'")]
    [InlineData("hash = zeroblob(16)")]
    [InlineData("hash = x''")]
    [InlineData("idx = 2")]
    [InlineData("term = 0")]
    [InlineData("updated_at = updated_at + 1")]
    public async Task Reading_a_corrupt_document_row_throws_and_other_documents_stay_readable(string damage)
    {
        await World.RunAll(Put("a"), Put("b"));
        World.Tamper($"UPDATE documents SET {damage} WHERE id = 'a'");
        Assert.Contains("things/a", Assert.Throws<DamagedStateException>(() => World.Reader.Get("things", "a")).Message, StringComparison.Ordinal);
        Assert.Throws<DamagedStateException>(() => World.List("things", null, 10));
        Assert.NotNull(World.Reader.Get("things", "b").Document);
        Assert.Equal("b", Assert.Single(World.List("things", "a", 10).Items).Id);
    }

    [Fact]
    public async Task Reading_a_document_row_with_a_corrupt_id_throws_DamagedStateException()
    {
        await World.RunAll(Put("a"), Put("b"));
        World.Tamper("UPDATE documents SET id = 'c' WHERE id = 'a'");
        Assert.Throws<DamagedStateException>(() => World.Reader.Get("things", "c"));
    }

    [Fact]
    public async Task A_precondition_on_a_damaged_row_stops_the_applying_of_entries_but_not_the_saving_of_new_entries()
    {
        World = new(isChecked: false);
        await World.RunAll(Put("a"), Put("b"));
        World.Tamper("UPDATE documents SET idx = 7 WHERE id = 'a'");
        await World.Save(
            CommandEntry(1, 3, Put("c")), CommandEntry(1, 4, Put("a", "2", new Condition.Present())), CommandEntry(1, 5, Put("d")));
        World.Storage.Apply(5);
        await Eventually.Holds(() => World.Damage.Count == 1);
        Assert.Contains("things/a", World.Damage[0], StringComparison.Ordinal);

        await World.WaitUntilSaved(World.Enqueue(new(new(3), World.State.Disk), null, Noop(3, 6)));
        Assert.Equal((null, 2L), (World.Failure, World.Reader.Get("things", "b").Applied.Index));
        Assert.Null(World.Body("c"));
        World.Reopen();
        Assert.Equal((new Term(3), 6L, 2L), (World.State.Term, World.State.Log.LastIndex, World.State.Applied.Index));
    }

    [Fact]
    public async Task Entries_and_votes_are_saved_even_if_applying_in_the_same_transaction_finds_damage()
    {
        World = new(isChecked: false);
        await World.RunAll(Put("a"), Put("b"));
        World.Tamper("UPDATE documents SET idx = 7 WHERE id = 'a'");
        World.Close();
        World.Open(start: false);
        var ticket = World.Enqueue(
            new(new(3), World.State.Disk), null, CommandEntry(3, 3, Put("c")), CommandEntry(3, 4, Put("a", "2", new Condition.Present())));
        World.Storage.Apply(4);
        World.Start();
        await World.WaitUntilSaved(ticket);
        await Eventually.Holds(() => World.Damage.Count == 1);
        await World.WaitUntilSaved(World.Enqueue(null, null, Noop(3, 5)));
        Assert.Equal((null, 2L), (World.Failure, World.Reader.Get("things", "b").Applied.Index));
        World.Reopen();
        Assert.Equal((new Term(3), 5L, 2L), (World.State.Term, World.State.Log.LastIndex, World.State.Applied.Index));
    }

    [Theory]
    [InlineData(ClusterLevel.HashedVotes, ClusterLevel.HashedVotes, "k", "UPDATE idempotency SET fingerprint = x'07'")]
    [InlineData(ClusterLevel.HashedVotes, ClusterLevel.Newest, "k", "UPDATE idempotency SET term = 7")]
    [InlineData(ClusterLevel.Newest, ClusterLevel.Newest, "k", "UPDATE client_keys SET keys = x''")]
    [InlineData(ClusterLevel.Newest, ClusterLevel.Newest, "k", "UPDATE client_keys SET hash = zeroblob(16)")]
    [InlineData(ClusterLevel.Newest, ClusterLevel.Newest, "k", "DELETE FROM client_keys")]
    [InlineData(ClusterLevel.Newest, ClusterLevel.Newest, "relay:1-k", "UPDATE relay_keys SET hash = zeroblob(16)")]
    public async Task A_damaged_idempotency_record_is_reported_and_its_request_is_neither_replayed_nor_applied_again(
        int recordedAt, int repeatedAt, string key, string damage)
    {
        World = new(isChecked: false, level: recordedAt);
        await World.Run(Put("a", "1", key: Key(key)));
        await World.RaiseLevel(repeatedAt);
        await World.Trim(2); // saves the keys that are in memory
        var repeated = Put("a", "2", key: Key(key));
        Assert.IsType<Outcome.Replayed>(await World.Run(repeated));
        World.Tamper(damage);

        await World.Save(CommandEntry(1, 4, repeated, level: recordedAt));
        World.Storage.Apply(4);

        await Eventually.Holds(() => World.Damage.Count > 0 || World.Applied.Count > 3 || World.Failure is not null);
        Assert.Equal([1, 2, 3], World.Applied.Select(applied => applied.Position.Index));
        Assert.Contains("idempotency record", Assert.Single(World.Damage), StringComparison.Ordinal);
        Assert.Null(World.Failure);
        Assert.Equal((3L, "1"), (World.ReopenAndGetState().Applied.Index, World.Body("a")));
    }

    [Theory]
    [InlineData(ClusterLevel.First, "UPDATE documents SET body = x'7b207d' WHERE id = 'd70'", "things/d70")]
    [InlineData(ClusterLevel.First, "UPDATE idempotency SET outcome = x'00' WHERE key = 'k9'", "index 9")]
    [InlineData(ClusterLevel.First, "DELETE FROM idempotency WHERE key = 'k50'", "digest")]
    [InlineData(ClusterLevel.Newest, "UPDATE documents SET body = x'7b207d' WHERE id = 'd70'", "things/d70")]
    [InlineData(ClusterLevel.Newest, "UPDATE client_keys SET keys = x'00'", "index 100")]
    [InlineData(ClusterLevel.Newest, "UPDATE relay_keys SET keys = x'00'", "index 100")]
    [InlineData(ClusterLevel.Newest, "DELETE FROM documents WHERE id = 'd50'", "digest")]
    [InlineData(ClusterLevel.Newest, "UPDATE applied SET digest = x'00000000000000000000000000000001'", "digest")]
    public async Task The_background_check_detects_corrupt_and_missing_rows_without_any_read(int level, string damage, string told)
    {
        World = new(level: level);
        await World.RunAll([.. Enumerable.Range(1, 100).Select(i => Put($"d{i}", key: Key($"k{i}")))]);
        await World.Trim(100); // saves the keys that are in memory
        World.Tamper(damage);
        World.Reopen();
        await Eventually.Holds(() => World.Damage.Count > 0); // by the store before, too, if it had not looked yet
        Assert.Contains(told, World.Damage[0], StringComparison.Ordinal);
        Assert.Null(World.Failure);
    }

    [Fact]
    public async Task A_document_missing_from_SQLites_index_on_ids_is_reported_as_damage()
    {
        await World.RunAll(Put("a"), Put("b"));
        World.Tamper("""
            PRAGMA writable_schema = ON;
            UPDATE sqlite_schema SET sql = replace(sql, 'UNIQUE (collection, id)', 'UNIQUE (id, collection)') WHERE name = 'documents';
            """);
        World.Reopen();
        await Eventually.Holds(() => World.Damage.Count > 0); // by the store before, too, if it had not looked yet
        Assert.Contains("index on names", World.Damage[0], StringComparison.Ordinal);
    }

    /// <summary>A pass takes many steps, and writes change rows behind it and before it; the last one finds a single bit.</summary>
    [Theory]
    [InlineData(ClusterLevel.First)]
    [InlineData(ClusterLevel.Newest)]
    public void The_integrity_check_never_reports_concurrent_writes_as_damage(int level)
    {
        World = new(level: level);
        World.Storage.Dispose();
        using var connection = SqliteConnections.OpenWriter(World.Data.Database, create: false);
        using var reader = SqliteConnections.OpenReader(World.Data.Database);
        var (random, changes, state) = (new Random(7), new RowChanges(), new StateMachine(connection));
        var log = new LogTable(connection);
        state.Attach(changes);
        for (var passes = 0; passes < 10; passes++)
        {
            using var pass = new StateCheckPass(reader) { Indexes = new(reader, index => Assert.Fail($"the index {index} lacks a document")) };
            while (!pass.IsDone)
            {
                changes.IsReading = random.Next(100) > 0; // else the pass begins again
                using var transaction = connection.BeginTransaction();
                state.Begin();
                for (var i = random.Next(5); i >= 0; i--)
                {
                    var entry = CommandEntry(1, state.LastIndex + 1, Draw(random, level), timestamp: state.LastIndex * 900_000, level);
                    log.Append(entry);
                    state.Apply(entry);
                }

                var bytes = random.Next(8000);
                Assert.InRange(pass.Advance(bytes, changes.Take), 0, bytes + 1200); // what is not committed is not read
                if (random.Next(5) == 0)
                {
                    transaction.Rollback();
                    log.Load();
                    state.Load();
                    continue;
                }

                if (state.Indexes.MayHaveWork)
                {
                    state.Indexes.Continue(() => false);
                }

                state.Finish();
                transaction.Commit();
            }
        }

        Assert.True(level < ClusterLevel.Constraints || World.CountUniqueEntries() > 0, "there are unique entries");
        Assert.Throws<InvariantBrokenException>(() => state.Apply(Noop(1, state.LastIndex + 2)));
        using var last = new StateCheckPass(reader);
        World.Tamper("UPDATE applied SET digest = x'00000000000000000000000000000001'");
        Assert.Throws<DamagedStateException>(() => last.Advance(long.MaxValue, _ => []));

        static Command Draw(Random random, int level) => random.Next(20) switch
        {
            0 => new(null, [new Change.PutIndex("things", $"i{random.Next(3)}", $"p{random.Next(9)}")]),
            1 => new(null, [new Change.DeleteIndex("things", $"i{random.Next(3)}")]),
            2 when level >= ClusterLevel.Constraints => Unique(),
            < 6 => Delete($"d{random.Next(99)}"),
            < 10 => PutN($"d{random.Next(99)}", random.Next(1000)),
            _ => Put($"d{random.Next(99)}", $$"""{"p{{random.Next(9)}}":"{{new string('x', random.Next(900))}}"}""", key: random.Next(3) == 0 ? Key($"k{random.Next(50)}") : null),
        };
    }

    [Fact]
    public async Task The_damaged_flag_is_stored_outside_the_database_and_survives_a_restart()
    {
        await World.Run(Put("a"));
        Assert.Null(World.State.Damaged);
        World.Store.Repairs.MarkDamaged(new("for a reason"));
        await Eventually.Holds(() => File.Exists(Path.Combine(World.Data.Generation, "damaged")));
        Assert.Equal("for a reason", World.ReopenAndGetState().Damaged);
    }

    [Fact]
    public void The_damaged_flag_is_stored_even_if_the_store_closes_before_its_writer_thread_starts()
    {
        World.Close();
        World.Open(start: false);
        World.Store.Repairs.MarkDamaged(new("for a reason"));
        Assert.Equal("for a reason", World.ReopenAndGetState().Damaged);
    }
}
