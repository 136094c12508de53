using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Subscriptions;

/// <summary>Subscriptions in a host, and how they report handlers that fail and arguments that are wrong.</summary>
[Collection(KeyedNodeClients.Name)]
public sealed class HostedSubscriptionTests(KeyedNode node) : SubscriptionTest(node.CreateStore())
{
    [Fact, Tier(Tier.Full)]
    public async Task A_handler_that_throws_is_repeated_and_degrades_the_health_check_until_it_succeeds()
    {
        await Put(1, "a", "b");
        var isBroken = true;
        var scopes = new ConcurrentDictionary<Scoped, bool>();
        using var host = BuildHost(services => services.AddScoped<Scoped>().AddSubscription<Item>("journal", Items.Name, Handle, Options));
        var health = host.Services.GetRequiredService<HealthCheckService>();

        await host.StartAsync(Cancelled);
        await Eventually.Holds(() => scopes.Count >= 3);
        var failing = (await health.CheckHealthAsync(Cancelled)).Entries.Single().Value;
        isBroken = false;

        Assert.Equal(
            (HealthStatus.Degraded, $"The subscription 'journal' to '{Items.Name}' has failed at the document 'a', and tries again: No."),
            (failing.Status, failing.Description));
        await AssertJournal("Created a 1", "Created b 1");
        await Eventually.Holds(async () => (await health.CheckHealthAsync(Cancelled)).Status == HealthStatus.Healthy);
        await host.StopAsync(Cancelled);
        var left = await State.ListAsync($".id[prefix]={Items.Name}", cancellationToken: Cancelled).ToListAsync(Cancelled);
        Assert.Equal(ProgressId, Assert.Single(left).Id);

        async Task Handle(Change<Item> change, SubscriptionContext context)
        {
            scopes[context.Services.GetRequiredService<Scoped>()] = true;
            await AddToJournal(change, context);
            if (isBroken)
            {
                throw new FormatException("No.");
            }
        }
    }

    [Fact]
    public async Task Several_subscriptions_follow_a_collection_that_is_a_service()
    {
        await Put(1, "a");
        var second = new TaskCompletionSource<string>();
        using var host = BuildHost(services => services
            .AddSingleton(Items)
            .AddSubscription<Item>("journal", AddToJournal)
            .AddSubscription<Item>("second", (change, _) => Task.FromResult(second.TrySetResult(change.Id))));

        await host.StartAsync(Cancelled);

        await AssertJournal("Created a 1");
        Assert.Equal("a", await second.Task.WaitAsync(Eventually.Limit, Cancelled));
        await host.StopAsync(Cancelled);
    }

    [Fact]
    public async Task A_subscription_that_is_added_twice_stops_the_start_with_its_name()
    {
        using var host = BuildHost(services => services
            .AddSubscription<Item>("journal", $"{Items.Name}-others", AddToJournal)
            .AddSubscription<Item>("journal", Items.Name, AddToJournal)
            .AddSubscription<JsonElement>("journal", Items.Name, (_, _) => Task.CompletedTask));

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync(Cancelled));

