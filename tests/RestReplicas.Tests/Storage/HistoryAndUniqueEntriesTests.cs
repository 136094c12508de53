using Dapper;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.State;
using RestReplicas.Tests.Storage.Constraints;

namespace RestReplicas.Tests.Storage;

/// <summary>
/// A store applies a <see cref="MixedLog"/> while something happens to it. Its outcomes, digest and rows are compared with those of a store
/// that has applied the same entries in one transaction.
/// </summary>
[Tier(Tier.Full)]
public sealed class HistoryAndUniqueEntriesTests : FolderTest
{
    private const int EntriesPerStep = 40;

    private static readonly HardState Hard = new(new(1), null);

    private static readonly string[] Tables =
    [
        "documents", "collections", "removals", "rules", "claims",
        "versions", "histories", "moments", "brief_moments", "activity", "emptied", "emptiers", "steps",
    ];

    public static TheoryData<int> Seeds => [1, 2, 3];

    [Theory, MemberData(nameof(Seeds))]
    public async Task History_and_unique_index_entries_are_unchanged_by_log_trimming_and_restarts(int seed)
    {
        var log = new MixedLog(seed).AddRandom(300).Entries;
        var world = NewDisk();
        foreach (var entries in log.Chunk(EntriesPerStep))
        {
            await world.SaveAndApply(entries);
            await world.Trim(entries[entries.Length / 2].Index);
            world.Reopen();
        }

        await AssertHasApplied(world, log);
    }

    [Theory, MemberData(nameof(Seeds))]
    public async Task History_and_unique_index_entries_are_correct_after_crashes_between_saving_and_applying(int seed)
    {
        var log = new MixedLog(seed).AddRandom(300).Entries;

        // No checkpoint comes between the copies of the two files.
        var options = new StorageOptions { CheckpointBytes = 1L << 30, MaxWalBytes = 2L << 30, Reserve = 0 };
        var world = NewDisk(options);
        foreach (var entries in log.Chunk(2 * EntriesPerStep))
        {
            await world.Save(entries);
            await world.ApplyThrough(entries[entries.Length / 2].Index);
            world = Own(new StoreWorld(options, root: world.CopyAsIfCrashed()));
        }

        await world.ApplyThrough(log.Length);
        await AssertHasApplied(world, log);
    }

    [Theory, MemberData(nameof(Seeds))]
    public async Task Installing_a_snapshot_carries_over_history_and_unique_index_entries_and_idempotency_keys(int seed)
    {
        var log = new MixedLog(seed).AddRandom(300).Entries;
        var source = NewDisk();
        await source.SaveAndApply(log[..100]);
        await source.Trim(100);
        await source.SaveAndApply(log[100..200]);
        var target = NewDisk();

        target.Install(await source.SendSnapshot(target), Hard);
        await target.SaveAndApply(log[200..]);

        await AssertHasApplied(target, log);
    }

    [Theory]
    [InlineData("UPDATE claims SET id = 'nobody'")]
    [InlineData("DELETE FROM claims")]
    [InlineData("UPDATE rules SET state = 2")]
    [InlineData("UPDATE client_keys SET keys = x'00'")]
    [InlineData("UPDATE relay_keys SET keys = x'00'")]
    public async Task A_snapshot_with_damaged_unique_index_entries_or_constraints_or_idempotency_keys_is_refused(string damage)
    {
        var source = NewDisk();
        await source.SaveAndApply(new MixedLog(seed: 1).AddRandom(100).Entries);
        await source.Trim(100);
        var target = NewDisk();
        var snapshot = await source.SendSnapshot(target);
        var file = target.Data.IncomingFile(snapshot.Id);
        Assert.NotEqual(0, StoreWorld.Execute(file, damage));

        Assert.Throws<InvalidDataException>(() => target.Install(snapshot with { Bytes = new FileInfo(file).Length }, Hard));

        Assert.Equal(Position.Zero, target.State.Applied);
    }

