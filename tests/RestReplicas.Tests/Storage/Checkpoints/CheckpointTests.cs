using System.Runtime.CompilerServices;
using Microsoft.Data.Sqlite;
using RestReplicas.Storage.Checkpoints;
using RestReplicas.Storage.Pacing;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.Writer;
using static RestReplicas.Tests.Storage.StoreWorld;
using static SQLitePCL.raw;

namespace RestReplicas.Tests.Storage.Checkpoints;

[Tier(Tier.Full)]
public sealed class CheckpointTests
{
    private const long MaxWal = 2 << 20;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_WAL_stays_bounded_if_writes_wait_while_they_are_overdrawn(bool joins)
    {
        var options = new StorageOptions { CheckpointBytes = MaxWal / 2, MaxWalBytes = MaxWal, JoinWalWrites = joins, Reserve = 0 };
        using var world = new StoreWorld(options, isChecked: false);
        var wal = new FileInfo(world.Data.Database + "-wal");
        for (var i = 1; i <= 200; i++)
        {
            await world.WaitForBudget();
            await world.Save(CommandEntry(1, i, Put($"d{i}", new string('x', 100_000))));
            wal.Refresh();
            Assert.InRange(wal.Length, 0, MaxWal + (1 << 20));
        }

        Assert.Equal(200, world.ReopenAndGetState().Log.LastIndex);
    }

    [Fact]
    public async Task While_a_checkpoint_hangs_votes_are_saved_and_a_follower_applies_nothing_to_a_full_WAL()
    {
        using var world = new StoreWorld(new() { CheckpointBytes = MaxWal / 2, MaxWalBytes = MaxWal, Reserve = 0 }, isChecked: false);
        var index = 0;
        using (new HeldWrites(BackgroundOf(world.Store.Connection)))
        {
            world.Storage.Apply(through: 0, isFollower: true);
            while (!world.Disk.Load.IsBehind)
            {
                await world.Save(CommandEntry(1, ++index, Put($"d{index}", new string('x', 100_000))));
            }

            world.Storage.Apply(index, isFollower: true);
            await world.WaitUntilSaved(world.Enqueue(new HardState(new(2), VotedFor: null), removeFrom: null));
            await Eventually.Holds(() => world.Disk.IsStalled);
            Assert.Equal(IoWork.Writes, world.Disk.Load.Overdrawn);
            Assert.Empty(world.Applied);

            await world.ApplyThrough(index); // as a leader
        }

        await Eventually.Holds(() => world.Disk is { IsStalled: false, IsBusy: false, Load.Overdrawn: IoWork.None });
    }

    [Fact]
    public async Task An_invited_checkpoint_begins_at_half_of_the_usual_size()
    {
        using var world = new StoreWorld(new() { CheckpointBytes = MaxWal, MaxWalBytes = 2 * MaxWal, Reserve = 0 }, isChecked: false);
        var connection = world.Store.Connection;
        await world.Save(CommandEntry(1, 1, Put("a", new string('x', (int)MaxWal / 3))));
        connection.InviteCheckpoint();
        await world.Save(Noop(1, 2));
        world.WaitUntilIdle();
        await world.Save(CommandEntry(1, 3, Put("b", new string('x', (int)MaxWal / 3))));
        world.WaitUntilIdle();
        Assert.Equal(0, connection.Checkpointer.Operations);

        await Eventually.Holds(() =>
        {
            connection.InviteCheckpoint();
            return connection.Checkpointer.Operations > 0;
        });
    }

    [Fact]
    public async Task Statements_and_background_checkpoints_count_as_progress_and_an_idle_store_makes_none()
    {
        using var world = new StoreWorld(new() { CheckpointBytes = MaxWal / 2, MaxWalBytes = MaxWal, Reserve = 0 }, isChecked: false);
        var connection = world.Store.Connection;
        world.WaitUntilIdle();
        var idle = connection.Progress;
        world.WaitUntilIdle();
        Assert.Equal(idle, connection.Progress);

        await world.Run(Put("small"));
        Assert.NotEqual(idle, connection.Progress);
        Assert.Equal(0, connection.Checkpointer.Operations);

        await world.Run(Put("large", new string('x', (int)MaxWal)));
        var statements = SqliteConnections.StepsOf(world.WriterConnection)!;
        await Eventually.Holds(() => connection.Progress - statements.Count >= MaxWal / IoCost.BytesPerOperation);
    }

    /// <summary>Without room, commits stay in the WAL, and a later checkpoint tries again. After any other failure the node has to start from its file.</summary>
    [Theory]
    [InlineData(SQLITE_FULL, false)]
    [InlineData(SQLITE_IOERR, true)]
    public async Task A_failed_background_checkpoint_stops_the_store_unless_the_cause_is_a_full_disk(int error, bool isReported)
    {
        var world = new StoreWorld(new() { CheckpointBytes = MaxWal / 2, MaxWalBytes = MaxWal, Reserve = 0 });
        BreakWrites(BackgroundOf(world.Store.Connection), error);
        for (var i = 1; i <= 100 && world.Failure is null; i++)
        {
            await world.TrySave(CommandEntry(1, i, Put($"d{i}", new string('x', 100_000))));
        }

        Assert.Equal(isReported, world.Failure is IOException);
        world.Dispose(); // only here, for it waits for the writer
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "<copier>P")]
    private static extern ref IWalCopier CopierOf(WalCheckpointer checkpointer);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_connection")]
    private static extern ref SqliteConnection ConnectionOf(WalCopier copier);

    private static SqliteConnection BackgroundOf(WriteConnection writes) => ConnectionOf((WalCopier)CopierOf(writes.Checkpointer));

    /// <summary>What this connection writes to the database's file fails from now on.</summary>
    private static unsafe void BreakWrites(SqliteConnection connection, int error)
    {
        var file = NativeFile.DatabaseOf(connection.Handle!);
        var methods = (NativeMethods*)NativeMemory.Alloc((nuint)sizeof(NativeMethods)); // for as long as the process lives
        *methods = *file->Methods;
        methods->Write = error == SQLITE_FULL ? &FailFull : &Fail;
        file->Methods = methods;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static unsafe int FailFull(NativeFile* file, byte* bytes, int length, long offset) => SQLITE_FULL;

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static unsafe int Fail(NativeFile* file, byte* bytes, int length, long offset) => SQLITE_IOERR;
}
