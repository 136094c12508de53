using RestReplicas.Model.BulkChanges;
using RestReplicas.Storage;
using RestReplicas.Storage.BulkChanges;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Tests.Storage.BulkChanges;

public sealed class BulkRecordTableTests : IDisposable
{
    private const long Day = 24 * 60 * 60 * 1000;
    private const string Numbers = "SELECT number FROM bulk_changes ORDER BY number";

    private static readonly KeyHash Key = StoreWorld.Key("once").Hash;

    private readonly StoreWorld _world = new(isChecked: false);

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task A_step_is_applied_only_where_the_record_is()
    {
        await Step(from: null, "a");
        var first = _world.Reader.FindBulkRecord(Key)!.Version;

        Assert.IsType<Outcome.Stale>(await Step(from: null, "b"));
        Assert.IsType<Outcome.Done>(await Step(first, "c"));
        Assert.IsType<Outcome.Stale>(await Step(first, "d"));

        Assert.Equal(["a", "c"], _world.List("things", after: null, limit: 10).Items.Select(document => document.Id));
        var progress = _world.Reader.FindBulkRecord(first.Created)!.Progress;
        Assert.Equal(("c", first.Created), (Encoding.UTF8.GetString(progress.Place.Span), progress.FirstStep));
        Assert.Equal(_world.Reader.Get("things", "c").Document!.Version, progress.LastStep);
    }

    [Fact]
    public async Task A_step_with_a_stale_document_leaves_the_record_where_it_is()
    {
        var stale = new Change.Put("things", "a", new Condition.Unchanged(new Position(new Term(1), 99)), "{}"u8.ToArray());

        Assert.IsType<Outcome.Stale>(await _world.Run(new Command(Key: null, [stale, Advance(from: null, Key, "a")])));

        Assert.Null(_world.Reader.FindBulkRecord(Key));
    }

    [Fact]
    public async Task Any_entry_removes_a_record_a_day_after_its_last_step()
    {
        await Step(from: null, "a", timestamp: 1000);
        await _world.Run(StoreWorld.Put("b"), timestamp: 999 + Day);
        Assert.Single(_world.Query(Numbers));

        await _world.Run(StoreWorld.Put("b"), timestamp: 1000 + Day);

        Assert.Empty(_world.Query(Numbers));
    }

    [Fact]
    public void At_the_limit_the_record_with_the_oldest_last_step_is_removed()
    {
        var file = _world.Data.Database;
        _world.Close();
        using var connection = SqliteConnections.OpenWriter(file, create: false);
        var digest = new RunningDigest();
        var table = new BulkRecordTable(connection, digest, most: 2);
        var first = StoreWorld.Noop(term: 1, index: 1).Position;

        table.Apply(Advance(from: null, key: null, "a"), StoreWorld.Noop(1, 1), hasChanges: false);
        table.Apply(Advance(from: null, key: null, "a"), StoreWorld.Noop(1, 2), hasChanges: false);
        table.Apply(Advance(new RecordVersion(first, first), key: null, "b"), StoreWorld.Noop(1, 3), hasChanges: false);
        table.Apply(Advance(from: null, key: null, "a"), StoreWorld.Noop(1, 4), hasChanges: false);

        Assert.Equal([1, 4], Enumerable.Range(1, 4).Where(number => BulkRecord.Find(connection, number) is not null));
        Assert.Equal(digest.Sum, BulkRecordTable.DeleteDamaged(connection));
    }

    [Theory]
    [InlineData("record = zeroblob(length(record))")]
    [InlineData("idx = idx + 1")]
    [InlineData("key = NULL")]
    public async Task A_damaged_record_is_detected(string damage)
    {
        await Step(from: null, "a");
        var created = _world.Reader.FindBulkRecord(Key)!.Version.Created;

        _world.Tamper($"UPDATE bulk_changes SET {damage}");

        Assert.Throws<DamagedStateException>(() => _world.Reader.FindBulkRecord(created));
    }

    private static Change.AdvanceRecord Advance(RecordVersion? from, KeyHash? key, string id)
    {
        var progress = new BulkProgress(Encoding.UTF8.GetBytes(id), Counts: default, IsFinished: false) { FirstStep = from?.Created };
        return new("things", BulkKind.Patch, from, key, progress);
    }

    private Task<Outcome> Step(RecordVersion? from, string id, long? timestamp = null) =>
        _world.Run(new Command(Key: null, [.. StoreWorld.Put(id).Changes, Advance(from, Key, id)]), timestamp);
}
