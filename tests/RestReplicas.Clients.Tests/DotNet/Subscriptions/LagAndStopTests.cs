using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Subscriptions;

/// <summary>How a program waits for a subscription, and stops it.</summary>
[Collection(KeyedNodeClients.Name)]
public sealed class LagAndStopTests(KeyedNode node) : SubscriptionTest(node.CreateStore())
{
    private static readonly SubscriptionOptions Patient = new() { LeaseLifetime = Options.LeaseLifetime, StopTimeout = Eventually.Limit };

    private readonly TaskCompletionSource _entered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _mayReturn = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact]
    public async Task An_instance_that_does_not_lead_knows_the_lag_and_waits_for_a_position_of_any_collection()
    {
        Subscribe(HoldB);
        await ReadProgress();
        using var other = node.CreateStore();
        await using var standby = Subscribe(through: other);
        var handled = await Put(1, "z");
        await Put(1, "a", "b", "c");
        var elsewhere = await Store.CreateBatch().Put(Store.Collection<Item>("elsewhere"), "a", new(1)).ExecuteAsync(null, Cancelled);
        await _entered.Task.WaitAsync(Eventually.Limit, Cancelled);

        await standby.WaitForAsync(handled, Eventually.Limit, Cancelled);
        var late = await Assert.ThrowsAsync<ReplicaStoreException>(
            () => standby.WaitForAsync(elsewhere, TimeSpan.FromMilliseconds(200), Cancelled));
        var lag = await standby.GetLagAsync(Cancelled);
        _mayReturn.SetResult();
        await standby.WaitForAsync(elsewhere, Eventually.Limit, Cancelled);

        Assert.Equal(["Created z 1", "Created a 1", "Created b 1", "Created c 1"], await ReadJournal());
        Assert.Contains($"has not reached {elsewhere} in time", late.Message, StringComparison.Ordinal);
        Assert.Equal((2, true, false), (lag.Changes, lag.Age > TimeSpan.Zero, standby.IsLeading));
        Assert.Equal(new(0, TimeSpan.Zero, IsListing: false), await standby.GetLagAsync(Cancelled));
    }

    [Fact]
    public async Task A_stop_commits_the_running_handler_and_begins_no_other_change()
    {
        await Put(1, "a", "b", "c");
        var subscription = Subscribe(HoldB, options: Patient);
        await _entered.Task.WaitAsync(Eventually.Limit, Cancelled);

        var stopped = subscription.DisposeAsync();
        _mayReturn.SetResult();
        await stopped;

        Assert.Equal(["Created a 1", "Created b 1"], await ReadJournal());
        Assert.True(await subscription.GetLagAsync(Cancelled) is { IsListing: true, IsCaughtUp: false });
    }

    [Fact]
    public async Task A_handler_can_dispose_its_own_subscription()
    {
        await Put(1, "a", "b");

        Subscribe(async (_, _) => await Items.GetSubscription("journal").DisposeAsync(), options: Patient);

        await Eventually.Holds(() => Store.Subscriptions.IsEmpty);
        Assert.Equal(["Created a 1"], await ReadJournal());
        Assert.Throws<InvalidOperationException>(() => Items.GetSubscription("journal"));
    }

    private async Task HoldB(Change<Item> change, SubscriptionContext context)
    {
        if (change.Id == "b")
        {
            _entered.TrySetResult();
            await _mayReturn.Task.WaitAsync(context.CancellationToken);
        }
    }
}
