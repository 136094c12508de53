using RestReplicas.Client;
using RestReplicas.Clients.Tests.DotNet.Queries;

namespace RestReplicas.Clients.Tests.DotNet.Updates;

/// <summary>An aggregate with private state, and the calls that a shop needs.</summary>
[Collection(OutsideClients.Name)]
public sealed class ShopTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    internal enum Status
    {
        Open,
        Paid,
    }

    [Fact]
    public async Task An_aggregate_goes_unchanged_through_get_put_update_batch_and_totals()
    {
        var orders = Store.Collection<Order>(Name);
        await orders.PutAsync("0", new Order("ann").Pay(new Line("tea", 2), new Line("jam", 3)), cancellationToken: Cancelled);
        var stored = await Stored();

        var read = (await orders.GetAsync("0", cancellationToken: Cancelled))!;
        await orders.PutAsync("0", read.Value, ifVersion: read.Version, cancellationToken: Cancelled);
        read = await orders.UpdateAsync("0", order => order, Cancelled);
        await Store.CreateBatch().Put(orders, "0", read.Value, read.Version).ExecuteAsync(cancellationToken: Cancelled);

        Assert.Equal(stored, await Stored());
        Assert.Equal(5, await orders.Where(o => o.Status == Status.Paid).SumAsync(o => o.Units, Cancelled));
        Assert.Equal([new("ann", 5)], await orders.Query().GroupBy(o => o.Buyer).TopAsync(3, o => o.Units, Cancelled));
        Assert.Contains("'units' download all matches", Assert.Single(Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_computed_value_that_differs_or_has_become_empty_is_written_anew()
    {
        var orders = await Given<Order>("""{"buyer":"ann","lines":[],"units":5,"format":1}""");

        await orders.UpdateAsync("0", order => order, Cancelled);

        Assert.Equal(["""{"buyer":"ann","status":0,"lines":[],"units":0,"format":1}"""], await Stored());
    }

    [Fact]
    public async Task Only_matching_elements_change_and_one_in_an_earlier_form_is_refused()
    {
        var orders = await Given<Order>("""{"lines":[{"sku":"tea","count":2},{"sku":"jam"}]}""");

        Assert.Equal([new Line("tea", 5), new Line("jam")], (await Add("tea")).Value.Lines);
        Assert.Equal(6, (await Add("none")).Value.Units);
        Assert.Equal("patch-conflict", await ProblemOf(Add("jam")));

        Task<Document<Order>> Add(string sku) => orders.ModifyAsync(
            "0",
            u => u.ModifyElements(o => o.Lines, l => l.Sku == "pie", line => line.Set(l => l.Count, 0))
                .ModifyElements(o => o.Lines, l => l.Sku == sku && l.Count < 9, line => line.Increment(l => l.Count, 3)),
            cancellationToken: Cancelled);
    }

    [Fact]
    public async Task Lines_are_added_up_by_a_field_of_their_order()
    {
        var orders = await Given<Order>(
            """{"buyer":"ann","lines":[{"count":2},{"count":3}]}""",
            """{"buyer":"ann","lines":[{}]}""",
            """{"buyer":"bob","lines":[{"count":7}]}""",
            """{"buyer":"eve","lines":[]}""");

        var lines = orders.Query().GroupBy(o => o.Buyer).SelectMany(o => o.Lines);

        Assert.Equal([new("ann", 6), new("bob", 7)], await lines.SumAsync(l => l.Count, Cancelled));
        Assert.Equal([new("ann", 3), new("bob", 1)], await lines.CountAsync(Cancelled));
    }

    [Fact]
    public async Task A_condition_in_a_batch_sells_no_more_than_the_stock()
    {
        var products = await Given<Product>("""{"stock":3}""");

        var errors = await Task.WhenAll(Enumerable.Range(0, 8).Select(async _ => await Record.ExceptionAsync(() => Sell(isOpen: true))));

        Assert.Equal(Enumerable.Repeat("precondition-failed", 5), errors.OfType<ReplicaStoreException>().Select(error => error.Problem));
        Assert.Equal("precondition-failed", await ProblemOf(Sell(isOpen: false)));
        Assert.Equal(["""{"stock":0}"""], await Stored());

        Task Sell(bool isOpen) => Store.CreateBatch()
            .ModifyIf(products, "0", p => isOpen && p.Stock >= 1, u => u.Increment(p => p.Stock, -1))
            .ExecuteAsync(cancellationToken: Cancelled);
    }

    [Fact]
    public async Task An_upsert_starts_a_minimum_with_the_given_value()
    {
        var products = Store.Collection<Product>(Name);
        foreach (var (price, lowest) in new[] { (9, 9), (12, 9), (4, 4) })
        {
            var product = await products.ModifyAsync("0", u => u.Min(p => p.Lowest, price), upsert: true, cancellationToken: Cancelled);
            Assert.Equal(lowest, product.Value.Lowest);
        }
    }

    [Fact]
    public async Task A_cutoff_that_is_no_time_and_an_enum_in_another_form_delete_nothing()
    {
        var orders = await Given<Order>("""{"buyer":"ann","status":"Paid","at":"2026-12-01T00:00:00Z"}""");
        var others = orders.Where(o => o.Buyer != "bob");

        Assert.Equal("invalid-request", await ProblemOf(Delete(others.Where($"at[lt]=6/1/2020"))));
        await Assert.ThrowsAsync<NotSupportedException>(() => Delete(orders.Where(o => o.Status != Status.Paid)));

        Assert.Equal(1, await others.Where($"at[lt]=2026-13&buyer[lt]=b").DeleteAsync(cancellationToken: Cancelled));
    }

    [Theory]
    [InlineData("paid[ne]=1")]
    [InlineData("paid[nin]=True")]
    public async Task Another_spelling_of_a_Boolean_deletes_nothing_beside_a_lambda(string exclusion)
    {
        var orders = await Given<Order>("""{"buyer":"ann","paid":true,"count":2}""");
        var others = orders.Where(o => o.Buyer != "bob");

        Assert.Equal("invalid-request", await ProblemOf(others.Where((ListQuery)exclusion).DeleteAsync(cancellationToken: Cancelled)));

        Assert.Equal(1, await others.Where($"count[ne]=1").DeleteAsync(cancellationToken: Cancelled));
    }

    internal sealed record Line(string Sku, int Count = 1);

    internal sealed record Product(int Stock, int Lowest);

    internal sealed class Order(string buyer)
    {
        private readonly List<Line> _lines = [];

        public string Buyer { get; } = buyer;

        public Status Status { get; private set; }

        [JsonInclude]
        public IReadOnlyList<Line> Lines => _lines.AsReadOnly();

        public int Units => _lines.Sum(line => line.Count);

        public int Format { get; } = 2;

        public Order Pay(params Line[] lines)
        {
            _lines.AddRange(lines);
            Status = Status.Paid;
            return this;
        }
    }
}