        Assert.StartsWith($"The subscription 'journal' to '{Items.Name}' is added twice", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_second_closure_under_one_name_is_logged_as_an_error_but_the_same_handler_is_not()
    {
        using var logs = new RecordingLogs();
        using var host = BuildHost(services =>
        {
            services.AddLogging(logging => logging.AddProvider(logs).SetMinimumLevel(LogLevel.Error));
            foreach (var target in (string[])["mail", "ledger"])
            {
                services.AddSubscription<Item>("notify", Items.Name, (_, _) => Task.FromResult(target));
                services.AddSubscription<Item>("journal", Items.Name, AddToJournal);
            }
        });

        await host.StartAsync(Cancelled);
        await host.StopAsync(Cancelled);

        Assert.Contains($"'notify' to '{Items.Name}' is added again", logs.Text, StringComparison.Ordinal);
        Assert.DoesNotContain($"'journal' to '{Items.Name}' is added again", logs.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_handler_that_hangs_degrades_the_health_check_until_it_returns()
    {
        var position = await Put(1, "a");
        var mayReturn = new TaskCompletionSource();
        var options = new SubscriptionOptions { LeaseLifetime = Options.LeaseLifetime, SlowHandlerTime = TimeSpan.FromMilliseconds(10) };
        using var host = BuildHost(services => services.AddSubscription<Item>("journal", Items.Name, (_, _) => mayReturn.Task, options));
        var health = host.Services.GetRequiredService<HealthCheckService>();
        await host.StartAsync(Cancelled);
        var subscription = host.Services.GetRequiredService<ReplicaStore>().Collection<Item>(Items.Name).GetSubscription("journal");

        var error = await ErrorOf(subscription);
        var report = await health.CheckHealthAsync(Cancelled);
        mayReturn.SetResult();

        Assert.Equal((HealthStatus.Degraded, "a", false), (report.Status, error.Id, error.CanSkip));
        await subscription.WaitForAsync(position, Eventually.Limit, Cancelled);
        await Eventually.Holds(() => subscription.Error is null);
        await host.StopAsync(Cancelled);
    }

    [Fact]
    public async Task A_subscription_without_a_collection_stops_the_start_with_advice()
    {
        using var host = BuildHost(services => services.AddSubscription<Item>("journal", AddToJournal));

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync(Cancelled));

        Assert.Contains("register a ReplicaCollection<Item>", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_handler_cannot_send_its_batch_without_the_position()
    {
        await Put(1, "a");

        var error = await ErrorOf(Subscribe((_, context) => context.Batch.Put(Items, "b", new(1)).ExecuteAsync(null, Cancelled)));

        Assert.EndsWith("Remove the call of ExecuteAsync.", error.Message, StringComparison.Ordinal);
        Assert.Null(await Items.GetAsync("b", cancellationToken: Cancelled));
    }

    [Fact]
    public async Task A_refused_batch_is_repeated_until_the_conflict_is_resolved()
    {
        await Put(1, "a");
        var others = Store.Collection<Item>($"{Items.Name}-others");
        var error = await ErrorOf(Subscribe((_, context) => Task.FromResult(context.Batch.Delete(others, "a"))));

        await others.PutAsync("a", new(1), cancellationToken: Cancelled);

        Assert.Equal(("a", HttpStatusCode.NotFound), (error.Id, (error.InnerException as ReplicaStoreException)?.StatusCode));
        await AssertJournal("Created a 1");
    }

    [Fact]
    public async Task An_unreadable_document_stops_a_subscription_unless_the_store_skips_such_documents()
    {
        await Store.Collection<JsonElement>(Items.Name).PutAsync("a", JsonElement.Parse("""{"number":[]}"""), cancellationToken: Cancelled);
        await Put(1, "b");
        var first = Subscribe();
        Assert.IsType<UnreadableDocumentException>((await ErrorOf(first)).InnerException);
        await first.DisposeAsync();

        var skipped = new ConcurrentQueue<string>();
        using var skipping = new InterceptedStore(
            node, (_, send) => send(), store => store.OnUnreadable = error => skipped.Enqueue(error.Id));
        await using var second = Subscribe(through: skipping.Store);

        await AssertJournal("Created b 1");
        Assert.Equal(["a"], skipped);
    }

    [Fact]
    public async Task A_refused_key_and_a_damaged_position_are_reported()
    {
        using var keyless = new ReplicaStore($"{node.Urls[0]}");
        await State.PutAsync(ProgressId, JsonElement.Parse("{}"), cancellationToken: Cancelled);

        Assert.Contains("No key was sent", (await ErrorOf(Subscribe(through: keyless))).Message, StringComparison.Ordinal);
        Assert.EndsWith("Delete it to begin again.", (await ErrorOf(Subscribe())).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Wrong_names_and_options_throw_immediately()
    {
        Assert.Throws<ArgumentException>(() => Items.Subscribe("a b", AddToJournal));
        Assert.Throws<ArgumentException>(() => Items.Subscribe(new('a', 119 - Items.Name.Length), AddToJournal));
        Assert.Throws<ArgumentException>(() => Items.Subscribe("a", AddToJournal, new() { Collection = Items.Name }));
        Assert.Throws<ArgumentOutOfRangeException>(() => Items.Subscribe("a", AddToJournal, new() { LeaseLifetime = TimeSpan.Zero }));
    }

    private static Task<SubscriptionException> ErrorOf(ReplicaSubscription subscription) =>
        Eventually.NotNull(() => Task.FromResult(subscription.Error), () => "the subscription fails");

    private IHost BuildHost(Action<IServiceCollection> addSubscriptions)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration["ConnectionStrings:RestReplicas"] = node.ConnectionString;
        builder.Services.AddRestReplicas(builder.Configuration);
        builder.Services.AddHealthChecks().AddRestReplicas(timeout: Eventually.Limit);
        addSubscriptions(builder.Services);
        return builder.Build();
    }

    private sealed class Scoped;
}
