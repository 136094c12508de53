using System.Runtime.CompilerServices;
using RestReplicas.Replication.Lease;
using StackExchange.Redis;
using static RestReplicas.Protocol.LeaseResponse;

namespace RestReplicas.Tests.Replication.Lease;

/// <summary>The contract of the lease (PROTOCOL.md, Two authorities): the same over one real Redis and over three.</summary>
public sealed class LeaseTests
{
    [Theory, InlineData(1), InlineData(3)]
    public async Task A_held_lease_is_not_granted_twice(int servers)
    {
        await using var world = await LeaseWorld.Start(servers);
        var (a, b) = await world.Pair();
        var held = await world.WaitUntilGrantedOnAllServers(await a.Acquire());
        var refused = Assert.IsType<HeldByOther>(await b.Acquire());
        Assert.Equal(held.Token, refused.Token);
        Assert.InRange(refused.Remaining, TimeSpan.FromSeconds(10), world.Options.Ttl);
        Assert.IsType<HeldByOther>(await a.Acquire());
    }

    [Theory, Tier(Tier.Full), InlineData(1), InlineData(3)]
    public async Task At_most_one_of_several_concurrent_contenders_is_granted_the_lease(int servers)
    {
        await using var world = await LeaseWorld.Start(servers);
        var nodes = new[] { await world.Node("a"), await world.Node("b"), await world.Node("c") };
        for (var round = 0; round < 30; round++)
        {
            var answers = await Task.WhenAll(nodes.Select(n => Task.Run(n.Acquire)));
            var granted = answers.OfType<Granted>().ToList();
            Assert.True(granted.Count <= 1);
            Assert.True(servers > 1 || answers.OfType<HeldByOther>().Count() == 2); // of several, each may have some
            await world.DeleteLeaseKey();
        }
    }

    [Theory, Tier(Tier.Full), InlineData(1), InlineData(3)]
    public async Task The_holder_treats_its_lease_as_expired_before_the_key_expires_in_Redis(int servers)
    {
        await using var world = await LeaseWorld.Start(servers);
        var a = await world.Node("a");
        var before = LeaseWorld.Clock();
        var granted = await world.WaitUntilGrantedOnAllServers(await a.Acquire());
        Assert.InRange(granted.ValidUntil, before + (world.Options.Ttl * 0.98), LeaseWorld.Clock() + (world.Options.Ttl * 0.99));

        // It counts from the request: the servers may have renewed it long before their answers arrive.
        await world.OnEach($"PEXPIRE {LeaseWorld.Key} 10000");
        await world.OnEach("CLIENT PAUSE 500 ALL");
        var renewing = a.Renew(granted.Token);
        var asked = LeaseWorld.Clock();
        var renewed = Assert.IsType<Granted>(await renewing);
        Assert.Equal(granted.Token, renewed.Token);
        Assert.InRange(renewed.ValidUntil, granted.ValidUntil, asked + (world.Options.Ttl * 0.99));
        await Eventually.Holds(async () => (await world.OnEach($"PTTL {LeaseWorld.Key}")).All(left => int.Parse(left) > 10_000));
    }

    [Theory, Tier(Tier.Full), InlineData(1), InlineData(3)]
    public async Task An_expired_lease_goes_to_another_node_and_the_former_holder_cannot_renew_it(int servers)
    {
        await using var world = await LeaseWorld.Start(servers);
        var (a, b) = await world.Pair();
        var old = await world.WaitUntilGrantedOnAllServers(await a.Acquire());
        await world.OnEach($"PEXPIRE {LeaseWorld.Key} 1");
        await Eventually.Holds(async () => (await world.Values()).All(v => v == ""));
        var granted = await world.WaitUntilGrantedOnAllServers(await b.Acquire());
        Assert.IsType<Lost>(await a.Renew(old.Token));
        Assert.All(await world.Values(), v => Assert.Equal(granted.Token, v));
    }

