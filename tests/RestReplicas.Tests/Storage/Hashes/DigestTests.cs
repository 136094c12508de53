using RestReplicas.Storage.Hashes;
using static RestReplicas.Tests.Storage.Constraints.ConstraintCommands;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Hashes;

public sealed class DigestTests
{
    private static readonly long _day = (long)TimeSpan.FromHours(24).TotalMilliseconds;

    [Theory, Tier(Tier.Full)]
    [InlineData(ClusterLevel.First)]
    [InlineData(ClusterLevel.KeysInMemory)]
    [InlineData(ClusterLevel.Newest)]
    public async Task The_digest_at_an_applied_index_is_independent_of_batching_and_restarts(int level)
    {
        using var one = new StoreWorld(digestEvery: 1, level: level);
        using var other = new StoreWorld(digestEvery: 1, level: level);
        var log = LogOf(level);
        await one.SaveAndApply(log);
        foreach (var entry in log)
        {
            await other.SaveAndApply(entry);
            other.Reopen();
            Assert.Equal(other.Digests[^1], new(entry.Index, other.State.Digest!.Value));
        }

        Assert.Equal(log.Length, one.Digests.Count);
        Assert.Equal(other.Digests, one.Digests);
    }

    /// <summary>Up to this level, idempotency keys are in the digest until they expire.</summary>
    [Fact]
    public async Task The_digest_returns_to_zero_once_all_documents_and_idempotency_keys_are_removed()
    {
        const int Level = ClusterLevel.HashedVotes;
        using var world = new StoreWorld(digestEvery: 1, level: Level);
        Assert.Equal(new Digest(3, UInt128.Zero), world.State.Digest);
        await world.SaveAndApply(CommandEntry(1, 1, Put("a"), 9), CommandEntry(1, 2, Put("b", key: Key("k")), 9, Level));
        await world.SaveAndApply(
            CommandEntry(1, 3, Delete("a"), 9), CommandEntry(1, 4, Delete("b"), 9), CommandEntry(1, 5, Delete("zz"), _day + 9));
        Assert.Equal(5, world.Digests.Select(d => d.Digest.Sum).Append(UInt128.One).Distinct().Count() - 1);
        Assert.Equal(new StateDigest(5, new(3, UInt128.Zero)), world.Digests[^1]);
    }

    [Fact]
    public async Task The_state_digest_covers_unique_index_entries_but_not_old_versions_or_idempotency_keys()
    {
        using var world = new StoreWorld(digestEvery: 1);
        using var withoutIndex = new StoreWorld(digestEvery: 1);
        Command[] writes = [PutN("a", 1), PutN("a", 2) with { Key = Key("k") }, Delete("a")];
        await world.RunAll([Unique(), .. writes]);
        await withoutIndex.RunAll([Delete("none"), .. writes]);
        await world.Trim(4); // saves the key

        var ofIndex = world.Digests[0].Digest.Sum;
        Assert.NotEqual(ofIndex + withoutIndex.Digests[2].Digest.Sum, world.Digests[2].Digest.Sum);
        Assert.Equal([2, 1], world.Query("SELECT count(*) FROM versions UNION ALL SELECT count(*) FROM client_keys"));
        Assert.Equal(ofIndex, world.ReopenAndGetState().Digest!.Value.Sum);
        Assert.Equal(UInt128.Zero, withoutIndex.Digests[^1].Digest.Sum);
    }

    [Fact]
    public async Task A_state_digest_is_reported_at_regular_log_intervals_and_at_the_last_applied_entry()
    {
        using var world = new StoreWorld(digestEvery: 4);
        var log = LogOf(ClusterLevel.Newest);
        await world.SaveAndApply(log);
        Assert.Superset(new HashSet<long> { 4, 8, log.Length }, world.Digests.Select(d => d.Index).ToHashSet());
        Assert.Equal(world.Digests.OrderBy(d => d.Index).DistinctBy(d => d.Index), world.Digests);
    }

    /// <summary>The value itself: a change of what is hashed needs another <c>RowHash.Version</c>, or nodes take each other for damaged.</summary>
    [Theory]
    [InlineData(ClusterLevel.First, "9b8244b4075168dafb2fa95e987495be")]
    [InlineData(ClusterLevel.KeysInMemory, "483ad1465903c83f26cc16feb53f0a6a")]
    [InlineData(ClusterLevel.AllVersions - 1, "483ad1465903c83f26cc16feb53f0a6a")]
    [InlineData(ClusterLevel.Newest, "a974eae4a18aa355892cde6bde3e6194")]
    public async Task The_state_digest_of_a_fixed_log_matches_the_known_value_for_each_cluster_level(int level, string digest)
    {
        using var world = new StoreWorld(level: level);
        await world.SaveAndApply(LogOf(level));
        Assert.Equal(digest, world.Digests[^1].Digest.Sum.ToString("x32", null));
    }

    /// <summary>Other releases have stored them.</summary>
    [Fact]
    public void The_hash_format_of_rows_that_the_state_digest_does_not_cover_never_changes() => Assert.Equal(
        ["be5e8d0d39872f57528487299c977594", "6c7f709188f3e0e00e6436ced62a8c46"],
        from hash in (UInt128[])[RowHash.OfNode("restreplicas", [1, 2], [3], 4, [5], 6), RowHash.OfKeys(7, 8, 9, [10, 11])]
        select hash.ToString("x32", null));

    /// <summary>Documents that come, change and go; keys that come, expire and are used again.</summary>
    private static Entry[] LogOf(int level)
    {
        var batch = new Command(Key("k3"), [new Change.Put("others", "a", null, "4"u8.ToArray()), new Change.Delete("things", "c", null)]);
        return
        [
            Noop(1, 1),
            CommandEntry(1, 2, Put("a", "1"), 2),
            CommandEntry(1, 3, Put("b", "2", key: Key("k1")), 3, level),
            CommandEntry(1, 4, Put("a", "3"), 4),
            CommandEntry(1, 5, Put("c", "", key: Key("k2")), 5, level),
            CommandEntry(1, 6, Delete("b"), 6),
            CommandEntry(1, 7, Delete("zz"), 7),
            CommandEntry(1, 8, batch, 8, level),
            CommandEntry(1, 9, Put("d", key: Key("k2")), _day + 100, level),
            CommandEntry(1, 10, Put("b", "5", key: Key("k1", fingerprint: 3)), _day + 100, level),
            CommandEntry(1, 11, Put("b", "6"), _day + 100),
        ];
    }
}
