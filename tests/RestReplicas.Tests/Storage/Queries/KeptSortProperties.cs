using RestReplicas.Model.Filters;
using RestReplicas.Model.History;
using RestReplicas.Model.Lists;
using RestReplicas.Model.Values;
using RestReplicas.Storage.Queries;

namespace RestReplicas.Tests.Storage.Queries;

/// <summary>A later page has the documents that follow its cursor now, whether or not the node has kept a sort for it.</summary>
public sealed class KeptSortProperties : StoreTest
{
    private const int Documents = 600;

    private readonly Dictionary<string, Thing> _things = [];
    private TimeSpan _time = TimeSpan.MaxValue;

    /// <summary>The seed, the memory for kept sorts, and whether an index has the first path of the sort.</summary>
    public static MatrixTheoryData<int, int, bool> Cases => new([1, 2], [0, 8_000, 1 << 26], [false, true]);

    [Theory, MemberData(nameof(Cases)), Tier(Tier.Full)]
    public async Task Each_page_equals_the_model_while_documents_change(int seed, int memory, bool isIndexed)
    {
        var random = new Random(seed);
        World.Reader.Sorts = new(memory);
        await Load(random, isIndexed);
        var list = new Listing(IsDescending: seed % 2 == 0, Least: 5);

        // Two readers at different places, which sometimes read a page again.
        QueryPosition?[] cursors = [null, null];
        Thing?[] lasts = [null, null];
        for (var step = 0; step < 100; step++)
        {
            var reader = random.Next(2);
            var limit = random.Next(1, 20);
            _time = random.Next(3) > 0 ? TimeSpan.MaxValue : TimeSpan.FromMicroseconds(random.Next(3000)); // small sorts never stop
            var page = Read(list, cursors[reader], limit);

            var expected = list.Of(_things.Values, lasts[reader]).Take(limit + 1).ToList();
            Assert.Equal(expected.Take(limit).Select(thing => thing.Body), page.Items.Select(item => Encoding.UTF8.GetString(item.Body)));
            Assert.True(expected.Count <= limit || page.Next is not null, $"The list ends early at step {step}.");
            if (random.Next(5) > 0)
            {
                cursors[reader] = page.Next;
                lasts[reader] = page.Next is null ? null : _things[page.Next.Id];
            }

            await ChangeSomething(random);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_whole_list_reads_each_document_a_few_times_although_others_write(bool isIndexed)
    {
        var random = new Random(1);
        await Load(random, isIndexed);
        var list = new Listing(IsDescending: false, Least: 0);

        long rows = 0;
        QueryPosition? cursor = null;
        do
        {
            var page = Read(list, cursor, limit: 5);
            rows += page.Cost.Rows;
            cursor = page.Next;
            await World.Run(Put(Thing.Random(random)));
        }
        while (cursor is not null);

        Assert.InRange(rows, Documents, 4 * Documents);
    }

    [Fact]
    public async Task A_list_of_a_restore_point_is_sorted_once_and_ignores_later_changes()
    {
        var random = new Random(1);
        await Load(random, isIndexed: false);
        var list = new Listing(IsDescending: true, Least: 0);
        var expected = list.Of(_things.Values, last: null).Select(thing => thing.Id).ToList();
        await World.Run(Put(Thing.Random(random)), timestamp: 3_600_000);
        var at = PointInTime.Parse($"{World.Reader.Applied}");

        var pages = new List<QueryResult.Page>();
        do
        {
            pages.Add(Read(list, pages.LastOrDefault()?.Next, limit: 20, at));
            await World.Run(Put(Thing.Random(random)), timestamp: 3_600_000);
        }
        while (pages[^1].Next is not null);

        Assert.Equal(expected, pages.SelectMany(page => page.Items).Select(item => item.Id));
        Assert.InRange(pages.Sum(page => page.Cost.Rows), Documents, 4 * Documents);
    }

    [Fact]
    public async Task A_node_sorts_again_if_its_log_lacks_the_changes()
    {
        await Load(new Random(1), isIndexed: false);
        var list = new Listing(IsDescending: false, Least: 0);
        var cursor = Read(list, Read(list, after: null, limit: 5).Next, limit: 5).Next!;
        var last = _things[cursor.Id];

        await World.Run(Put(last with { Id = $"{last.Id}-next" }));
        await World.Trim(World.Reader.Applied.Index);

        Assert.Equal($"{last.Id}-next", Read(list, cursor, limit: 5).Items[0].Id);
    }

    [Fact]
    public async Task A_sort_that_is_short_of_time_keeps_no_more_than_its_page()
    {
        await Load(new Random(1), isIndexed: false);
        var list = new Listing(IsDescending: false, Least: 0);
        _time = TimeSpan.Zero;

        var second = Read(list, Read(list, after: null, limit: 5).Next, limit: 5);

        Assert.InRange(Read(list, second.Next, limit: 5).Cost.Rows, Documents, Documents + 1);
    }

    [Fact]
    public async Task A_later_page_of_long_strings_searches_for_no_ties_if_its_next_document_differs()
    {
        var padding = new string('x', 300);
        var bodies = Enumerable.Range(0, Documents).Select(n => $$"""{"name":"{{n:D4}}{{padding}}"}""");
        await World.RunAll([.. bodies.Select((body, n) => StoreWorld.Put($"t{n}", body))]);
        var order = new QueryOrder([new(FieldPath.Of("name"), Descending: false)]);
        var second = ReadAfter(ReadAfter(after: null, maxRows: null).Next, maxRows: null);

        Assert.Equal(["t4", "t5"], ReadAfter(second.Next, maxRows: 10).Items.Select(item => item.Id));

        QueryResult.Page ReadAfter(QueryPosition? after, long? maxRows)
        {
            var query = new DocumentQuery("things", [], order, after) { Limits = new(Documents: 2, maxRows, Bytes: null) };
            return Assert.IsType<QueryResult.Page>(World.Reader.List(query, "key"u8.ToArray(), Cancelled).Result);
        }
    }

    private QueryResult.Page Read(Listing list, QueryPosition? after, int limit, PointInTime? at = null)
    {
        var filter = UrlFilter.Parse("size[gte]", $"{list.Least}", FilterRules.OfQuery, out _)!;
        var order = new QueryOrder([new(FieldPath.Of("kind"), Descending: false), new(FieldPath.Of("rank"), list.IsDescending)]);
        var limits = new QueryLimits(limit, Rows: null, Bytes: null) { Time = _time };
        var query = new DocumentQuery("things", [filter], order, after) { At = at, Limits = limits };
        return Assert.IsType<QueryResult.Page>(World.Reader.List(query, Encoding.UTF8.GetBytes($"{list}"), Cancelled).Result);
    }

    private async Task Load(Random random, bool isIndexed)
    {
        await World.RunAll(isIndexed ? [new Command(null, [new Change.PutIndex("things", "kind", "kind")])] : []);
        await World.RunAll([.. Enumerable.Range(0, Documents).Select(number => Put(Thing.Random(random) with { Id = $"t{number}" }))]);
        await Eventually.Holds(() => World.Reader.Indexes("things").Indexes.All(index => index.Progress is null));
    }

    private Command Put(Thing thing)
    {
        _things[thing.Id] = thing;
        return StoreWorld.Put(thing.Id, thing.Body);
    }

    private Task ChangeSomething(Random random)
    {
        var other = Thing.Random(random);
        var stored = _things.GetValueOrDefault(other.Id, other);
        return World.RunAll(random.Next(100) switch
        {
            < 20 => [],
            < 35 => [Put(stored with { Size = other.Size })],
            < 50 => [Delete(other.Id)],
            < 55 => [Delete(other.Id), Put(stored)],
            < 60 => [new Command(null, [new Change.Put("others", other.Id, null, Encoding.UTF8.GetBytes(other.Body))])],
            < 99 => [.. Enumerable.Range(0, random.Next(1, 30)).Select(_ => Put(Thing.Random(random)))],
            _ => [Empty()],
        });
    }

    private Command Delete(string id)
    {
        _things.Remove(id);
        return StoreWorld.Delete(id);
    }

    private Command Empty()
    {
        _things.Clear();
        return new(null, [new Change.DeleteAll("things", KeepsIndexes: true)]);
    }

    private sealed record Thing(string Id, int Kind, int Rank, int Size)
    {
        public string Body => $$"""{"name":"{{Id}}","kind":{{Kind}},"rank":{{Rank}},"size":{{Size}}}""";

        public static Thing Random(Random random) =>
            new($"t{random.Next(Documents + 100)}", random.Next(2), random.Next(40), random.Next(20));
    }

    /// <summary>The things of a least size, sorted by kind, and then by rank in either direction.</summary>
    private sealed record Listing(bool IsDescending, int Least) : IComparer<Thing>
    {
        public IEnumerable<Thing> Of(IEnumerable<Thing> things, Thing? last) =>
            things.Where(thing => thing.Size >= Least && (last is null || Compare(thing, last) > 0)).Order(this);

        public int Compare(Thing? x, Thing? y)
        {
            if (x!.Kind != y!.Kind)
            {
                return x.Kind - y.Kind;
            }

            var withinKind = x.Rank != y.Rank ? x.Rank - y.Rank : string.CompareOrdinal(x.Id, y.Id);
            return IsDescending ? -withinKind : withinKind;
        }
    }
}
