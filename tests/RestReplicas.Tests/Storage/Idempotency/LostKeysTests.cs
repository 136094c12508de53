using RestReplicas.Backups.Files;
using RestReplicas.Storage;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Idempotency;
using RestReplicas.Storage.Sqlite;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Idempotency;

/// <summary>PROTOCOL.md, Damage: a node either knows all idempotency keys, or knows that its state is damaged.</summary>
public sealed class LostKeysTests : StoreTest
{
    [Fact]
    public async Task A_failed_read_before_a_trim_and_a_restart_loses_no_key()
    {
        await World.RunAll(Pay("k"), Put("b"));
        World.FailBackgroundRead();
        World.Store.Trim(2);
        await World.WaitForWriter();

        Assert.Null(World.ReopenAndGetState().Damaged);

        Assert.Equal(1, Assert.IsType<Outcome.Replayed>(await World.Run(Pay("k"))).At.Index);
        await World.Trim(2);
    }

    [Theory, Tier(Tier.Full)]
    [InlineData("DELETE FROM client_keys WHERE last = 6", "from index 5 to 6")]
    [InlineData("DELETE FROM relay_keys WHERE last = 6", "from index 5 to 6")]
    [InlineData("DELETE FROM client_keys WHERE last = 4", "from index 3 to 4")]
    [InlineData("DELETE FROM client_keys", "from index 1 to 6")]
    public async Task Lost_rows_are_found_at_the_start_and_in_a_snapshot_and_only_a_forced_recovery_accepts_them(string loss, string range)
    {
        await SaveThreeRows();
        World.Close();
        World.Tamper(loss);

        World.Open();
        await Eventually.Holds(() => World.Damage.Count > 0);
        Assert.Contains(range, Assert.Single(World.Damage), StringComparison.Ordinal);
        using (var snapshots = World.NewSnapshotCreator())
        {
            Assert.Null(await CreateSnapshot(snapshots));
        }

        World.Close();
        Assert.Contains(range, Assert.Throws<DamagedStateException>(() => Recover(force: false)).Message, StringComparison.Ordinal);
        Recover(force: true);
        Assert.Equal([7, 7], await RestartAndReadEndsOfKeys());
        Assert.IsType<Outcome.Replayed>(await RunInRestoredCluster(Pay("relay:1-0")));
        Assert.Single(World.Damage);
    }

    [Theory]
    [InlineData("client_keys", "k")]
    [InlineData("relay_keys", "relay:1-k")]
    public async Task The_keys_of_a_lost_row_are_read_from_the_log_if_it_still_has_them(string table, string key)
    {
        await World.RunAll(Pay($"{key}0"), Put("b"));
        await World.Trim(1);
        await World.RunAll(Pay(key), Put("c"));
        World.Close();
        using (var connection = SqliteConnections.OpenWriter(World.Data.Database, create: false))
        {
            IdempotencyKeys.SaveReadable(connection);
        }

        World.Tamper($"DELETE FROM {table} WHERE last = 4");
        World.Open();

        Assert.Equal(3, Assert.IsType<Outcome.Replayed>(await World.Run(Pay(key))).At.Index);
        Assert.Empty(World.Damage);
    }

    [Theory, Tier(Tier.Full)]
    [InlineData("UPDATE log SET payload = x'00' WHERE idx = 1")]
    [InlineData("DELETE FROM outcomes")]
    [InlineData("DELETE FROM outcomes; UPDATE log SET payload = x'00' WHERE idx = 1")]
    public async Task A_damaged_entry_whose_key_was_not_saved_stops_the_applying_of_entries(string damage)
    {
        await World.RunAll(Pay("k"), Put("b"));
        World.Tamper(damage);
        World.Reopen();

        await World.Save(CommandEntry(1, 3, Pay("k")));
        World.Storage.Apply(3);
        await World.WaitForWriter();

        Assert.Contains("index 1", Assert.Single(World.Damage), StringComparison.Ordinal);
        Assert.Equal(2, World.Applied.Count);
        World.Close();
        Assert.Contains("index 1", BackupContents.FindDamage(World.Data.Database, checksPages: false), StringComparison.Ordinal);
        Recover(force: true);
        Assert.Equal([4, 4], await RestartAndReadEndsOfKeys());
    }

