using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Subscriptions;

/// <summary>
/// A collection of the test's own, and a handler that appends each change to a journal in its batch. So the journal shows which effects
/// have happened, how often, and in which order.
/// </summary>
public abstract class SubscriptionTest(ReplicaStore store) : IAsyncDisposable
{
    /// <summary>The lease is long, so that none is lost because the machine is slow.</summary>
    protected static readonly SubscriptionOptions Options = new() { LeaseLifetime = TimeSpan.FromHours(1) };

    protected static readonly SubscriptionOptions Replaying = new() { LeaseLifetime = Options.LeaseLifetime, AllowReplay = true };

    private readonly string _name = $"c{Guid.NewGuid():N}";
    private readonly List<ReplicaSubscription> _subscriptions = [];

    protected ReplicaStore Store => store;

    protected ReplicaCollection<Item> Items => store.Collection<Item>(_name);

    protected ReplicaCollection<JsonElement> State => store.Collection<JsonElement>("subscription-state");

    protected string ProgressId => $"{_name}.journal.position";

    private ReplicaCollection<Journal> Journals => store.Collection<Journal>("journals");

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        foreach (var subscription in _subscriptions)
        {
            await subscription.DisposeAsync();
        }

        store.Dispose();
    }

    /// <param name="before">Runs before the change is added to the journal.</param>
    /// <param name="through">The store of the instance; by default the test's.</param>
    protected ReplicaSubscription Subscribe(
        Func<Change<Item>, SubscriptionContext, Task>? before = null, ReplicaStore? through = null, SubscriptionOptions? options = null)
    {
        var subscription = (through ?? store).Collection<Item>(_name).Subscribe("journal", Handle, options ?? Options);
        _subscriptions.Add(subscription);
        return subscription;

        async Task Handle(Change<Item> change, SubscriptionContext context)
        {
            await (before?.Invoke(change, context) ?? Task.CompletedTask);
            await AddToJournal(change, context);
        }
    }

    protected async Task AddToJournal(Change<Item> change, SubscriptionContext context)
    {
        var line = $"{(context.IsReplay ? "Replayed" : change.Kind)} {change.Id} {change.Value?.Number}".TrimEnd();
        var journal = await context.Store.Collection<Journal>(Journals.Name).GetAsync(_name, cancellationToken: context.CancellationToken);
        context.Batch.Put(Journals, _name, new([.. journal?.Value.Lines ?? [], line]));
    }

    protected async Task<string[]> ReadJournal() => (await Journals.GetAsync(_name, cancellationToken: Cancelled))?.Value.Lines ?? [];

    /// <summary>Waits until the journal has as many lines, and compares them.</summary>
    protected async Task AssertJournal(params string[] expected)
    {
        await Eventually.Holds(async () => (await ReadJournal()).Length >= expected.Length);
        Assert.Equal(expected, await ReadJournal());
    }

    /// <summary>Stores documents in one batch.</summary>
    protected Task<string> Put(int number, params IEnumerable<string> ids) =>
        ids.Aggregate(store.CreateBatch(), (batch, id) => batch.Put(Items, id, new(number))).ExecuteAsync(cancellationToken: Cancelled);

    protected Task<Document<JsonElement>> ReadProgress() =>
        Eventually.NotNull(() => State.GetAsync(ProgressId, cancellationToken: Cancelled), () => "a position is stored");

    /// <param name="rest">What follows the collection's path.</param>
    protected Task Delete(string rest)
    {
        var parts = rest.Split('?');
        var request = new Client.Sending.Request(HttpMethod.Delete, $"/v1/{_name}{parts[0]}")
        {
            Query = parts.ElementAtOrDefault(1) ?? "",
            IdempotencyKey = $"{Guid.NewGuid()}",
        };
        return store.Send(request, Cancelled);
    }

    public sealed record Item(int Number);

    private sealed record Journal(string[] Lines);
}
