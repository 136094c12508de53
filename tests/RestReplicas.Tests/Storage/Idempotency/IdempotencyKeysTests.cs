using Dapper;
using Microsoft.Data.Sqlite;
using RestReplicas.Storage;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Idempotency;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Sqlite;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Idempotency;

/// <summary>Which keys are remembered, once a cluster keeps them in memory.</summary>
public sealed class IdempotencyKeysTests : FolderTest
{
    private const int Most = 40;
    private const long Minute = 60_000;

    /// <summary>However often a node starts again, takes back a transaction or goes on from another one's snapshot.</summary>
    [Fact, Tier(Tier.Full)]
    public void Nodes_remember_the_same_idempotency_keys_despite_restarts_rollbacks_trims_and_snapshots()
    {
        for (var seed = 1; seed <= 25; seed++)
        {
            var dice = new Random(seed);
            using var steady = new Keys(Path.Combine(Folder, $"{seed}-a"));
            var restless = new Keys(Path.Combine(Folder, $"{seed}-b"));
            var rule = new Rule();
            var now = 1_766_300_000_000;
            for (var transaction = 0; transaction < 60; transaction++)
            {
                var requests = new List<(IdempotencyKey Key, long At)>();
                for (var i = dice.Next(1, 12); i > 0; i--)
                {
                    now += dice.Next(20) switch { 0 => Minute * dice.Next(15), 1 when dice.Next(20) == 0 => Minute * 60 * 23, _ => dice.Next(2000) };
                    requests.Add((rule.Draw(dice, now), now));
                }

                if (dice.Next(5) == 0)
                {
                    restless.TakeBack(requests);
                }

                var expected = requests.Select(request => rule.Apply(request.Key, request.At)).ToList();
                Assert.Equal(expected, steady.Apply(requests));
                Assert.Equal(expected, restless.Apply(requests));
                restless.Trim(dice.Next(60));
                if (dice.Next(4) == 0)
                {
                    restless = dice.Next(2) == 0 ? restless.Reopen() : restless.Replace(steady, Path.Combine(Folder, $"{seed}-{transaction}"));
                }
            }

            restless.Dispose();
        }
    }

    [Theory, Tier(Tier.Full)]
    [InlineData("k")]
    [InlineData("relay:1000-k")]
    public async Task A_retried_write_is_still_deduplicated_after_a_trim_or_restart_or_upgrade_or_snapshot_or_recovery(string key)
    {
        using var world = await AtLevel(ClusterLevel.KeysInMemory);
        await world.Run(Put("a", key: Key(key)));
        await IsKnown(world);

        await world.Trim(3);
        await IsKnown(world);
        world.Reopen();
        await IsKnown(world);
        await world.RaiseLevel(ClusterLevel.Newest);
        await IsKnown(world);

        using var other = new StoreWorld();
        other.Install(await world.SendSnapshot(other), new(new(1), null));
        await IsKnown(other);

        world.Close();
        DataDirectory.Recover(world.Path, null, "test", new("n1"), _ => { }, force: false);
        world.Open();
        await world.ApplyThrough(world.State.Log.LastIndex);
        await world.SaveAndApply(
            CommandEntry(world.State.Term.Value, world.State.Log.LastIndex + 1, Put("a", key: Key(key)), timestamp: 10));
        Assert.Equal(2, Assert.IsType<Outcome.Replayed>(world.Applied[^1].Outcome).At.Index);

        async Task IsKnown(StoreWorld node) => Assert.Equal(2, Assert.IsType<Outcome.Replayed>(await node.Run(Put("a", key: Key(key)))).At.Index);
    }

    [Theory]
    [InlineData("relay:1766300000000-0198c0de", 1_766_300_000_000)]
    [InlineData("relay:1766300000.123-5d0e8f", 1_766_300_000_123)] // as nginx writes it
    [InlineData("relay:1766300000.12-5d0e8f", null)]
    [InlineData("relay:-5d0e8f", null)]
    [InlineData("relay:+1-5d0e8f", null)]
    [InlineData("relay:17663000000000000000000-5d0e8f", null)]
    [InlineData("relay:1766300000000", null)]
    [InlineData("1766300000000-0198c0de", null)] // a client's own, whatever it begins with
    public void A_creation_time_is_parsed_only_from_well_formed_idempotency_keys_of_load_balancers(string key, long? madeAt) =>
        Assert.Equal(madeAt ?? 0, Key(key).Hash.MadeAt);