    [Theory, Tier(Tier.Full)]
    [InlineData("DELETE FROM client_keys")]
    [InlineData("DELETE FROM client_keys WHERE last >= 6; DELETE FROM relay_keys WHERE last >= 6")]
    public async Task A_file_whose_forced_recovery_by_an_earlier_release_left_a_gap_opens_and_gives_snapshots(string gap)
    {
        await SaveThreeRows();
        World.Close();
        Recover(force: true);
        await RestartAndReadEndsOfKeys();
        World.Close();
        World.Tamper(gap);

        World.Open();
        Assert.IsType<Outcome.Done>(await RunInRestoredCluster(Pay("new")));
        await World.SendSnapshot(Own(new StoreWorld()));
        await World.Trim(8);

        World.Reopen();
        Assert.IsType<Outcome.Replayed>(await RunInRestoredCluster(Pay("new")));
        Assert.Empty(World.Damage);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_restored_cluster_loses_no_key_with_its_newest_row()
    {
        await SaveThreeRows();
        World.Close();
        Recover(force: false);
        await RestartAndReadEndsOfKeys();
        World.Close();

        World.Tamper("DELETE FROM client_keys WHERE last = (SELECT max(last) FROM client_keys)");

        World.Open();
        Assert.Equal(5, Assert.IsType<Outcome.Replayed>(await RunInRestoredCluster(Pay("k2"))).At.Index);
    }

    /// <summary>The model is the index of each key's first use. An intact second store has the same log, and repairs the first.</summary>
    [Theory, Tier(Tier.Full)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task No_request_is_executed_twice_despite_failed_reads_lost_rows_trims_and_restarts(int seed)
    {
        var random = new Random(seed);
        var intact = Own(new StoreWorld());
        var firstUses = new Dictionary<string, long>();
        for (var index = 1; index <= 60; index++)
        {
            var key = (random.Next(2) == 0 ? "k" : "relay:1-") + random.Next((index / 3) + 1);
            await intact.Run(Pay(key));
            var outcome = await World.Run(Pay(key));
            long? expected = firstUses.TryAdd(key, index) ? null : firstUses[key];
            Assert.Equal(expected, (outcome as Outcome.Replayed)?.At.Index);

            var failsRead = random.Next(5) == 0;
            if (failsRead)
            {
                World.FailBackgroundRead();
            }

            World.Store.Trim(index - random.Next(8));
            await World.WaitForWriter();
            if (failsRead || random.Next(5) == 0)
            {
                await Restart(losesRow: random.Next(3) == 0);
            }
        }

        async Task Restart(bool losesRow)
        {
            World.Close();
            var reports = World.Damage.Count;
            if (losesRow)
            {
                var table = random.Next(2) == 0 ? "client_keys" : "relay_keys";
                Execute(World.Data.Database, $"DELETE FROM {table} WHERE last = (SELECT max(last) FROM {table})");
            }

            World.Open();
            await World.WaitForWriter();
            if (losesRow)
            {
                await Eventually.Holds(() => World.Damage.Count > reports || World.Store.Log.FirstEntry() == 1);
                World.Install(await intact.SendSnapshot(World), new HardState(new Term(1), null));
            }
            else
            {
                Assert.Equal(reports, World.Damage.Count);
            }
        }
    }

    private static Command Pay(string key) => Put("payment", key: Key(key));

    /// <summary>Each table gets rows that end at the indexes 2, 4 and 6. The log is empty afterwards.</summary>
    private async Task SaveThreeRows()
    {
        for (var row = 0; row < 3; row++)
        {
            await World.RunAll(Pay($"k{row}"), Pay($"relay:1-{row}"));
            await World.Trim((2 * row) + 2);
        }
    }

    private void Recover(bool force) => DataDirectory.Recover(World.Path, null, "test", new("n1"), _ => { }, force);

    private async Task<List<long>> RestartAndReadEndsOfKeys()
    {
        World.Open();
        await World.ApplyThrough(World.State.Log.LastIndex);
        return World.Query("SELECT ifnull(max(last), 0) FROM client_keys UNION ALL SELECT max(last) FROM relay_keys");
    }

    private async Task<Outcome?> RunInRestoredCluster(Command command)
    {
        await World.SaveAndApply(CommandEntry(World.State.Term.Value, World.State.Log.LastIndex + 1, command));
        return World.Applied[^1].Outcome;
    }
}
