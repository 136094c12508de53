using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Recipes;

[Collection(KeyedNodeClients.Name)]
[Tier(Tier.Full)]
public sealed class InvoicerTests(KeyedNode node) : IDisposable
{
    private readonly ReplicaStore _store = node.CreateStore();
    private int _sales;

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task The_Invoicer_example_in_the_docs_is_identical_to_the_tested_source_code()
    {
        var folder = Path.Combine(Programs.Repository, "tests", "RestReplicas.Clients.Tests", "DotNet", "Recipes");
        var source = await File.ReadAllTextAsync(Path.Combine(folder, "Invoicer.cs"), Cancelled);
        var page = await File.ReadAllTextAsync(Path.Combine(Programs.Repository, "docs/build/recipes.md"), Cancelled);

        var types = source[source.IndexOf("internal static class", StringComparison.Ordinal)..];
        Assert.Contains($"{types}```", page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_invoicer_example_creates_one_invoice_per_sale_although_instances_stop_and_the_position_is_lost()
    {
        var sales = _store.Collection<Sale>("sales");
        await Sell();
        await using var first = sales.Subscribe("invoices", Invoicer.Handle);
        await AllAreInvoiced();
        await using var second = sales.Subscribe("invoices", Invoicer.Handle);
        await Sell();
        await first.DisposeAsync();
        await AllAreInvoiced();
        await second.DisposeAsync();

        var lost = JsonElement.Parse("""{"position":"999.1"}""");
        await _store.Collection<JsonElement>("subscription-state").PutAsync("sales.invoices.position", lost, cancellationToken: Cancelled);
        await Sell();
        await using var third = sales.Subscribe("invoices", Invoicer.Handle, new() { AllowReplay = true });
        await AllAreInvoiced();
        await sales.PutAsync("1", new(999), cancellationToken: Cancelled);
        await Sell();
        await AllAreInvoiced();

        var invoices = await _store.Collection<Invoice>("invoices").ListAsync(cancellationToken: Cancelled).ToListAsync(Cancelled);
        Assert.Equal(Enumerable.Range(1, _sales), invoices.Select(invoice => invoice.Value.Number).Order());
        Assert.All(invoices, invoice => Assert.Equal(invoice.Id, $"{invoice.Value.Price}"));
    }

    /// <summary>Stores three sales in one batch. The price of each is its id.</summary>
    private Task<string> Sell()
    {
        var batch = _store.CreateBatch();
        for (var i = 0; i < 3; i++)
        {
            _sales++;
            batch.Add(_store.Collection<Sale>("sales"), $"{_sales}", new(_sales));
        }

        return batch.ExecuteAsync(cancellationToken: Cancelled);
    }

    private Task AllAreInvoiced() => Eventually.Holds(
        async () => await _store.Collection<Invoice>("invoices").ListAsync(cancellationToken: Cancelled).CountAsync(Cancelled) == _sales);
}
