using Microsoft.Extensions.Logging.Abstractions;
using RestReplicas.Storage;
using RestReplicas.Storage.Snapshots;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.State;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.State;

/// <summary>The checks of a state that is too large for a short pass, or for looking up each document.</summary>
public sealed class LongCheckTests : StoreTest
{
    private readonly ConcurrentQueue<string> _damage = [];

    [Theory, Tier(Tier.Full)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_pass_continues_after_a_restart_and_checks_the_remaining_rows_but_not_the_digest(bool isRestDamaged)
    {
        await World.RunAll([.. Enumerable.Range(0, 100).Select(i => Put($"d{i}"))]);
        World.Storage.Dispose();
        var bookmark = new CheckBookmark(World.Data.Database);
        using (StartChecker(bytesPerSecond: 100))
        {
            await Eventually.Holds(() => bookmark.Read() is not null);
        }

        Execute(World.Data.Database, $"UPDATE documents SET body = x'00' WHERE id = 'd0' OR (id = 'd99' AND {isRestDamaged})");
        using (StartChecker(bytesPerSecond: 1 << 20))
        {
            await Eventually.Holds(() => bookmark.Read() is null || !_damage.IsEmpty);
        }

        Assert.Equal(isRestDamaged ? 1 : 0, _damage.Count);
        Assert.All(_damage, why => Assert.Contains("things/d99", why, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(131_072, 1e6, false, 131_072)]
    [InlineData(131_072, 86.4e9, false, 1e6)]
    [InlineData(131_072, 86.4e9, true, 250_000)]
    [InlineData(200_000, 86.4e9, true, 200_000)]
    public void A_pass_takes_at_most_a_day_unless_the_disk_is_the_limit_or_a_speed_is_set(
        long setting, double bytes, bool isLimit, double speed) =>
        Assert.Equal(speed, StateChecker.SpeedFor(setting, (long)bytes, isLimit));

    [Theory]
    [InlineData("name-4")] // still in order
    [InlineData("name-9")]
    public async Task The_check_of_a_copy_finds_a_changed_entry_in_the_index_on_names(string changed)
    {
        await World.RunAll(Put("name-1"), Put("name-3"), Put("name-5"));
        var page = World.Query("SELECT rootpage FROM sqlite_schema WHERE name = 'sqlite_autoindex_documents_1'").Single();
        var start = (int)((page - 1) * World.Query("PRAGMA page_size").Single());
        World.Reopen();
        World.Close();
        var bytes = await File.ReadAllBytesAsync(World.Data.Database, Cancelled);
        Encoding.UTF8.GetBytes(changed).CopyTo(bytes, start + bytes.AsSpan(start).IndexOf("name-3"u8));
        await File.WriteAllBytesAsync(World.Data.Database, bytes, Cancelled);
        using var connection = SqliteConnections.OpenReader(World.Data.Database);

        var damage = Assert.Throws<DamagedStateException>(() => SnapshotFile.CheckRows(connection));

        Assert.Contains("things/name-3 is missing in the index", damage.Message, StringComparison.Ordinal);
    }

    private StateChecker StartChecker(long bytesPerSecond)
    {
        var checker = new StateChecker(
            World.Data.Database, bytesPerSecond, damage => _damage.Enqueue(damage.Why), _ => { }, NullLogger.Instance)
        {
            BookmarkEvery = TimeSpan.FromSeconds(1),
        };
        checker.Start();
        return checker;
    }
}
