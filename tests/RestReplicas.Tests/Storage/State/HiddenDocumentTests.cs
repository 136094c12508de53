using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.State;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.State;

/// <summary>Hidden documents: they have expired or their collection was emptied, and their rows are still there.</summary>
[Tier(Tier.Full)]
public sealed class HiddenDocumentTests
{
    private static readonly Change.DeleteAll Emptied = new("things", KeepsIndexes: false);

    [Theory]
    [InlineData(ClusterLevel.Expiry)]
    [InlineData(ClusterLevel.Newest)]
    public async Task Reads_preconditions_and_document_counts_treat_a_document_as_absent_once_the_log_timestamp_reaches_its_expiry(
        int level)
    {
        using var world = await AtLevel(level);
        await world.Run(Expiring("a", 100));
        await world.Run(Put("b"), timestamp: 99);
        Assert.Equal(("{}", 2), (world.Body("a"), Count(world)));

        await world.Run(Put("c"), timestamp: 100);
        Assert.Equal((null, 2), (world.Body("a"), Count(world)));
        Assert.Equal([null, 1L], world.Reader.Versions([("things", "a"), ("things", "b")]).Versions.Select(version => version?.Term.Value));
        Assert.Equal(new Outcome.NotFound(0), await world.Run(Delete("a"), timestamp: 100));
        Assert.Equal(new Outcome.PreconditionFailed(0, null), await world.Run(Put("a", "1", new Condition.Present()), timestamp: 100));
        Assert.Equal([ChangeResult.Created], Results(await world.Run(Put("a", "1", new Condition.Absent()), timestamp: 100)));
        await world.Run(Put("d"), timestamp: 200);
        Assert.Equal(("1", 4), (world.Body("a"), Count(world))); // a later put keeps it
        Assert.Equal([], world.Query("SELECT at FROM removals"));
    }

    [Theory]
    [InlineData(ClusterLevel.Expiry)]
    [InlineData(ClusterLevel.Newest)]
    public async Task Expiry_cleanup_removes_only_documents_that_are_expired_and_unchanged(int level)
    {
        using var world = await AtLevel(level);
        await world.Run(Expiring("a", 100));
        await world.Run(Expiring("b", 100));
        await world.Run(Expiring("c", 300));
        var seen = world.Reader.ReadDue(100, null, 10).Due;
        Assert.Equal(["a", "b"], seen.Select(removal => removal.Id));
        Assert.Equal([ChangeResult.Checked, ChangeResult.Checked], Results(await world.Run(new(null, seen), timestamp: 99)));

        await world.Run(Put("b", "2"), timestamp: 100);
        Assert.Equal([ChangeResult.Deleted, ChangeResult.Checked], Results(await world.Run(new(null, seen), timestamp: 100)));
        Assert.Equal((null, "2", 2), (world.Body("a"), world.Body("b"), Count(world)));
        Assert.Equal(300, world.Reader.ReadDue(100, null, 10) is { Due: [], Next: { } next } ? next : 0);

        await world.Run(new(null, [new Change.PutIndex("things", "by-n", "n")]), timestamp: 100);
        await world.Run(Delete("b"), timestamp: 300);
        Assert.Equal([("things", 0L)], world.Reader.Collections().Collections); // c is gone, and its row still there, but also an index
    }

    [Theory]
    [InlineData(ClusterLevel.Expiry, false)]
    [InlineData(ClusterLevel.Expiry, true)]
    [InlineData(ClusterLevel.Newest, false)]
    [InlineData(ClusterLevel.Newest, true)]
    public async Task Large_expired_or_deleted_documents_are_removed_a_few_at_a_time(int level, bool isEmptied)
    {
        using var world = await AtLevel(level);
        var body = Encoding.UTF8.GetBytes(new string('1', 1 << 20));
        for (var i = 0; i < 10; i++)
        {
            await world.Run(new(null, [new Change.Put("things", $"d{i}", null, body, Expiry.At(isEmptied ? null : 100))]));
        }

        await world.Run(isEmptied ? new(null, [Emptied]) : Put("other"), timestamp: 100);
        DueRemovals? step = null;
        foreach (var expected in (int[])[4, 4, 2])
        {
            step = world.Reader.ReadDue(100, step, most: 200);
            Assert.Equal((expected, expected == 4), (step.Due.Count, step.IsFull));
            await world.Run(new(null, step.Due), timestamp: 100);
        }

        Assert.Equal([0], world.Query("SELECT count(*) FROM documents WHERE id <> 'other'"));
    }

    [Theory]
    [InlineData(ClusterLevel.Expiry)]
    [InlineData(ClusterLevel.Newest)]
    public async Task Expired_and_deleted_documents_stay_hidden_after_a_restart_a_snapshot_and_a_forced_recovery(int level)
    {
        using var world = await AtLevel(level);
        await world.Run(Expiring("a", 100));
        await world.Run(Expiring("b", 500));
        await world.Run(new(null, [new Change.Put("others", "x", null, "{}"u8.ToArray())]), timestamp: 50);
        await world.Run(new(null, [new Change.DeleteAll("others", KeepsIndexes: true)]), timestamp: 100);
        Check(world);
        world.Reopen();
        Check(world);

        using var other = new StoreWorld(level: ClusterLevel.First);
        var snapshot = await world.SendSnapshot(other);
        other.Install(snapshot, new(new(1), null));
        Check(other);
        Assert.Empty(other.Damage);

        world.Close();
        world.Tamper("UPDATE documents SET updated_at = 7 WHERE id = 'b'");
        DataDirectory.Recover(world.Path, null, "test", new("n1"), _ => { }, force: true);
        world.Open();
        Check(world);

        static void Check(StoreWorld world)
        {
            Assert.Equal((null, "{}", 1), (world.Body("a"), world.Body("b"), Count(world)));
            Assert.Null(world.Reader.Get("others", "x").Document);
            Assert.Equal([0, 100, 500], world.Query("SELECT at FROM removals ORDER BY at")); // what is to be removed, and when
        }
    }

    private static Command Expiring(string id, long at, bool isRelative = false) =>
        new(null, [new Change.Put("things", id, null, Encoding.UTF8.GetBytes("{}"), new(at, isRelative))]);

    private static IReadOnlyList<ChangeResult> Results(Outcome outcome) => Assert.IsType<Outcome.Done>(outcome).Results;

    /// <summary>As the list of collections says it, and a page of the documents.</summary>
    private static long Count(StoreWorld world)
    {
        var page = (QueryResult.Page)world.Reader.List(new("things", [], new([]), null) { Limits = new(1, int.MaxValue, long.MaxValue), IsCounted = true }, Cancelled).Result;
        Assert.Equal(world.Reader.Collections().Collections.Where(c => c.Collection == "things").Sum(c => c.Count), page.Count!.Documents);
        return page.Count.Documents;
    }
}
