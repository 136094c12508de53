using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>What users of other libraries write by habit runs in the cluster.</summary>
public sealed class HabitTests(KeyedNode node) : MeasuredQueryTest(node), IClassFixture<KeyedNode>
{
    private static readonly DateTimeOffset Start = new(2025, 12, 31, 23, 0, 0, TimeSpan.FromHours(-5));

    [Fact]
    public async Task A_condition_in_a_call_transfers_only_its_result()
    {
        var all = (await FillBooks()).Query();
        Assert.Equal(3, await all.CountAsync(d => d.Value.Pages > 96, Cancelled));
        Responses.Clear();

        Assert.Equal(3, await all.LongCountAsync(d => d.Value.Pages > 96, Cancelled));
        Assert.True(await all.AnyAsync(d => d.Value.Pages == 99, Cancelled));
        Assert.False(await all.AllAsync(d => d.Value.Pages < 99, Cancelled));
        Assert.Equal("00098", (await all.FirstAsync(d => d.Value.Pages > 97, Cancelled)).Id);
        Assert.Equal(7, (await all.SingleAsync(d => d.Id == "00007", Cancelled)).Value.Pages);
        Assert.Null(await all.FirstOrDefaultAsync(d => d.Value.Pages > 99, Cancelled));
        Assert.Null(await all.SingleOrDefaultAsync(d => d.Id == "00007" && d.Value.Pages == 8, Cancelled));

        AssertTransferred(requests: 7, maxBytes: 6000);
    }

    [Fact]
    public async Task A_condition_that_the_cluster_cannot_evaluate_names_the_way_to_download()
    {
        var all = (await FillBooks()).Query();

        var error = Assert.Throws<NotSupportedException>(() => { _ = all.CountAsync(d => d.Value.Pages % 2 == 0, Cancelled).AsTask(); });

        Assert.Contains("AsAsyncEnumerable()", error.Message, StringComparison.Ordinal);
        Assert.Equal(50, await all.AsAsyncEnumerable().CountAsync(d => d.Value.Pages % 2 == 0, Cancelled));
    }

    [Fact]
    public async Task A_selector_of_stored_properties_transfers_only_their_fields()
    {
        var all = (await FillBooks()).Query();

        var objects = await all.Select(d => new { d.Id, d.Value.Pages }).ToListAsync(Cancelled);
        var tuples = await all.Select(d => (d.Id, d.Value.Pages)).ToListAsync(Cancelled);

        Assert.Equal(Enumerable.Range(0, 100).Select(number => ($"{number:D5}", number)), tuples);
        Assert.Equal(tuples, objects.Select(each => (each.Id, each.Pages)));
        Assert.InRange(Responses.Sum(response => response.Bytes), 1, 30_000);
    }

    [Fact]
    public async Task Any_other_selector_gets_whole_documents()
    {
        var first = (await FillBooks()).Query().Take(1);

        Assert.Equal(1000, await first.Select(d => d.Value.Length).SingleAsync(Cancelled));
        Assert.Equal(1000, await first.Select(d => LengthOf(d.Value)).SingleAsync(Cancelled));
        Assert.Equal(1000, (await first.Select(d => d.Value).SingleAsync(Cancelled)).Text.Length);

        static int LengthOf(Book book) => book.Text.Length;
    }

    [Fact]
    public async Task A_selector_gets_the_value_that_an_initializer_takes_from_another_field()
    {
        await Put("a", """{"name":"Ann","nick":null}""");
        var people = Collection<Person>().Query();

        Assert.Equal("Ann", await people.Select(d => d.Value.Nick).SingleAsync(Cancelled));
        Assert.Equal("dear", await people.Select(d => d.Value.Title).SingleAsync(Cancelled));
    }

    [Fact]
    public async Task An_id_is_a_string_that_is_never_null()
    {
        var all = (await FillBooks()).Query();

        Assert.Equal(100, await all.CountAsync(d => d.Id != null && !string.IsNullOrEmpty(d.Id), Cancelled));
        Assert.Equal(0, await all.CountAsync(d => d.Id == null, Cancelled));
        Assert.Equal(10, await all.CountAsync(d => string.CompareOrdinal(d.Id, "00010") < 0, Cancelled));
    }

    [Fact]
    public async Task A_month_is_that_of_the_written_time()
    {
        var all = (await FillBooks()).Query();

        Assert.Equal(28, await all.CountAsync(d => d.Value.At.Year == 2026 && d.Value.At.Month == 2, Cancelled));
        Assert.Equal(1, await all.CountAsync(d => d.Value.At.Month == 12, Cancelled));
        Assert.Equal(10, await all.CountAsync(d => d.Value.At.Month > 3, Cancelled));
    }

    [Fact]
    public void A_string_is_no_query_without_a_cast()
    {
        Assert.DoesNotContain(typeof(ListQuery).GetMethods(), method => method.Name == "op_Implicit");
    }

    private Task<ReplicaCollection<Book>> FillBooks() => Fill(100, number => new Book(number, new('x', 1000), Start.AddDays(number)));

    private sealed record Person(string Name, string? Nick)
    {
        public string? Nick { get; init; } = Nick ?? Name;

        public string? Title { get; init; } = Name == "Ann" ? "dear" : null;
    }

    private sealed record Book(int Pages, string Text, DateTimeOffset At)
    {
        public int Length => Text.Length;
    }
}
