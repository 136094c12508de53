using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet;

[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class QueryChangeTests(ServedCluster served)
{
    private static readonly Order Open = new("open", 10);
    private static readonly Order Paid = new("paid & \"done\"", 10);

    [Fact]
    public async Task A_querys_changes_say_whether_they_matched_and_can_have_their_previous_content()
    {
        using var store = Connect();
        var orders = store.Collection<Order>("query-changes");
        var since = await store.GetPositionAsync(Cancelled);
        await Write("query-changes", ("a", Open), ("b", Open));
        await Write("query-changes", ("a", Paid), ("b", null));
        await Write("query-changes", ("a", null), ("c", Paid));

        var paid = orders.Where(order => order.Kind == Paid.Kind && order.Total > 5);
        var changes = await paid.ChangesWithPreviousAsync(since, Cancelled).Take(3).ToListAsync(Cancelled);
        var ofText = await orders.Where($"kind={Paid.Kind}").ChangesAsync(since, Cancelled).FirstAsync(Cancelled);
        var ofAll = await orders.ChangesWithPreviousAsync(since, Cancelled).Take(4).ToListAsync(Cancelled);

        Assert.Equal(["a", "a", "c"], changes.Select(change => change.Id));
        Assert.Equal([Open, Paid, null], changes.Select(change => change.Previous));
        Assert.Equal([Paid, null, Paid], changes.Select(change => change.Value));
        Assert.Equal([new(false, true), new(true, false), new(false, true)], changes.Select(change => change.Matched));
        Assert.DoesNotContain(changes, change => change.IsPreviousUnknown);
        Assert.Equal(("a", new FilterMatch(false, true), null), (ofText.Id, ofText.Matched, ofText.Previous));
        Assert.Equal([null, null, Open, Open], ofAll.Select(change => change.Previous));
        Assert.All(ofAll, change => Assert.Null(change.Matched));
    }

    [Fact]
    public async Task Previous_content_that_the_type_cannot_read_is_unknown()
    {
        using var store = Connect();
        var since = await Write("repaired-changes", ("a", new { total = "many" }));
        await Write("repaired-changes", ("a", Open));

        var change = await store.Collection<Order>("repaired-changes").ChangesWithPreviousAsync(since, Cancelled).FirstAsync(Cancelled);

        Assert.Equal((Open, null, true), (change.Value, change.Previous, change.IsPreviousUnknown));
    }

    [Fact]
    public void A_query_that_the_feed_cannot_follow_is_refused()
    {
        using var store = Connect();
        var orders = store.Collection<Order>("query-changes");
        var many = orders.WhereIdIn(Enumerable.Range(0, 2000).Select(number => $"order-{number}"));

        Assert.Throws<NotSupportedException>(() => orders.OrderBy(order => order.Total).ChangesAsync(cancellationToken: Cancelled));
        Assert.Throws<NotSupportedException>(() => many.ChangesAsync(cancellationToken: Cancelled));
    }

    /// <summary>Writes a batch, whose versions every cluster stores, and returns its position. A null deletes its document.</summary>
    private async Task<string> Write(string collection, params (string Id, object? Document)[] writes)
    {
        var operations = writes.Select(write => write.Document is null
            ? (object)new { op = "delete", collection, id = write.Id }
            : new { op = "put", collection, id = write.Id, document = write.Document });
        using var http = new HttpClient();
        using var body = new StringContent(
            JsonSerializer.Serialize(new { operations }, JsonSerializerOptions.Web), Encoding.UTF8, "application/json");
        using var response = await http.PostAsync(new Uri(served.Urls[0], "/v1/_batch"), body, Cancelled);
        return response.EnsureSuccessStatusCode().Headers.GetValues("Replica-Position").Single();
    }

    private ReplicaStore Connect() =>
        new(new ReplicaStoreOptions { Nodes = string.Join(',', served.Urls), Timeout = TimeSpan.FromMinutes(2) });

    public sealed record Order(string Kind, int Total);
}