    [Theory, MemberData(nameof(Seeds))]
    public async Task A_transaction_that_finds_a_damaged_row_is_rolled_back_completely_and_a_snapshot_repairs_the_node(int seed)
    {
        var mixed = new MixedLog(seed).Add(PutOther("a", "1")).AddRandom(200);
        var log = mixed.Add(ConstraintCommands.CommandOf(new Change.Delete("others", "a", new Condition.Present()))).AddRandom(100).Entries;
        var world = Own(new StoreWorld(isChecked: false, level: ClusterLevel.First));
        await world.Save(log);
        await world.ApplyThrough(100);
        world.Tamper("UPDATE documents SET updated_at = 7 WHERE collection = 'others'");
        var before = ReadRows(world);

        world.Storage.Apply(log.Length);
        await Eventually.Holds(() => world.Damage.Count > 0 || world.Applied.Count > 100);
        Assert.Equal(before, ReadRows(world));

        var source = NewDisk();
        await source.SaveAndApply(log[..150]);
        world.Install(await source.SendSnapshot(world), Hard, keepsLog: true);
        await world.ApplyThrough(log.Length);
        Assert.Contains("others/a", Assert.Single(world.Damage), StringComparison.Ordinal);
        await AssertHasApplied(world, log);
    }

    [Theory, MemberData(nameof(Seeds))]
    public async Task A_rebuilt_database_keeps_its_history_and_unique_index_entries_and_idempotency_keys(int seed)
    {
        var log = new MixedLog(seed).AddRandom(300).Entries;
        var world = NewDisk();
        await world.Save(log);
        await world.ApplyThrough(200);
        await world.Trim(100);

        world.Storage.Dispose();
        world.Data.Rebuild();
        world.OpenStore();
        await world.ApplyThrough(log.Length);

        Assert.Null(world.Data.Damage);
        await AssertHasApplied(world, log);
    }

    /// <summary>The disk has space for three large documents or entries. The fourth comes after many other entries.</summary>
    [Theory, MemberData(nameof(Seeds))]
    public async Task Entries_that_failed_to_apply_on_a_full_disk_give_the_correct_state_once_space_is_freed(int seed)
    {
        var large = new string('1', 1_000_000);
        var mixed = new MixedLog(seed).Add(PutOther("a", large)).AddRandom(100);
        var applied = mixed.Entries.Length;

        // Small entries share a transaction with a large one, and are rolled back with it, only if it begins with a large one.
        var first = PutOther("first", large[..40_000]);
        var log = mixed.Add(first).AddRandom(100).Add(PutOther("b", large)).AddRandom(100).Entries;
        var world = NewDisk(new() { MaxDatabaseBytes = 3_800_000, Reserve = 0 });
        await world.Save(log);
        await world.ApplyThrough(applied);

        world.Storage.Apply(log.Length);
        await Eventually.Holds(() => world.IsOutOfSpace || world.Applied.Count > applied || world.Failure is not null);
        Assert.Equal((true, applied), (world.IsOutOfSpace, world.Applied.Count));

        await world.Trim(100);
        await world.ApplyThrough(log.Length);
        await AssertHasApplied(world, log);
    }

    private static Command PutOther(string id, string body) =>
        ConstraintCommands.CommandOf(new Change.Put("others", id, null, Encoding.UTF8.GetBytes(body)));

    private static List<string> ReadRows(StoreWorld world)
    {
        world.WaitUntilIdle();
        using var connection = SqliteConnections.OpenWriter(world.Data.Database, create: false);
        connection.Execute("PRAGMA busy_timeout = 60000");

        // The write lock makes this wait for the commit of the last trim.
        using var transaction = connection.BeginTransaction();
        return
        [
            .. from table in Tables
               from IDictionary<string, object?> row in connection.Query($"SELECT * FROM {table}")
               select $"{table}: {JsonSerializer.Serialize(row.Values)}",
        ];
    }

    private static string Describe(AppliedEntry applied) =>
        $"{applied.Position}: {(applied.Outcome is { } outcome ? Convert.ToHexString(OutcomeCodec.Encode(outcome).Span) : "")}";

    private StoreWorld NewDisk(StorageOptions? options = null) => Own(new StoreWorld(options, level: ClusterLevel.First));

    private async Task AssertHasApplied(StoreWorld world, Entry[] log)
    {
        var undisturbed = NewDisk();
        await undisturbed.SaveAndApply(log);
        Assert.Contains(undisturbed.Applied.TakeLast(100), applied => applied.Outcome is Outcome.NotUnique);
        Assert.Contains(undisturbed.Applied.TakeLast(100), applied => applied.Outcome is Outcome.Replayed);
        Assert.DoesNotContain(0, undisturbed.Query("SELECT count(*) FROM versions UNION ALL SELECT count(*) FROM claims"));

        Assert.Subset(undisturbed.Applied.Select(Describe).ToHashSet(), world.Applied.Select(Describe).ToHashSet());
        Assert.Equal(undisturbed.Digests[^1], world.Digests[^1]);
        Assert.Equal(ReadRows(undisturbed), ReadRows(world));
        Assert.Null(world.Failure);
        world.CheckRows();
    }
}
