using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Subscriptions;

/// <summary>Which changes the handler gets. <c>javascript/cluster/subscriptions.test.mjs</c> has the same cases.</summary>
[Collection(KeyedNodeClients.Name)]
public sealed class DeliveryTests(KeyedNode node) : SubscriptionTest(node.CreateStore())
{
    [Fact]
    public async Task A_new_subscription_gets_all_documents_and_then_each_change_in_order()
    {
        await Put(1, "b", "a");
        await Put(2, "b");
        Subscribe();
        await AssertJournal("Created a 1", "Created b 2");

        await Put(3, "c", "a");
        await Items.DeleteAsync("b", cancellationToken: Cancelled);

        await AssertJournal("Created a 1", "Created b 2", "Created c 3", "Replaced a 3", "Deleted b");
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_change_whose_handler_returns_because_of_a_stop_is_repeated_by_the_next_instance()
    {
        await Put(1, "a");
        var entered = new TaskCompletionSource();
        await using var first = Items.Subscribe("journal", WaitForStop, new() { StopTimeout = TimeSpan.FromMilliseconds(10) });
        await entered.Task.WaitAsync(Cancelled);

        await first.DisposeAsync();
        await Put(2, "b");
        Subscribe();

        await AssertJournal("Created a 1", "Created b 2");

        async Task WaitForStop(Change<Item> change, SubscriptionContext context)
        {
            entered.TrySetResult();
            await Task.Delay(Timeout.Infinite, context.CancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    [Fact]
    public async Task A_write_to_the_batch_throws_after_the_handler_has_returned()
    {
        ReplicaBatch? kept = null;
        await Put(1, "a");
        Subscribe((_, context) => Task.FromResult(kept = context.Batch));
        await AssertJournal("Created a 1");

        var refusal = Assert.Throws<InvalidOperationException>(() => kept!.Put(Items, "late", new(2)));

        Assert.Contains("has returned", refusal.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<InvalidOperationException>(() => kept!.ExecuteAsync(cancellationToken: Cancelled));
    }

    [Fact, Tier(Tier.Full)]
    public async Task Changes_during_the_listing_are_delivered_once_on_either_side_of_the_current_page()
    {
        var ids = Enumerable.Range(100, 150).Select(number => $"m{number}").ToList();
        await Put(1, ids);
        Subscribe(async (change, _) =>
        {
            if (change is { Id: "m110", Kind: ChangeKind.Created })
            {
                await Put(2, "z", "m249", "m120", "m100", "a");
                await Items.DeleteAsync("m248", cancellationToken: Cancelled);
            }
        });

        await AssertJournal(
        [
            .. ids[..100].Select(id => $"Created {id} 1"),
            "Replaced m120 2", "Replaced m100 2", "Created a 2",
            .. ids[100..148].Select(id => $"Created {id} 1"),
            "Created m249 2", "Created z 2",
        ]);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("c")]
    [InlineData("a")]
    public async Task The_next_instance_continues_within_a_batch_also_if_a_handled_version_was_erased(string? erased)
    {
        var first = Subscribe((change, _) => change.Id == "d" ? throw new FormatException() : Task.CompletedTask);
        await ReadProgress();
        var position = await Put(1, "c", "a", "d", "b");
        await Eventually.Holds(() => first.Error is not null);
        await first.DisposeAsync();
        Assert.Equal($$"""{"position":"{{position}}","lastId":"a"}""", $"{(await ReadProgress()).Value.GetProperty("entry")}");
        string[] deletions = [];
        if (erased is not null)
        {
            await Delete($"/{erased}");
            await Delete($"/{erased}/_versions");
            deletions = [$"Deleted {erased}"];
        }

        Subscribe();

        await AssertJournal(["Created c 1", "Created a 1", "Created d 1", "Created b 1", .. deletions]);
    }

    [Fact]
    public async Task Each_document_of_an_emptied_collection_is_delivered_as_deleted()
    {
        await Put(1, "a", "b");
        Subscribe();
        await AssertJournal("Created a 1", "Created b 1");

        await Delete("?all=true");
        await AssertJournal("Created a 1", "Created b 1", "Deleted a", "Deleted b");
        await Put(2, "a");

        await AssertJournal("Created a 1", "Created b 1", "Deleted a", "Deleted b", "Created a 2");
    }

    [Fact, Tier(Tier.Full)]
    public async Task The_batch_of_an_instance_that_has_lost_the_lease_is_not_applied()
    {
        await Put(1, "a");
        var isHandling = new TaskCompletionSource();
        var mayReturn = new TaskCompletionSource();
        var first = Subscribe(async (_, context) =>
        {
            context.Batch.Put(Items, "late", new(0));
            isHandling.TrySetResult();
            await mayReturn.Task;
        });
        await isHandling.Task.WaitAsync(Eventually.Limit, Cancelled);
        var mayContinue = new TaskCompletionSource();
        var second = Subscribe((_, _) => mayContinue.Task);

        await State.DeleteAsync(ProgressId.Replace(".position", ".holder", StringComparison.Ordinal), cancellationToken: Cancelled);
        await Eventually.Holds(() => second.IsLeading);
        mayReturn.SetResult();
        await Eventually.Holds(() => !first.IsLeading);
        mayContinue.SetResult();

        await AssertJournal("Created a 1");
        Assert.Null(first.Error);
        Assert.Null(await Items.GetAsync("late", cancellationToken: Cancelled));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_batch_that_arrives_after_its_repetition_is_not_applied()
    {
        await Put(1, "a");
        var late = new ConcurrentQueue<Func<Task<HttpResponseMessage>>>();
        using var instance = new InterceptedStore(node, (request, send) =>
        {
            if (!request.Contains("Replaced a 2", StringComparison.Ordinal) || late.Count == 3)
            {
                return send();
            }

            late.Enqueue(send);
            return Task.FromResult(ScriptedNodes.Refusal(HttpStatusCode.InternalServerError, "internal-error", "unknown"));
        });
        await using var subscription = Subscribe(through: instance.Store);
        await AssertJournal("Created a 1");
        await Put(2, "a");
        await AssertJournal("Created a 1", "Replaced a 2");

        using var response = await late.First()();

        Assert.Equal(HttpStatusCode.PreconditionFailed, response.StatusCode);
    }

    [Fact]
    public async Task A_position_that_one_node_refuses_once_is_not_lost()
    {
        await Put(1, "a");
        var refusals = 0;
        using var instance = new InterceptedStore(node, (request, send) =>
            request.Contains("_changes", StringComparison.Ordinal) && Interlocked.Increment(ref refusals) == 1
                ? Task.FromResult(ScriptedNodes.Refusal(HttpStatusCode.Gone, "history-gone"))
                : send());
        await using var subscription = Subscribe(through: instance.Store);
        await Eventually.Holds(() => refusals > 1);

        await Put(1, "b");

        await AssertJournal("Created a 1", "Created b 1");
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_subscription_that_has_lost_its_position_handles_nothing_and_keeps_the_position()
    {
        await Put(1, "a");
        var lost = await State.PutAsync(ProgressId, JsonElement.Parse("""{"position":"999.1"}"""), cancellationToken: Cancelled);
        var subscription = Subscribe();
        await Eventually.Holds(() => subscription.Error is not null);

        Assert.Contains("AllowReplay", subscription.Error!.Message);
        Assert.Equal("history-gone", (await Assert.ThrowsAsync<ReplicaStoreException>(() => subscription.GetLagAsync(Cancelled))).Problem);
        Assert.Empty(await ReadJournal());
        Assert.Equal(lost.Version, (await ReadProgress()).Version);

        var current = JsonElement.Parse($$"""{"position":"{{await Store.GetPositionAsync(Cancelled)}}"}""");
        await State.PutAsync(ProgressId, current, cancellationToken: Cancelled);
        await Put(1, "b");
        await AssertJournal("Created b 1");
    }

    [Fact, Tier(Tier.Full)]
    public async Task With_AllowReplay_a_lost_position_starts_a_marked_replay_that_an_instance_without_the_option_completes()
    {
        await Put(1, "a", "b");
        await State.PutAsync(ProgressId, JsonElement.Parse("""{"position":"999.1"}"""), cancellationToken: Cancelled);
        var first = Subscribe((change, _) => change.Id == "b" ? throw new FormatException() : Task.CompletedTask, options: Replaying);
        await Eventually.Holds(() => first.Error is not null);
        await first.DisposeAsync();
        Assert.Equal("""{"lastId":"a","replay":true}""", $"{(await ReadProgress()).Value.GetProperty("listing")}");

        Subscribe();
        await AssertJournal("Replayed a 1", "Replayed b 1");
        await Put(2, "a");

        await AssertJournal("Replayed a 1", "Replayed b 1", "Replaced a 2");
    }

    [Fact, Tier(Tier.Full)]
    public async Task The_position_of_a_quiet_collection_advances_with_the_log_but_not_because_of_its_own_writes()
    {
        var polls = 0;
        var isLogQuiet = true;
        using var instance = new InterceptedStore(node, async (request, send) =>
        {
            if (!request.Contains("_changes", StringComparison.Ordinal))
            {
                return await send();
            }

            // The log ends with the subscription's own write, or is far ahead.
            await Task.Delay(10, Cancelled);
            Interlocked.Increment(ref polls);
            var next = isLogQuiet ? (await ReadProgress()).Version : await Store.GetPositionAsync(Cancelled);
            return ScriptedNodes.Answer(HttpStatusCode.OK, $$"""{"events":[],"next":"{{next}}"}""");
        });
        await using var subscription = Subscribe(through: instance.Store);
        await Eventually.Holds(() => polls > 3);
        var first = await ReadProgress();
        var pollsBefore = polls;
        await Eventually.Holds(() => polls > pollsBefore + 3);
        Assert.Equal(first.Version, (await ReadProgress()).Version);

        for (var i = 0; i < 12; i++)
        {
            await Store.Collection<Item>("elsewhere").PutAsync("a", new(i), cancellationToken: Cancelled);
        }

        isLogQuiet = false;
        await Eventually.Holds(async () => (await ReadProgress()).Version != first.Version);
    }
}
