using RestReplicas.Client;
using RestReplicas.Client.Leases;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>Acquisitions that end midway, and machines that sleep. The leases last for a day, so none expires during a test.</summary>
[Collection(KeyedNodeClients.Name)]
public sealed class LeaseInterruptionTests(KeyedNode node) : IDisposable
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private readonly ReplicaStore _other = node.CreateStore();
    private readonly string _name = $"lease-{Guid.NewGuid():N}";

    public void Dispose() => _other.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_acquisition_that_is_cancelled_while_its_batch_is_under_way_leaves_the_lease_free(bool hasArrived)
    {
        using var stopping = new CancellationTokenSource();
        Func<Task<HttpResponseMessage>>? sendLate = null;
        using var first = new InterceptedStore(node, async (request, send) =>
        {
            if (!request.Contains("_batch", StringComparison.Ordinal) || stopping.IsCancellationRequested)
            {
                return await send();
            }

            if (hasArrived)
            {
                await send();
            }
            else
            {
                sendLate = send;
            }

            await stopping.CancelAsync();
            return await ScriptedNodes.NeverRespond();
        });

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first.Store.AcquireLeaseAsync(_name, Day, stopping.Token));
        if (sendLate is not null)
        {
            await sendLate();
        }

        await using var lease = await _other.AcquireLeaseAsync(_name, Day, Cancelled).WaitAsync(Eventually.Limit, Cancelled);
    }

    [Fact, Tier(Tier.Full)]
    public async Task An_acquisition_whose_outcome_is_unknown_is_completed_instead_of_waiting_for_its_own_lease()
    {
        var batches = 0;
        using var first = new InterceptedStore(node, async (request, send) =>
        {
            var response = await send();
            var isLost = request.Contains("_batch", StringComparison.Ordinal) && Interlocked.Increment(ref batches) <= 3;
            return isLost ? ScriptedNodes.Refusal(HttpStatusCode.InternalServerError, "internal-error", "unknown") : response;
        });

        await using var lease = await first.Store.AcquireLeaseAsync(_name, Day, Cancelled).WaitAsync(Eventually.Limit, Cancelled);

        await _other.CreateBatch().Check(lease).ExecuteAsync(cancellationToken: Cancelled);
    }

    [Fact]
    public async Task A_lease_looks_lost_as_soon_as_the_machine_wakes_from_a_long_sleep()
    {
        var clock = new MovableClock();
        await using var lease = HoldLease(clock);
        Assert.False(lease.Lost.IsCancellationRequested);

        clock.Offset = Day;

        Assert.True(lease.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task The_token_of_a_lease_is_cancelled_after_a_long_sleep_although_nobody_looks_at_the_lease()
    {
        var clock = new MovableClock();
        await using var lease = HoldLease(clock);
        var lost = lease.Lost;

        clock.Offset = Day;

        await Eventually.Holds(() => lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_lease_is_renewed_after_a_short_sleep()
    {
        var clock = new MovableClock();
        await using var held = await _other.AcquireLeaseAsync(_name, Day, Cancelled);
        await using var lease = HoldLease(clock, held.Token);
        var first = lease.Term;

        clock.Offset = Day / 2;

        await Eventually.Holds(() => lease.Term != first);
        Assert.False(lease.Lost.IsCancellationRequested);
    }

    [Fact, Tier(Tier.Full)]
    public void A_wall_clock_that_is_set_back_does_not_extend_a_lease()
    {
        var anHourAgo = Stopwatch.GetTimestamp() - (3600 * Stopwatch.Frequency);

        var term = new LeaseTerm(anHourAgo, TimeSpan.FromHours(1)) { WallClock = new MovableClock { Offset = -Day } };

        Assert.Equal(TimeSpan.Zero, term.UntilLoss);
    }

    private ReplicaLease HoldLease(MovableClock clock, string token = "1.1") =>
        new(_other, new LeaseDocuments(_other, _name, Day, new()), token, LeaseTerm.Begin(Day) with { WallClock = clock });

    private sealed class MovableClock : TimeProvider
    {
        public TimeSpan Offset { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Offset;
    }
}