    [Theory, Tier(Tier.Full), InlineData(1), InlineData(3)]
    public async Task A_released_lease_is_free_immediately_and_other_nodes_are_notified(int servers)
    {
        await using var world = await LeaseWorld.Start(servers);
        var (a, b) = await world.Pair();
        var granted = await world.WaitUntilGrantedOnAllServers(await a.Acquire());
        await a.Release(granted.Token);
        Assert.IsType<Granted>(await b.Acquire());
        await Eventually.Holds(() => world.NotifiedNodes.Contains("b"));
        Assert.DoesNotContain("a", world.NotifiedNodes);

        await b.DisposeAsync(); // nothing is left of it: no note of who holds the lease, and no connection
        await a.DisposeAsync();
        await Eventually.Holds(
            async () => (await world.OnEach($"GET {LeaseWorld.Key}-holder")).Concat(await world.OnEach("CLIENT LIST TYPE pubsub")).All(left => left == ""),
            limit: world.Options.Ttl / 4);
    }

    [Theory, Tier(Tier.Full), InlineData(1), InlineData(3)]
    public async Task Releasing_with_an_old_token_does_not_remove_the_lease_of_another_node(int servers)
    {
        await using var world = await LeaseWorld.Start(servers);
        var (a, b) = await world.Pair();
        var old = await world.WaitUntilGrantedOnAllServers(await a.Acquire());
        await world.DeleteLeaseKey();
        var held = await world.WaitUntilGrantedOnAllServers(await b.Acquire());
        await a.Release(old.Token);
        Assert.All(await world.Values(), v => Assert.Equal(held.Token, v));
    }

    [Theory, InlineData(1), InlineData(3)]
    public async Task Replacing_a_held_lease_requires_its_current_token(int servers)
    {
        await using var world = await LeaseWorld.Start(servers);
        var (a, b) = await world.Pair();
        var held = await world.WaitUntilGrantedOnAllServers(await a.Replace("nobody/1")); // absent counts as equal
        Assert.IsType<Lost>(await b.Replace("a/somethingelse"));
        Assert.IsType<Granted>(await a.Renew(held.Token));

        var seen = Assert.IsType<HeldByOther>(await b.Acquire());
        var taken = Assert.IsType<Granted>(await b.Replace(seen.Token)); // on a majority: the last server may still have had the old token
        Assert.NotEqual(held.Token, taken.Token);
        Assert.IsType<Lost>(await a.Renew(held.Token));
        await b.Release(held.Token); // not what it holds
        Assert.InRange((await world.Values()).Count(v => v == taken.Token), (servers / 2) + 1, servers);
        await Eventually.Holds(() => world.NotifiedNodes.Contains("a"));
    }

    [Theory, Tier(Tier.Full), InlineData(1), InlineData(3)]
    public async Task A_lease_key_without_a_TTL_can_be_replaced(int servers)
    {
        await using var world = await LeaseWorld.Start(servers);
        await world.OnEach($"SET {LeaseWorld.Key} somebody");
        var a = await world.Node("a");
        var seen = Assert.IsType<HeldByOther>(await a.Acquire());
        Assert.Equal(new HeldByOther("somebody", world.Options.Ttl), seen);
        Assert.IsType<Granted>(await a.Replace(seen.Token));
    }

    /// <summary>The connections live as long as the node, which may contend for the lease again and again.</summary>
    [Fact, Tier(Tier.Full)]
    public async Task Acquiring_and_releasing_the_lease_leaks_no_event_handler_on_the_Redis_connection()
    {
        await using var world = await LeaseWorld.Start(1);
        var a = await world.Node("a");
        await a.Release((await LeaseWorld.Acquire(a)).Token);
        Assert.Null(ListenersOf(ServersOf(a).All[0].Connection!));
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_servers")]
    private static extern ref RedisQuorum ServersOf(RedisLease lease);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "ConfigurationChanged")]
    private static extern ref EventHandler<EndPointEventArgs>? ListenersOf(ConnectionMultiplexer connection);
}
