using RestReplicas.Storage;
using static RestReplicas.Tests.Storage.Constraints.ConstraintCommands;
using static RestReplicas.Tests.Storage.StoreWorld;
using static SQLitePCL.raw;

namespace RestReplicas.Tests.Storage.Reader;

/// <summary>A reader uses the state that belongs to its snapshot of the file, whatever the writer does meanwhile.</summary>
public sealed class CommittedStateTests : StoreTest
{
    [Fact]
    public async Task Documents_of_an_emptied_collection_stay_hidden_while_the_transaction_that_removes_them_commits()
    {
        await World.RunAll(Put("a"), new(null, [new Change.DeleteAll("things", KeepsIndexes: true)]));
        var removal = World.Reader.ReadDue(now: 0, before: null, most: 10);
        var seen = new ConcurrentQueue<(string? Body, int Listed)>();
        World.WaitUntilIdle();
        sqlite3_commit_hook(World.WriterConnection.Handle, ReadBeforeCommit, null);

        // A follower that lags applies both entries in one transaction.
        await World.RunAll(new(null, removal.Due), new(null, [removal.Emptied!]));

        Assert.NotEmpty(seen);
        Assert.All(seen, read => Assert.Equal((null, 0), read));

        int ReadBeforeCommit(object _)
        {
            seen.Enqueue((World.Body("a"), World.List("things", after: null, limit: 10).Items.Count));
            return 0;
        }
    }

    [Fact]
    public async Task Revocations_are_in_force_after_a_start_with_damaged_constraints()
    {
        var hash = new string('a', 64);
        await World.RunAll(Command.Revoking([hash]).Single(), Unique());
        World.Tamper("UPDATE rules SET reached = 'x'");

        World.Reopen();

        Assert.Equal([hash], World.Data.RevokedKeys.All);
        Assert.Throws<DamagedStateException>(() => World.Body("a"));
    }

    [Fact]
    public async Task The_revocations_of_a_snapshot_are_in_force_before_readers_see_it()
    {
        var hash = new string('a', 64);
        await World.RaiseLevel(ClusterLevel.Newest);
        await World.RunAll(Command.Revoking([hash]).Single(), Put("secret"));
        using var follower = new StoreWorld(level: ClusterLevel.First);
        var seen = new List<(bool IsVisible, bool IsRevoked)>();
        follower.Data.Passed = _ => seen.Add((follower.Body("secret") is not null, follower.Data.RevokedKeys.All.Contains(hash)));

        follower.Install(await World.SendSnapshot(follower), new(new(1), null));

        Assert.Contains((true, true), seen);
        Assert.DoesNotContain((true, false), seen);
    }
}
