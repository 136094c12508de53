using RestReplicas.Storage;
using RestReplicas.Storage.Constraints;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.State;
using static RestReplicas.Tests.Storage.Constraints.ConstraintCommands;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Constraints;

/// <summary>Damage to rules and unique entries is found, and never decides an outcome.</summary>
public sealed class ConstraintDamageTests : StoreTest, IAsyncLifetime
{
    public async ValueTask InitializeAsync()
    {
        World = new(isChecked: false);
        await World.RaiseLevel(ClusterLevel.Newest);
        await World.RunAll(Unique(), PutN("a", 1), PutN("b", 2), CommandOf(new ConstraintChange.PutSchema("others", null, "{}"u8.ToArray())));
    }

    [Theory]
    [InlineData("UPDATE claims SET id = 'b' WHERE id = 'a'", "claim")]
    [InlineData("UPDATE claims SET key = x'00' WHERE id = 'a'", "claim")]
    [InlineData("UPDATE claims SET rule = 99 WHERE id = 'a'", "claim")]
    [InlineData("DELETE FROM claims WHERE id = 'a'", "digest")]
    [InlineData("UPDATE rules SET state = 2 WHERE name = 'one'", "things/one")]
    [InlineData("UPDATE rules SET reached = 'a' WHERE name = 'one'", "things/one")]
    [InlineData("UPDATE rules SET definition = x'7b207d' WHERE name = '_schema'", "others/_schema")]
    [InlineData("DELETE FROM rules WHERE name = '_schema'", "digest")]
    public void The_integrity_check_detects_damaged_constraints_and_unique_index_entries(string damage, string told)
    {
        World.CheckRows();
        World.Tamper(damage);
        using var reader = SqliteConnections.OpenReader(World.Data.Database);
        using var pass = new StateCheckPass(reader);

        var found = Assert.Throws<DamagedStateException>(() => pass.Advance(long.MaxValue, _ => []));

        Assert.Contains(told, found.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("UPDATE claims SET id = 'c' WHERE id = 'a'", "c", "claim")]
    [InlineData("UPDATE rules SET state = 2 WHERE name = 'one'", "c", "things/one")]
    [InlineData("UPDATE documents SET idx = 1 WHERE id = 'a'", "c", "things/a")]
    [InlineData("DELETE FROM documents WHERE id = 'a'", "c", "things/a")]
    [InlineData("UPDATE documents SET body = CAST('{}' AS BLOB) WHERE id = 'a'", "a", "things/a")]
    public async Task An_entry_whose_uniqueness_check_reads_a_damaged_row_is_not_applied(string damage, string id, string told)
    {
        var last = World.LastIndex();
        World.Tamper(damage);
        World.Reopen();

        await World.Save(CommandEntry(1, last + 1, id == "a" ? PutN("a", 3) : PutN(id, 1)));
        World.Storage.Apply(last + 1);

        await Eventually.Holds(() => World.Damage.Count > 0 || World.Failure is not null);
        Assert.Null(World.Failure);
        Assert.Contains(told, World.Damage[0], StringComparison.Ordinal);
        Assert.Equal(last, World.LastIndex());
    }

    [Fact]
    public void Reading_a_damaged_constraint_throws_DamagedStateException()
    {
        World.Tamper("UPDATE rules SET definition = x'7b207d'");

        Assert.Throws<DamagedStateException>(() => World.Reader.GetSchema("others"));
        Assert.Throws<DamagedStateException>(() => World.Reader.Indexes("things"));
    }

    [Theory, Tier(Tier.Full)]
    [InlineData(7, ConstraintState.Ready)]
    [InlineData(2, ConstraintState.Failed)]
    public async Task A_forced_recovery_checks_documents_against_unique_indexes_again(int value, ConstraintState state)
    {
        var rule = World.Reader.Constraints["things"].Find("one")!.Row.Number;
        World.Close();
        World.Tamper($$"""UPDATE documents SET body = CAST('{"n":{{value}}}' AS BLOB) WHERE id = 'a'""");
        World.Tamper("UPDATE claims SET id = 'nobody' WHERE id = 'b'");

        await Recover();
        await Apply(UniqueIndexBuildStep(rule));

        Assert.Equal(state, World.Reader.Constraints["things"].Find("one")!.Row.State);
        Assert.IsType<Outcome.Done>(await Apply(PutN("c", 1)));
        Assert.NotNull(World.Reader.GetSchema("others").Schema);
        World.CheckRows();
    }

    [Fact]
    public async Task A_forced_recovery_drops_unreadable_constraints()
    {
        World.Close();
        World.Tamper("UPDATE rules SET definition = x'ff'");

        await Recover();

        Assert.IsType<Outcome.Done>(await Apply(PutN("c", 1)));
        Assert.Null(World.Reader.GetSchema("others").Schema);
        Assert.Null(Assert.Single(World.Reader.Indexes("things").Indexes).Unique);
        World.CheckRows();
    }

    [Fact]
    public async Task A_running_integrity_check_reports_no_damage_when_a_level_upgrade_adds_constraint_tables()
    {
        using var world = new StoreWorld(isChecked: false, level: ClusterLevel.First);
        await world.RaiseLevel(ClusterLevel.History);
        await world.Run(PutDocuments(20, i => i));
        world.Storage.Dispose();
        using var writer = SqliteConnections.OpenWriter(world.Data.Database, create: false);
        using var reader = SqliteConnections.OpenReader(world.Data.Database);
        var changes = new RowChanges { IsReading = true };
        var state = new StateMachine(writer);
        state.Attach(changes);
        using var pass = new StateCheckPass(reader);
        pass.Advance(1000, _ => []);

        var raised = new ClusterConfiguration(new(Guid.NewGuid()), [new(new("n1"), world.State.Disk)]) { Level = ClusterLevel.Constraints };
        Commit(Entry.Create(new(new(1), 3), EntryKind.Configuration, 3, raised.Encode()));
        Commit(CommandEntry(1, 4, Unique()));
        var random = new Random(1);
        while (!pass.IsDone)
        {
            Commit(CommandEntry(1, state.LastIndex + 1, PutN($"d{random.Next(20):D3}", random.Next(40))));
            pass.Advance(1000, changes.Take);
        }

        Assert.Equal(20, world.CountUniqueEntries());

        void Commit(Entry entry)
        {
            using var transaction = writer.BeginTransaction();
            state.Begin();
            state.Apply(entry);
            state.Finish();
            transaction.Commit();
        }
    }

    private async Task Recover()
    {
        DataDirectory.Recover(World.Path, null, "test", new("n1"), _ => { }, force: true);
        World.Open();
        await World.ApplyThrough(World.State.Log.LastIndex);
    }

    /// <summary>Applies a command in the term of the recovered cluster.</summary>
    private async Task<Outcome?> Apply(Command command)
    {
        await World.SaveAndApply(CommandEntry(World.State.Term.Value, World.LastIndex() + 1, command, World.State.LastTimestamp));
        return World.Applied[^1].Outcome;
    }
}
