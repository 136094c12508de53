using System.Runtime.CompilerServices;
using Microsoft.Data.Sqlite;
using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Writer;
using static RestReplicas.Tests.Storage.StoreWorld;
using static SQLitePCL.raw;

namespace RestReplicas.Tests.Storage.Disk;

public sealed class CheckpointTests
{
    private const long MaxWal = 2 << 20;

    /// <summary>SQLite keeps 32 bits and tells 31 of them: both ends come, after about a week of a thousand writes a second.</summary>
    [Theory]
    [InlineData(int.MaxValue, true)]
    [InlineData(int.MaxValue, false)]
    [InlineData(uint.MaxValue, true)]
    [InlineData(uint.MaxValue, false)]
    public async Task The_WAL_stays_bounded_when_SQLites_page_write_counter_wraps_around(uint end, bool joins)
    {
        using var world = new StoreWorld(new() { CheckpointBytes = MaxWal / 2, MaxWalBytes = MaxWal, JoinWalWrites = joins, Reserve = 0 }, isChecked: false);
        world.Close();
        world.Open(start: false);
        SetPagesWritten(world.WriterConnection, end - 100);
        PagesAtBeginOf(CheckpointerOf(world.Store.Connection)) = PagesWritten(world.WriterConnection); // else the jump would cause a checkpoint, which counts anew
        world.Start();
        var wal = new FileInfo(world.Data.Database + "-wal");
        for (var i = 1; i <= 200; i++)
        {
            await world.Save(CommandEntry(1, i, Put($"d{i}", new string('x', 100_000))));
            wal.Refresh();
            Assert.InRange(wal.Length, 0, MaxWal + (1 << 20));
        }

        Assert.InRange(PagesWritten(world.WriterConnection), 1, 1_000_000);
        Assert.Equal(200, world.ReopenAndGetState().Log.LastIndex);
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
        Assert.Equal(0, CheckpointerOf(connection).Steps.Count);

        await world.Run(Put("large", new string('x', (int)MaxWal)));
        var statements = SqliteConnections.StepsOf(world.WriterConnection)!;
        await Eventually.Holds(() => connection.Progress - statements.Count >= MaxWal / connection.PageSize); // a step for each page
    }

    /// <summary>Without room, commits stay in the WAL, and a later checkpoint tries again. After any other failure the node has to start from its file.</summary>
    [Theory]
    [InlineData(SQLITE_FULL, false)]
    [InlineData(SQLITE_IOERR, true)]
    public async Task A_failed_background_checkpoint_stops_the_store_unless_the_cause_is_a_full_disk(int error, bool isReported)
    {
        var world = new StoreWorld(new() { CheckpointBytes = MaxWal / 2, MaxWalBytes = MaxWal, Reserve = 0 });
        BreakWrites(BackgroundOf(CheckpointerOf(world.Store.Connection)), error);
        for (var i = 1; i <= 100 && world.Failure is null; i++)
        {
            await world.TrySave(CommandEntry(1, i, Put($"d{i}", new string('x', 100_000))));
        }

        Assert.Equal(isReported, world.Failure is IOException);
        world.Dispose(); // only here, for it waits for the writer
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_checkpointer")]
    private static extern ref WalCheckpointer CheckpointerOf(WriteConnection writes);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_pagesAtBegin")]
    private static extern ref int PagesAtBeginOf(WalCheckpointer checkpointer);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_background")]
    private static extern ref SqliteConnection BackgroundOf(WalCheckpointer checkpointer);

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

    private static int PagesWritten(SqliteConnection connection)
    {
        Assert.Equal(SQLITE_OK, sqlite3_db_status(connection.Handle, 9, out var pages, out _, 0)); // SQLITE_DBSTATUS_CACHE_WRITE
        return pages;
    }

    /// <summary>
    /// The count stands in SQLite's pager, right before the database's file; which of the numbers there it is, is seen when one is
    /// changed and SQLite tells that.
    /// </summary>
    private static unsafe void SetPagesWritten(SqliteConnection connection, uint count)
    {
        const int searched = 128;
        var end = (uint*)NativeFile.DatabaseOf(connection.Handle!);
        var known = (uint)PagesWritten(connection);
        for (var at = end - searched; at < end; at++)
        {
            if (*at == known)
            {
                *at = count;
                if (PagesWritten(connection) == (int)(count & int.MaxValue))
                {
                    return;
                }

                *at = known;
            }
        }

        Assert.Fail(string.Create(CultureInfo.InvariantCulture, $"SQLite's count of pages, {known} now, is not where it was"));
    }
}
