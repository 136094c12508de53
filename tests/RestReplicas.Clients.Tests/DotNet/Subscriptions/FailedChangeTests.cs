using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Subscriptions;

/// <summary>How a subscription gets past a change that fails, and when it must not.</summary>
[Collection(KeyedNodeClients.Name)]
[Tier(Tier.Full)]
public sealed class FailedChangeTests(KeyedNode node) : SubscriptionTest(node.CreateStore())
{
    private readonly ConcurrentQueue<SubscriptionException> _errors = [];

    [Fact]
    public async Task The_callback_skips_the_patch_of_a_deleted_document_and_counts_the_attempts_of_each_change()
    {
        Subscribe(PatchMissing, options: SkipAt(attempts: 2));
        await ReadProgress();

        await Put(1, "a", "b");
        await Put(2, "a", "c");

        await AssertJournal("Created b 1", "Created c 2");
        Assert.Equal(
            ["""a {"number":1} 1""", """a {"number":1} 2""", """a {"number":2} 1""", """a {"number":2} 2"""],
            _errors.Select(error => $"{error.Id} {error.Change?.Value} {error.Attempts}"));

        Task PatchMissing(Change<Item> change, SubscriptionContext context) =>
            Task.FromResult(change.Id == "a" ? context.Batch.Patch(Items, "deleted", """{"number":0}""") : null);
    }

    [Theory]
    [InlineData(HttpStatusCode.InternalServerError, "unknown")]
    [InlineData(HttpStatusCode.InternalServerError, "none")]
    [InlineData(HttpStatusCode.Forbidden, "none")]
    public async Task A_failure_of_the_cluster_is_neither_counted_nor_skipped(HttpStatusCode status, string outcome)
    {
        await Put(1, "a", "b");
        using var instance = new InterceptedStore(node, (request, send) =>
            request.Contains("Created a 1", StringComparison.Ordinal) && _errors.IsEmpty
                ? Task.FromResult(ScriptedNodes.Refusal(status, "failure", outcome))
                : send());

        await using var subscription = Subscribe(through: instance.Store, options: SkipAt(attempts: 0));

        await AssertJournal("Created a 1", "Created b 1");
        Assert.Equal([("a", 0, false)], _errors.Select(error => (error.Id!, error.Attempts, error.CanSkip)));
    }

    [Fact]
    public async Task A_callback_that_throws_skips_nothing()
    {
        await Put(1, "a", "b");
        var options = new SubscriptionOptions { LeaseLifetime = Options.LeaseLifetime, OnError = SkipAndThrow };

        Subscribe((_, _) => _errors.IsEmpty ? throw new FormatException() : Task.CompletedTask, options: options);

        await AssertJournal("Created a 1", "Created b 1");

        Task SkipAndThrow(SubscriptionException error)
        {
            _errors.Enqueue(error);
            error.Skip();
            throw new IOException();
        }
    }

    [Fact]
    public async Task The_callback_gets_an_unreadable_document_as_JSON()
    {
        await PutUnreadable("a");
        await Put(1, "b");

        Subscribe(options: SkipAt(attempts: 1));

        await AssertJournal("Created b 1");
        Assert.Equal("""{"number":[]}""", $"{Assert.Single(_errors).Change?.Value}");
    }

    [Fact]
    public async Task Unreadable_versions_hold_a_subscription_only_until_their_documents_are_repaired_or_deleted()
    {
        var subscription = Subscribe();
        await ReadProgress();
        await PutUnreadable("a");
        await PutUnreadable("a");
        await PutUnreadable("b");

        await Eventually.Holds(() => subscription.Error is { Id: "a", Attempts: > 1 });
        await Put(2, "a");
        await Eventually.Holds(() => subscription.Error?.Id == "b");
        await Delete("/b");

        await AssertJournal("Created a 2", "Replaced a 2", "Deleted b");
    }

    private async Task PutUnreadable(string id) =>
        await Store.Collection<JsonElement>(Items.Name).PutAsync(id, JsonElement.Parse("""{"number":[]}"""), cancellationToken: Cancelled);

    private SubscriptionOptions SkipAt(int attempts) => new()
    {
        LeaseLifetime = Options.LeaseLifetime,
        OnError = async error =>
        {
            await Task.Yield();
            _errors.Enqueue(error);
            if (error.Attempts >= attempts)
            {
                error.Skip();
            }
        },
    };
}
