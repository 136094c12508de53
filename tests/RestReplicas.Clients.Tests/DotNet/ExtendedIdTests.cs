using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet;

[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class ExtendedIdTests(ServedCluster served)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task Each_call_keeps_an_id_and_follows_a_redirect_for_it()
    {
        var (leader, follower) = await served.Roles();
        using var plain = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false });
        using var store = new ReplicaStore(new ReplicaStoreOptions { Nodes = follower.Url, Timeout = Patience });
        var counters = store.Collection<Counter>("extended-ids");
        var ids = GeneratedIds.Create(5);
        var since = await store.GetPositionAsync(Cancelled);
        foreach (var id in ids)
        {
            var path = $"/v1/extended-ids/{Uri.EscapeDataString(id)}";
            var redirect = await plain.Put(follower.Url + path, "{}");
            Assert.Equal(leader.Url + path, redirect.Response.Headers.Location!.AbsoluteUri);
            await counters.AddAsync(id, new Counter(id, 1), cancellationToken: Cancelled);
            await counters.UpdateAsync(id, counter => counter with { Count = 2 }, Cancelled);
            await counters.ModifyAsync(id, update => update.Increment(counter => counter.Count, 1), cancellationToken: Cancelled);
            Assert.Equal(new Counter(id, 3), (await counters.VersionsAsync(id, Cancelled).FirstAsync(Cancelled)).Value);
        }

        Assert.Equal(ids, (await counters.GetManyAsync(ids, cancellationToken: Cancelled)).Select(document => document.Id));
        Assert.True(await counters.DeleteAsync("+49", cancellationToken: Cancelled));
        var ofId = await counters.ChangesByIdAsync("+49", since, Cancelled).Take(4).ToListAsync(Cancelled);
        Assert.Equal([ChangeKind.Created, ChangeKind.Replaced, ChangeKind.Replaced, ChangeKind.Deleted], ofId.Select(each => each.Kind));
        Assert.Equal("auth0|123", (await counters.ChangesByPrefixAsync("auth0|", since, Cancelled).FirstAsync(Cancelled)).Id);
    }
}
