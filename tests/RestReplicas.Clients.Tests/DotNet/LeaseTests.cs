using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>Leases on a real node. They last for an hour, so that none is lost because the machine is slow.</summary>
[Collection(KeyedNodeClients.Name)]
public sealed class LeaseTests(KeyedNode node) : IDisposable
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly Counter One = new("one", 1);

    private readonly ReplicaStore _store = node.CreateStore();

    private ReplicaCollection<Counter> Work => _store.Collection<Counter>("leased-work");

    private ReplicaCollection<JsonElement> Leases => _store.Collection<JsonElement>("leases");

    public void Dispose() => _store.Dispose();

    [Fact, Tier(Tier.Full)]
    public async Task A_released_lease_goes_to_the_next_instance_and_writes_of_the_former_holder_are_refused()
    {
        var first = await _store.AcquireLeaseAsync("turns", Hour, Cancelled);
        var waiting = _store.AcquireLeaseAsync("turns", Hour, Cancelled);
        await _store.CreateBatch().Check(first).Put(Work, "turns", One).Check(first).ExecuteAsync(cancellationToken: Cancelled);
        Assert.False(waiting.IsCompleted || first.Lost.IsCancellationRequested);

        await first.DisposeAsync();
        await using var second = await waiting.WaitAsync(Eventually.Limit, Cancelled);
        await first.DisposeAsync(); // must not release the second tenure

        var error = await Refused(_store.CreateBatch().Check(first).Put(Work, "turns", new("former", 2)));
        Assert.Equal(("turns", HttpStatusCode.PreconditionFailed, WriteOutcome.NotApplied), (error.Lease, error.StatusCode, error.Outcome));
        Assert.True(first.Lost.IsCancellationRequested);
        Assert.Equal(One, (await Work.GetAsync("turns", cancellationToken: Cancelled))!.Value);
        await _store.CreateBatch().Check(second).ExecuteAsync(cancellationToken: Cancelled);
    }

    [Fact]
    public async Task A_lease_is_stored_as_one_document_for_the_fencing_token_and_one_expiring_document_for_the_holder()
    {
        var documents = _store.Collection<JsonElement>("other-leases");
        var options = new LeaseOptions { Collection = documents.Name, Holder = "server 7" };
        var lease = await _store.AcquireLeaseAsync("named", Hour, options, Cancelled);

        var stored = await documents.ListAsync(cancellationToken: Cancelled).ToListAsync(Cancelled);
        await lease.DisposeAsync();

        Assert.Equal(["named.fence", "named.holder"], stored.Select(document => document.Id));
        Assert.Equal([null, Hour], stored.Select(document => document.ExpiresAt - document.UpdatedAt));
        Assert.All(stored, document => Assert.Equal((lease.Token, """{"holder":"server 7"}"""), (document.Version, $"{document.Value}")));
        Assert.Empty(await documents.ListAsync(cancellationToken: Cancelled).ToListAsync(Cancelled));
    }

    [Fact]
    public async Task A_failed_batch_reports_the_position_of_the_failing_operation_without_counting_or_losing_its_lease()
    {
        await using var lease = await _store.AcquireLeaseAsync("numbers", Hour, Cancelled);

        var error = await Refused(_store.CreateBatch().Check(lease).Put(Work, "numbers", One).Check(Work, "missing", "1.1"));

        Assert.Equal((1, null, false), (error.Operation, error.Lease, lease.Lost.IsCancellationRequested));
    }

    [Fact]
    public async Task A_batch_that_checks_two_leases_reports_only_the_expired_lease_as_lost()
    {
        await using var kept = await _store.AcquireLeaseAsync("kept", Hour, Cancelled);
        await using var expired = await _store.AcquireLeaseAsync("expired", Hour, Cancelled);
        await Leases.DeleteAsync("expired.holder", cancellationToken: Cancelled);

        var error = await Refused(_store.CreateBatch().Check(kept).Check(expired).Put(Work, "both", One));

        Assert.Equal(("expired", false, true), (error.Lease, kept.Lost.IsCancellationRequested, expired.Lost.IsCancellationRequested));
        Assert.Null(await Work.GetAsync("both", cancellationToken: Cancelled));
    }

    [Fact]
    public async Task A_batch_with_both_a_lost_lease_and_a_document_conflict_reports_the_lost_lease()
    {
        var former = await _store.AcquireLeaseAsync("conflict", Hour, Cancelled);
        await former.DisposeAsync();
        await Work.PutAsync("conflict", One, cancellationToken: Cancelled);

        var error = await Refused(_store.CreateBatch().Check(former).Add(Work, "conflict", One));

        Assert.Equal("conflict", error.Lease);
    }

    [Fact]
    public async Task Cancellation_stops_waiting_for_a_lease_but_does_not_end_an_acquired_lease()
    {
        using var stopping = new CancellationTokenSource();
        await using var lease = await _store.AcquireLeaseAsync("stopping", Hour, stopping.Token);
        var waiting = _store.AcquireLeaseAsync("stopping", Hour, stopping.Token);

        await stopping.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        Assert.False(lease.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task An_invalid_lease_name_or_lifetime_throws_immediately()
    {
        var longest = new string('a', 121);
        foreach (var name in (string[])["a b", "ä", longest + "a"])
        {
            var error = await Assert.ThrowsAsync<ArgumentException>(() => _store.AcquireLeaseAsync(name, Hour, Cancelled));
            Assert.StartsWith($"'{name}' cannot name a lease.", error.Message, StringComparison.Ordinal);
        }

        await using var lease = await _store.AcquireLeaseAsync(longest, Hour, Cancelled);
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => _store.AcquireLeaseAsync("a", TimeSpan.FromSeconds(0.9), Cancelled));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => _store.AcquireLeaseAsync("a", Hour * 25, Cancelled));
    }

    private static Task<ReplicaStoreException> Refused(ReplicaBatch batch) =>
        Assert.ThrowsAsync<ReplicaStoreException>(() => batch.ExecuteAsync(cancellationToken: Cancelled));
}
