using RestReplicas.Client;
using RestReplicas.Client.Leases;
using static RestReplicas.Clients.Tests.DotNet.ScriptedNodes;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>
/// What a lease does when the nodes are slow, silent or refuse it. A slow machine may lose a short lease early, so no test needs one to
/// last.
/// </summary>
[Tier(Tier.Full)]
public sealed class LeaseRenewalTests
{
    private const string Renewal = """
        {"operations":[{"op":"check","collection":"leases","id":"job.fence","ifMatch":"1.5"},
        {"op":"put","collection":"leases","id":"job.holder","ifMatch":"*","expires":"2s","document":{}}]}
        """;

    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(1.2);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Theory]
    [InlineData(0, 15, 48)]
    [InlineData(20, 0, 28)]
    [InlineData(48, 0, 0)]
    public void Lease_renewal_is_due_after_25_percent_of_the_lifetime_and_an_unrenewed_lease_is_lost_after_80_percent(
        int minutesAgo, int untilRenewal, int untilLoss)
    {
        var term = new LeaseTerm(Stopwatch.GetTimestamp() - (minutesAgo * 60 * Stopwatch.Frequency), Hour);

        Assert.Equal((untilRenewal, untilLoss), (Math.Ceiling(term.UntilRenewal.TotalMinutes), Math.Ceiling(term.UntilLoss.TotalMinutes)));
    }

    [Fact]
    public async Task The_lifetime_of_a_lease_is_measured_from_before_the_first_attempt_to_acquire_it()
    {
        var firstArrival = 0L;
        using var nodes = Nodes(got =>
        {
            var isFirst = Interlocked.CompareExchange(ref firstArrival, Stopwatch.GetTimestamp(), 0) == 0;
            return Task.FromResult(isFirst ? Refusal(HttpStatusCode.GatewayTimeout, "outcome-unknown", "unknown") : Applied());
        });

        await using var lease = await nodes.Store().AcquireLeaseAsync("job", Hour, Cancelled);

        Assert.True(lease.Term.SentAt <= firstArrival);
    }

    [Fact]
    public async Task A_renewed_lease_is_valid_from_the_time_the_renewal_request_was_sent()
    {
        var arrivals = new ConcurrentQueue<long>();
        using var nodes = Nodes(got =>
        {
            arrivals.Enqueue(Stopwatch.GetTimestamp());
            return Task.FromResult(Applied());
        });

        await Eventually.Holds(async () =>
        {
            await using var lease = await nodes.Store().AcquireLeaseAsync("job", Lifetime, Cancelled);
            var first = lease.Term;
            await Eventually.Holds(() => lease.Term != first || lease.Lost.IsCancellationRequested);
            Assert.True(lease.Term.SentAt <= arrivals.Last());
            return lease.Term.SentAt > first.SentAt;
        });

        Assert.Contains(Renewal.ReplaceLineEndings(""), nodes.Received.Select(got => got.Body));
    }

    [Theory]
    [InlineData("silent")]
    [InlineData("refusing")]
    [InlineData("throwing")]
    public async Task A_lease_that_cannot_be_renewed_is_lost_and_disposed_without_an_exception(string fault)
    {
        var isAcquired = new TaskCompletionSource();
        using var nodes = Nodes(got => (isAcquired.Task.IsCompleted ? fault : null) switch
        {
            "silent" => NeverRespond(),
            "refusing" => Task.FromResult(Refusal(HttpStatusCode.Forbidden, "key-refused")),
            "throwing" => throw new InvalidOperationException("A handler has failed."),
            _ => Task.FromResult(Applied()),
        });
        var lease = await nodes.Store().AcquireLeaseAsync("job", Lifetime, Cancelled);
        lease.Lost.Register(() =>
        {
            if (Thread.CurrentThread.Name == "RestReplicas lease job")
            {
                throw new InvalidOperationException("A callback must not end the process.");
            }
        });

        isAcquired.SetResult();

        await Eventually.Holds(() => lease.Lost.IsCancellationRequested);
        await lease.DisposeAsync();
    }

    [Fact]
    public async Task A_renewal_refused_with_412_ends_the_lease_immediately()
    {
        using var nodes = Nodes(_ => Task.FromResult(Refusal(HttpStatusCode.PreconditionFailed, "precondition-failed")));
        using var store = nodes.Store();
        var day = TimeSpan.FromDays(1);
        var dueForRenewal = new LeaseTerm(Stopwatch.GetTimestamp() - (7 * 3600 * Stopwatch.Frequency), day);

        await using var lease = new ReplicaLease(store, new LeaseDocuments(store, "job", day, new()), "1.5", dueForRenewal);

        await Eventually.Holds(() => lease.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_lease_granted_after_its_lifetime_has_passed_is_not_returned()
    {
        using var nodes = Nodes(async got =>
        {
            if (got.Number == 2)
            {
                await Eventually.HoldFaultFor(Lifetime);
            }

            return got.Number == 3 ? Refusal(HttpStatusCode.PreconditionFailed, "precondition-failed") : Applied($"1.{got.Number}");
        });

        await using var lease = await nodes.Store(nodeTimeout: Timeout.InfiniteTimeSpan).AcquireLeaseAsync("job", Lifetime, Cancelled);

        Assert.NotEqual("1.2", lease.Token);
    }

    [Fact]
    public async Task AcquireLeaseAsync_keeps_retrying_through_server_errors()
    {
        using var nodes = Nodes(got => Task.FromResult(got.Number <= 4 ? Refusal(HttpStatusCode.InternalServerError, "error") : Applied()));

        await using var lease = await nodes.Store().AcquireLeaseAsync("job", Hour, Cancelled);

        Assert.Equal(["GET", "POST", "POST", "POST", "GET", "POST"], nodes.Received.Select(got => got.Method));
    }

    [Fact]
    public async Task Disposing_the_store_ends_its_leases_and_prevents_new_leases()
    {
        using var nodes = Nodes(_ => Task.FromResult(Applied()));
        var store = nodes.Store();
        await using var lease = await store.WithActor("ann").AcquireLeaseAsync("job", Hour, Cancelled);
        store.WithActor("bob").Dispose();
        Assert.False(lease.Lost.IsCancellationRequested);

        store.Dispose();

        Assert.True(lease.Lost.IsCancellationRequested);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => store.AcquireLeaseAsync("job", Hour, Cancelled));
    }

    /// <summary>Nodes that say that nobody holds the lease.</summary>
    private static ScriptedNodes Nodes(Func<RecordedRequest, Task<HttpResponseMessage>> answerBatch)
    {
        var nodes = new ScriptedNodes(got =>
            got.Method == "GET" ? Task.FromResult(Refusal(HttpStatusCode.NotFound, "not-found")) : answerBatch(got));
        nodes.Options.Timeout = Eventually.Limit;
        return nodes;
    }

    private static HttpResponseMessage Applied(string position = "1.5") => Answer(HttpStatusCode.OK, $$"""{"position":"{{position}}"}""");
}