    /// <summary>They would be done twice, and nobody would notice.</summary>
    [Theory]
    [InlineData("UPDATE {0} SET keys = x'00' WHERE last = 60")]
    [InlineData("UPDATE {0} SET forgotten = 0, after = 1 WHERE last = 60")]
    [InlineData("DELETE FROM {0} WHERE last = 60")]
    public void Lost_or_corrupt_idempotency_key_rows_are_detected_as_damage(string damage)
    {
        foreach (var table in IdempotencyKeys.Tables)
        {
            using var keys = new Keys(Path.Combine(Folder, table));
            for (var i = 1; i <= 8; i++)
            {
                keys.Apply([.. Enumerable.Range(0, 10).Select(n => (Key(table == "relay_keys" ? $"relay:{Minute + i}-{n}" : $"{i}.{n}"), Minute))]);
            }

            keys.Execute(string.Format(System.Globalization.CultureInfo.InvariantCulture, damage, table));
            Assert.Throws<DamagedStateException>(() => keys.Reopen().Apply([(Key("another"), Minute)]));
            using var forced = SqliteConnections.OpenWriter(Path.Combine(Folder, table), create: false);
            Assert.Equal(1, forced.Execute($"UPDATE {table} SET forgotten = 9 WHERE last = 80"));
            SavedKeys.AcceptLosses(forced);
            Assert.Equal(["done"], keys.Reopen().Apply([(Key("another"), Minute)]));
        }
    }

    [Fact, Tier(Tier.Full)]
    public async Task Log_trimming_still_works_after_a_forced_recovery_has_dropped_damaged_idempotency_keys()
    {
        using var world = await AtLevel(ClusterLevel.Newest);
        await world.RunAll(Put("a", key: Key("k")), Put("b", key: Key("relay:1-k")));
        await world.Trim(2);
        world.Close();
        world.Tamper("UPDATE client_keys SET keys = x'00'");
        using (var forced = SqliteConnections.OpenWriter(world.Data.Database, create: false))
        {
            SavedKeys.AcceptLosses(forced);
        }

        world.Open();
        world.Store.Trim(3);

        await Eventually.Holds(() => world.Failure is not null || world.Store.Log.FirstEntry() == 4);
        Assert.Null(world.Failure);
        Assert.IsType<Outcome.Replayed>(await world.Run(Put("b", key: Key("relay:1-k"))));
        await world.Trim(4);
        Assert.Equal([0], world.Query("SELECT length(keys) FROM relay_keys WHERE last = 4")); // the key is not saved twice
    }

    /// <summary>The first key is made while clocks are an hour ahead, the second by a balancer whose clock is right again.</summary>
    [Fact]
    public void A_write_whose_load_balancer_idempotency_key_seems_expired_because_of_clock_skew_is_still_applied_exactly_once()
    {
        using var keys = new Keys(Path.Combine(Folder, "ahead"));
        var (ahead, right) = (Key($"relay:{120 * Minute}-a"), Key($"relay:{71 * Minute}-b"));
        Assert.Equal(["done", "forgotten"], keys.Apply([(ahead, 120 * Minute), (right, 131 * Minute)]));
        Assert.Equal((true, false), (keys.IsExpiredByClockSkew(right), keys.IsExpiredByClockSkew(Key($"relay:{121 * Minute}-c"))));

        Assert.Equal(["done", "as 3"], keys.Apply([(new(right.Hash.AsClients), 131 * Minute), (Key("k"), 131 * Minute), (new(right.Hash.AsClients), 131 * Minute)]).Where((_, i) => i != 1));
    }

    [Fact]
    public void A_database_row_of_idempotency_keys_is_deleted_once_all_its_keys_are_evicted()
    {
        using var keys = new Keys(Path.Combine(Folder, "x"));
        for (var i = 1; i <= 30; i++)
        {
            keys.Apply([.. Enumerable.Range(0, 10).Select(n => (Key($"{i}.{n}"), i * Minute))]);
        }

        Assert.Equal([260, 280, 300], keys.Rows("client_keys"));
    }

    /// <summary>The simplest model of the guarantees for idempotency keys.</summary>
    private sealed class Rule
    {
        private readonly List<(IdempotencyKey Key, long Index, long At, bool IsRelays, int Number)> _recorded = [];
        private readonly HashSet<string> _doneForRelays = [];
        private long _index;

        /// <summary>A new key, or one that was used before; sometimes for another request.</summary>
        public IdempotencyKey Draw(Random dice, long now)
        {
            if (_recorded.Count > 0 && dice.Next(3) == 0)
            {
                var used = _recorded[^dice.Next(1, Math.Min(_recorded.Count, 3 * Most) + 1)].Key;
                return dice.Next(8) == 0 ? Key(used.Value, fingerprint: 9) : used;
            }

            var madeAt = now - dice.Next(10) switch { 0 => Minute * dice.Next(20), 1 => -Minute * dice.Next(120), _ => dice.Next(3000) };
            return Key(dice.Next(2) == 0 ? $"relay:{madeAt}-{_index}" : $"k{_index}");
        }

