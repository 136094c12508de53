using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet;

[Collection(KeyedNodeClients.Name)]
public sealed class RunAsLeaderTests(KeyedNode node) : IDisposable
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly ReplicaStore _store = node.CreateStore();
    private readonly string _name = $"leader-{Guid.NewGuid():N}";

    private ReplicaCollection<JsonElement> Leases => _store.Collection<JsonElement>("leases");

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_work_runs_again_if_it_throws_or_returns_after_the_loss_of_the_lease(bool throws)
    {
        var cancellations = new List<bool>();

        await Run(async (lease, leading) =>
        {
            if (cancellations.Count == 0)
            {
                await Leases.DeleteAsync($"{_name}.holder", cancellationToken: Cancelled);
            }

            await Record.ExceptionAsync(() => _store.CreateBatch().Check(lease).ExecuteAsync(cancellationToken: Cancelled));
            cancellations.Add(leading.IsCancellationRequested);
            if (throws)
            {
                leading.ThrowIfCancellationRequested();
            }
        });

        Assert.Equal([true, false], cancellations);
        await AssertReleased();
    }

    [Fact]
    public async Task An_exception_of_the_work_reaches_the_caller_and_releases_the_lease()
    {
        await Assert.ThrowsAsync<FormatException>(() => Run((_, _) => throw new FormatException()));

        await AssertReleased();
    }

    [Fact]
    public async Task Work_that_disposes_the_lease_itself_is_not_run_again()
    {
        var runs = 0;

        await Run(async (lease, _) =>
        {
            Assert.Equal(1, ++runs);
            await lease.DisposeAsync();
        });
    }

    [Fact, Tier(Tier.Full)]
    public async Task Cancellation_ends_the_work_of_the_leader_and_the_waiting_of_others()
    {
        using var stopping = new CancellationTokenSource();
        var runs = 0;
        Task[] instances = [_store.RunAsLeaderAsync(_name, Work, stopping.Token), _store.RunAsLeaderAsync(_name, Work, stopping.Token)];
        await Eventually.Holds(() => runs > 0);

        await stopping.CancelAsync();

        foreach (var instance in instances)
        {
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => instance);
        }

        Task Work(ReplicaLease lease, CancellationToken leading)
        {
            Interlocked.Increment(ref runs);
            return Task.Delay(Timeout.Infinite, leading);
        }
    }

    private Task Run(Func<ReplicaLease, CancellationToken, Task> work) =>
        _store.RunAsLeaderAsync(_name, work, Hour, cancellationToken: Cancelled).WaitAsync(Eventually.Limit, Cancelled);

    private async Task AssertReleased() => Assert.Null(await Leases.GetAsync($"{_name}.holder", cancellationToken: Cancelled));
}
