using System.Data;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Idempotency;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.State;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage;

/// <summary>Storage objects release their memory, table entries and open files when their life ends.</summary>
public sealed class ReleasedStorageTests : StoreTest
{
    private const int Many = 100;

    [Fact]
    public void Removing_applied_entries_frees_capacity_in_the_buffer_of_unapplied_entries()
    {
        var entries = new UnappliedEntries(maxBytes: 1000);
        for (var index = 1; index <= Many; index++)
        {
            entries.Add(Noop(1, index));
            Assert.NotNull(entries.Find(index));
            entries.Remove(index);
        }
    }

    [Fact]
    public void A_repeatedly_changed_document_does_not_evict_other_documents_from_the_cache()
    {
        var cache = new DocumentCache(16 * 1024);
        Read("stays");
        for (var i = 0; i < Many; i++)
        {
            Read("changes");
            cache.Change([("things", "changes")]);
        }

        cache.Publish(CommittedState.Empty with { Position = new(new(1), 1) });
        Assert.NotNull(cache.Find(cache.Current, "things", "stays"));

        void Read(string id)
        {
            cache.Publish(CommittedState.Empty with { Position = new(new(1), 1) });
            for (var reading = 0; reading < 3; reading++)
            {
                cache.Add(cache.Current, new(new(1), 1), "things", new(id, new(new(1), 1), 0, new byte[100]));
            }

            Assert.NotNull(cache.Find(cache.Current, "things", id));
        }
    }

    [Fact]
    public void Expired_idempotency_keys_free_capacity_for_new_keys()
    {
        World = new(level: ClusterLevel.HashedVotes);
        World.Storage.Dispose();
        using var connection = SqliteConnections.OpenWriter(World.Data.Database, create: false);
        var table = new IdempotencyTable(connection, new RunningDigest(), most: 3);
        var day = (long)IdempotencyTable.Lifetime.TotalMilliseconds;
        for (var index = 1L; index <= 12; index++)
        {
            var now = index * day / 2; // so two are remembered at any time
            var entry = Entry.Create(new(new(1), index), EntryKind.Noop, now, default);
            table.Forget(now);
            Assert.Null(table.Find(Key($"k{index}"), now));
            table.Record(Key($"k{index}"), entry, OutcomeCodec.Encode(new Outcome.NotFound(0)).Span);
            Assert.NotNull(table.Find(Key($"k{index}"), now));
            Assert.Equal(index > 1, table.Find(Key($"k{index - 1}"), now) is not null);
        }
    }

    [Fact, Tier(Tier.Full)]
    public async Task Trimming_the_log_deletes_the_outcomes_of_the_trimmed_entries()
    {
        for (var i = 1; i <= 5; i++)
        {
            await World.Run(Put($"d{i}"));
        }

        await World.Trim(3);
        Assert.Equal([4L, 5L], World.Query("SELECT last FROM outcomes ORDER BY last"));
    }

    [Fact]
    public void The_read_pool_closes_a_connection_after_an_exception_and_limits_idle_connections()
    {
        using var pool = new ReadConnectionPool(World.Data, kept: 2);
        ReadConnection? failed = null;
        Assert.Throws<InvalidDataException>(() => pool.Use<int>(reader =>
        {
            failed = reader;
            throw new InvalidDataException();
        }));
        Assert.Equal(ConnectionState.Closed, failed!.Connection.State);

        var used = new List<ReadConnection>();
        Nest(4);
        Assert.Equal(4, used.Distinct().Count());
        Assert.Equal(2, used.Count(IsOpen));

        int Nest(int deep) => deep == 0 ? 0 : pool.Use(reader =>
        {
            used.Add(reader);
            return Nest(deep - 1);
        });
    }

    [Fact]
    public void Idle_read_connections_are_closed_when_the_database_is_rebuilt()
    {
        using var pool = new ReadConnectionPool(World.Data, kept: 2);
        var idle = pool.Use(reader => reader);
        Assert.True(IsOpen(idle));

        World.Storage.Dispose();
        World.Data.Rebuild();

        Assert.False(IsOpen(idle));
        World.OpenStore();
    }

    private static bool IsOpen(ReadConnection reader) => reader.Connection.State == ConnectionState.Open;
}
