using RestReplicas.Storage;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.State;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Reader;

public sealed class CachingTests
{
    private const int Readings = 3;

    private readonly DocumentCache _cache = new(100_000);

    public CachingTests() => _cache.Publish(StateAt(1));

    /// <summary>The test changes the file directly, so a read that returns the old content must come from the cache.</summary>
    [Fact]
    public async Task A_frequently_read_document_is_served_from_the_cache_until_it_changes()
    {
        using var world = new StoreWorld(isChecked: false);
        await world.RunAll(Put("a", "1"), Put("b", "1"));
        ReadOften(world, "a");
        world.Tamper("UPDATE documents SET body = x'32'");
        Assert.Equal("1", world.Body("a"));
        Assert.Throws<DamagedStateException>(() => world.Body("b"));

        await world.RunAll(Put("c", "3"));
        Assert.Equal((3L, "1"), (world.Reader.Get("things", "a").Applied.Index, world.Body("a")));
        await world.RunAll(Put("a", "4"));
        Assert.Equal((4L, "4"), (world.Reader.Get("things", "a").Applied.Index, world.Body("a")));
        ReadOften(world, "a");
        await world.RunAll(Delete("a"));
        Assert.Equal((5L, null), (world.Reader.Get("things", "a").Applied.Index, world.Body("a")));
    }

    [Fact]
    public async Task Installing_a_snapshot_clears_the_document_cache_and_caching_resumes()
    {
        using var source = new StoreWorld();
        await source.RunAll(Put("a", "new"), Put("b", "new"));
        using var world = new StoreWorld();
        await world.RunAll(Put("a", "old"), Put("b", "old")); // of the same positions, as no two nodes' are
        ReadOften(world, "a");
        world.Install(await source.SendSnapshot(world), new(new(1), null));
        Assert.Equal("new", world.Body("a"));
        ReadOften(world, "a");
        world.Tamper("UPDATE documents SET body = x'32'");
        Assert.Equal("new", world.Body("a"));
    }

    /// <summary>Entry n sets document n modulo 8 to n: so each document's value follows from the position.</summary>
    [Fact, Tier(Tier.Full)]
    public async Task Reads_concurrent_with_writes_return_exactly_the_state_at_their_reported_position()
    {
        using var world = new StoreWorld(new() { PooledReaders = 2 });
        const int entries = 4000;
        const int documents = 8;
        for (var i = 1; i <= entries; i++)
        {
            world.Enqueue(null, null, CommandEntry(1, i, Put($"d{i % documents}", $"{i}")));
            world.Storage.Apply(i);
        }

        await Task.WhenAll(Enumerable.Range(0, 3).Select(reader => RunOnOwnThread(() =>
        {
            var (random, seen) = (new Random(reader), 0L);
            while (seen < entries)
            {
                Assert.Null(world.Failure);
                var k = random.Next(documents);
                var (applied, document) = world.Reader.Get("things", $"d{k}");
                Assert.Equal(Last(k, applied), document is null ? 0 : long.Parse(document.Body));
                var (listed, items, _) = world.List("things", null, documents);
                Assert.All(items, item => Assert.Equal(Last(item.Id[1] - '0', listed), long.Parse(item.Body)));
                Assert.True(seen <= applied.Index && applied.Index <= listed.Index, "a state goes back");
                seen = listed.Index;
            }
        })));

        static long Last(int document, Position applied) => Math.Max(0, applied.Index - ((applied.Index - document + documents) % documents));
    }

    [Fact]
    public void A_document_is_cached_only_on_its_second_read()
    {
        Add("a", 1);
        Assert.Null(Find("a"));
        Add("a", 1);
        Assert.NotNull(Find("a"));
    }

    /// <summary>A document is read from the database before or during a change, and reaches the cache after the change.</summary>
    [Fact]
    public void A_document_is_not_cached_if_it_changed_while_or_after_it_was_read()
    {
        var before = _cache.Current;
        _cache.Change([("things", "a")]);
        var amidst = _cache.Current;
        Add("a", 1, before);
        Add("a", 1, before);
        Add("a", 2, amidst);
        _cache.Publish(StateAt(2));
        Add("a", 1, before);
        Add("a", 2, before);
        Add("a", 2, amidst);
        Add("a", 1);
        Assert.Null(Find("a"));
        Add("a", 2);
        Assert.NotNull(Find("a"));
    }

    [Fact]
    public void The_cache_misses_for_a_reader_whose_view_of_the_database_is_outdated()
    {
        var before = _cache.Current;
        _cache.Change([]);
        Assert.Null(_cache.Current);
        _cache.Publish(StateAt(1));
        Keep("a", 1);
        Assert.NotNull(Find("a"));
        Assert.Null(_cache.Find(before, "things", "a"));
    }

    [Fact]
    public void A_write_evicts_only_the_changed_documents_from_the_cache_and_Clear_evicts_all()
    {
        Keep("a", 1);
        Keep("b", 1);
        _cache.Change([("things", "a"), ("others", "b"), ("things", "none")]);
        _cache.Publish(StateAt(2));
        Assert.Null(Find("a"));
        Assert.NotNull(Find("b"));
        _cache.Clear();
        _cache.Publish(StateAt(2));
        Assert.Null(Find("b"));
    }

    /// <summary>Reads twenty times the cache's capacity. The cache stays within its limit, and has the last document read.</summary>
    [Fact]
    public void The_cache_stays_within_its_size_limit_by_clearing_itself_when_full()
    {
        const int length = 724; // with what is around it, 1,000
        for (var i = 0; i < 2000; i++)
        {
            Keep($"{i:D4}", 1, length);
            Assert.NotNull(Find($"{i:D4}"));
            if (i % 99 == 0)
            {
                Assert.Equal((i % 100) + 1, Enumerable.Range(0, i + 1).Count(n => Find($"{n:D4}") is not null));
            }
        }

        _cache.Change([("things", "1950")]);
        _cache.Publish(StateAt(1));
        Keep("2000", 1, length);
        Assert.NotNull(Find("1951")); // there was room
    }

    [Fact]
    public void A_document_larger_than_a_sixteenth_of_the_cache_is_not_cached()
    {
        Keep("small", 1, length: 5_972);
        Keep("large", 1, length: 5_973);
        Assert.NotNull(Find("small"));
        Assert.Null(Find("large"));
    }

    [Fact]
    public void A_cache_of_size_zero_stores_nothing()
    {
        var none = new DocumentCache(0);
        none.Publish(StateAt(1));
        for (var i = 0; i < Readings; i++)
        {
            none.Add(none.Current, At(1), "things", Document("a", 1));
        }

        Assert.Null(none.Find(none.Current, "things", "a"));
    }

    private static void ReadOften(StoreWorld world, string id)
    {
        for (var i = 0; i < Readings; i++)
        {
            Assert.NotNull(world.Body(id));
        }
    }

    private static Position At(long index) => new(new(1), index);

    private static StoredDocument Document(string id, int length) => new(id, At(1), 0, new byte[length]);

    private static CommittedState StateAt(long index) => CommittedState.Empty with { Position = At(index) };

    private StoredDocument? Find(string id) => _cache.Find(_cache.Current, "things", id);

    /// <summary>The cache keeps what is read twice.</summary>
    private void Keep(string id, long index, int length = 1)
    {
        Add(id, index, length);
        Add(id, index, length);
    }

    private void Add(string id, long index, int length = 1) => _cache.Add(_cache.Current, At(index), "things", Document(id, length));

    private void Add(string id, long index, CommittedState? state) => _cache.Add(state, At(index), "things", Document(id, 1));
}
