using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Subscriptions;

/// <summary>Subscriptions on a node that really trims its log.</summary>
public sealed class TrimmedLogTests(TrimmedLogTests.Node node)
    : SubscriptionTest(new(new ReplicaStoreOptions { Nodes = $"{node.Urls[0]}", Timeout = Eventually.Limit })),
    IClassFixture<TrimmedLogTests.Node>
{
    [Fact, Tier(Tier.Extended)]
    public async Task A_running_subscription_keeps_its_position_in_the_log_and_a_stopped_one_replays_all_documents()
    {
        await Put(1, "a");
        var first = Subscribe();
        await AssertJournal("Created a 1");
        await FillLogUntilGone(await StoredPosition());
        var end = Client.Subscriptions.Progress.IndexOf(await Store.GetPositionAsync(Cancelled));
        await Eventually.Holds(async () => Client.Subscriptions.Progress.IndexOf(await StoredPosition()) >= end - 10);
        await first.DisposeAsync();

        var second = Subscribe();
        await Put(1, "b");
        await AssertJournal("Created a 1", "Created b 1");
        await second.DisposeAsync();
        await Put(2, "a");
        await FillLogUntilGone(await StoredPosition());

        Subscribe(options: Replaying);
        await AssertJournal("Created a 1", "Created b 1", "Replayed a 2", "Replayed b 1");
    }

    private async Task<string> StoredPosition() => (await ReadProgress()).Value.GetProperty("position").GetString()!;

    private Task FillLogUntilGone(string position) => Eventually.Holds(async () =>
    {
        var filler = new JsonObject { ["text"] = new string('a', 20_000) };
        await Store.Collection<JsonObject>("filler").PutAsync("a", filler, cancellationToken: Cancelled);
        var error = await Record.ExceptionAsync(() => Store.GetChanges("filler", position, TimeSpan.Zero, Cancelled));
        return error is ReplicaStoreException { StatusCode: HttpStatusCode.Gone };
    });

    public sealed class Node() : ServedCluster(
        new() { Replicas = 1, RedisServers = 0, Settings = { ["Storage__LogWindowBytes"] = "1048576" } });
}