        public string Apply(IdempotencyKey key, long now)
        {
            _index++;
            var known = _recorded.FindLast(r => r.Key.Value == key.Value && !r.IsRelays && IsRemembered(r, now));
            known = known.Key is null ? _recorded.FindLast(r => r.Key.Value == key.Value && IsRemembered(r, now)) : known;
            if (known.Key is not null)
            {
                return key.Hash.IsRelays || known.Key.Fingerprint.Span.SequenceEqual(key.Fingerprint.Span) ? $"as {known.Index}" : "mismatch";
            }

            if (key.Hash.IsRelays && _recorded.Exists(r => r.IsRelays && r.Key.Hash.MadeAt >= key.Hash.MadeAt && !IsRemembered(r, now)))
            {
                return "forgotten";
            }

            var isRelays = key.Hash.IsRelays && key.Hash.MadeAt <= now + 10_000;
            Assert.True(!isRelays || _doneForRelays.Add(key.Value), $"{key.Value} was done twice");
            _recorded.Add((key, _index, now, isRelays, _recorded.Count(r => r.IsRelays == isRelays)));
            return "done";
        }

        private bool IsRemembered((IdempotencyKey Key, long Index, long At, bool IsRelays, int Number) record, long now) =>
            now - record.At < (record.IsRelays ? 10 : 24 * 60) * Minute && _recorded.FindLast(r => r.IsRelays == record.IsRelays).Number - record.Number < Most;
    }

    /// <summary>The log and the keys of a node, as its store writes them.</summary>
    private sealed class Keys : IDisposable
    {
        private readonly string _file;
        private readonly SqliteConnection _connection;
        private readonly LogTable _log;
        private readonly SqliteStatement _insert;
        private readonly IdempotencyKeys _keys;

        public Keys(string file)
        {
            _file = file;
            var isNew = !File.Exists(file);
            if (isNew)
            {
                DatabaseFormat.Create(file, "test", replacement: false);
            }

            _connection = SqliteConnections.OpenWriter(file, create: false);
            _connection.Execute("PRAGMA synchronous = OFF");
            _insert = new(_connection, "INSERT INTO outcomes (last, first, outcomes) VALUES (?1, ?2, ?3)");
            _log = new(_connection);
            _keys = new(_connection, new(), Most, savedAtOnce: 15);
            _keys.Reload(_log.LastIndex);
            if (isNew)
            {
                DatabaseFormat.Raise(_connection, ClusterLevel.Newest);
                _keys.Begin(0);
            }
        }

        public List<string> Apply(IReadOnlyList<(IdempotencyKey Key, long At)> requests)
        {
            using var transaction = _connection.BeginTransaction();
            var outcomes = ApplyAll(requests);
            transaction.Commit();
            return outcomes;
        }

        public void TakeBack(IReadOnlyList<(IdempotencyKey Key, long At)> requests)
        {
            using (_connection.BeginTransaction())
            {
                Assert.NotEmpty(ApplyAll(requests));
            }

            _log.Load();
            _keys.Reload(_log.LastIndex);
        }

        public void Trim(long entries)
        {
            if (_log.LastIndex - entries > _log.Base)
            {
                using var transaction = _connection.BeginTransaction();
                _keys.SaveThrough(_log.LastIndex - entries, _log.LastIndex);
                _log.TrimThrough(_log.LastIndex - entries);
                transaction.Commit();
            }
        }

        public Keys Reopen()
        {
            Dispose();
            return new(_file);
        }

        /// <summary>Goes on from a copy of another node's file.</summary>
        public Keys Replace(Keys other, string copy)
        {
            Dispose();
            other._connection.Execute("VACUUM INTO @copy", new { copy });
            return new(copy);
        }

        public bool IsExpiredByClockSkew(IdempotencyKey key) => _keys.IsExpiredByClockSkew(key);

        public void Execute(string sql) => Assert.Equal(1, _connection.Execute(sql));

        public List<long> Rows(string table) => _connection.Query<long>($"SELECT last FROM {table} ORDER BY last").AsList();

        public void Dispose()
        {
            _insert.Dispose();
            _connection.Dispose();
        }

        private List<string> ApplyAll(IReadOnlyList<(IdempotencyKey Key, long At)> requests)
        {
            var row = new OutcomeRow();
            row.Begin(_log.LastIndex + 1);
            var outcomes = new List<string>();
            foreach (var (key, at) in requests)
            {
                var entry = Entry.Create(
                    new(new(1), _log.LastIndex + 1), EntryKind.Command, at, CommandCodec.Encode(Put("a", key: key), hashesKey: _log.LastIndex % 3 > 0));
                _log.Append(entry);
                var used = CommandCodec.Decode(entry.Payload).Key!;
                var known = _keys.Find(used, at);
                var outcome = known ?? new Outcome.NotFound(0);
                row.Add(OutcomeCodec.Encode(outcome).Span);
                if (known is null)
                {
                    _keys.Record(used, entry, OutcomeCodec.Encode(outcome));
                }

                outcomes.Add(outcome switch
                {
                    Outcome.Replayed { First: Outcome.NotFound } replayed => $"as {replayed.At.Index}",
                    Outcome.KeyMismatch => "mismatch",
                    Outcome.KeyForgotten => "forgotten",
                    _ => "done",
                });
            }

            row.Write(_insert, _log.LastIndex);
            _keys.Write(_log.LastIndex);
            return outcomes;
        }
    }
}
