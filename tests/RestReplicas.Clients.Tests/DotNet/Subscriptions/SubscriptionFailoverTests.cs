using RestReplicas.Client;
using static RestReplicas.Clients.Tests.DotNet.SharedLeaseTests;

namespace RestReplicas.Clients.Tests.DotNet.Subscriptions;

/// <summary>Two processes share a subscription. Each is frozen and killed in turn, and the cluster's leader too.</summary>
public sealed class SubscriptionFailoverTests : ClusterTest
{
    [Theory, Tier(Tier.Extended)]
    [InlineData("C#", "C#")]
    [InlineData("JavaScript", "JavaScript")]
    [InlineData("C#", "JavaScript")]
    public async Task Each_order_gets_one_invoice_in_order_although_instances_and_leaders_fail(string first, string second)
    {
        var cluster = await StartCluster(new() { HasDefaultTimeouts = true });
        var nodes = string.Join(',', cluster.Nodes.Select(node => node.Url));
        using var store = new ReplicaStore(new ReplicaStoreOptions { Nodes = nodes, Timeout = Eventually.Limit });
        var orders = new List<string>();
        await Order(store, orders, count: 300); // the first faults come during the listing
        using var closing = new CancellationTokenSource();
        var ordering = KeepOrdering(store, orders, closing.Token);
        var one = Start(first);
        await Eventually.Holds(() => LastNumber(one) > 0, () => string.Join('\n', one.Output));
        var other = Start(second);

        foreach (var fault in (Func<TestCluster, Task>[])[_ => Task.CompletedTask, KillLeader, FreezeLeader])
        {
            await FreezeUntilReplaced(one, other, () => fault(cluster));
            await FreezeUntilReplaced(other, one, () => fault(cluster));
        }

        await KillLeader(cluster);
        await FreezeLeader(cluster);
        await one.Kill();
        await TakesOver(other, from: one);
        var restarted = Start(first);
        await other.Kill();
        await TakesOver(restarted, from: other);
        await closing.CancelAsync();
        await ordering;

        var invoices = await ReadInvoicesThrough(store, orders[^1]);
        Assert.Equal(orders, invoices.Select(invoice => invoice.Order));
        Assert.Equal(new HashSet<string> { first, second }, invoices.Select(invoice => invoice.Language).ToHashSet());
        TestContext.Current.TestOutputHelper?.WriteLine($"{orders.Count} orders have one invoice each.");

        ChildProcess Start(string language) =>
            Own(language == "C#" ? Invoicing.Start(nodes) : JavaScript.StartOnNodeHttp("subscribing.mjs", "invoice", nodes));
    }

    /// <summary>Stores orders in one batch. Their ids ascend, so the listing and the feed have the same order.</summary>
    private static Task<string> Order(ReplicaStore store, List<string> orders, int count)
    {
        var batch = store.CreateBatch();
        for (var i = 0; i < count; i++)
        {
            orders.Add($"o{orders.Count:D6}");
            batch.Add(store.Collection<JsonObject>("orders"), orders[^1], []);
        }

        return batch.ExecuteAsync(cancellationToken: Cancelled);
    }

    private static async Task KeepOrdering(ReplicaStore store, List<string> orders, CancellationToken closing)
    {
        while (!closing.IsCancellationRequested)
        {
            await Order(store, orders, count: 7);
            await Task.Delay(500, Cancelled);
        }
    }

    private static async Task<List<Invoicing.Invoice>> ReadInvoicesThrough(ReplicaStore store, string lastOrder)
    {
        var invoices = store.Collection<Invoicing.Invoice>("invoices");
        await Eventually.Holds(async () => await invoices.Where(invoice => invoice.Order == lastOrder).CountAsync(Cancelled) > 0);
        return await invoices.ListAsync(cancellationToken: Cancelled).Select(invoice => invoice.Value).ToListAsync(Cancelled);
    }

    private static async Task FreezeUntilReplaced(ChildProcess frozen, ChildProcess other, Func<Task> meanwhile)
    {
        frozen.Freeze();
        await meanwhile();
        await TakesOver(other, from: frozen);
        frozen.Thaw();
    }

    /// <summary>Waits until an instance has committed a batch after the last one of the other.</summary>
    private static Task TakesOver(ChildProcess next, ChildProcess from) => Eventually.Holds(
        () => LastNumber(next) > LastNumber(from) + 2,
        () => $"the next instance handles orders. It printed:\n{string.Join('\n', next.Output.TakeLast(20))}");

    private static int LastNumber(ChildProcess instance)
    {
        var line = instance.Output.LastOrDefault(line => line.StartsWith("handles ", StringComparison.Ordinal));
        return line is null ? 0 : int.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture);
    }
}
