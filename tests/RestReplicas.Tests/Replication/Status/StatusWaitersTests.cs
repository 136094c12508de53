using RestReplicas.Replication.Status;

namespace RestReplicas.Tests.Replication.Status;

public sealed class StatusWaitersTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);
    private static readonly NodeStatus Now = new(
        TimeSpan.Zero, Views.Self, Views.Disk, new("http://n1", "http://n1"), Views.Following(1, 1), Position.Zero, null, Draining: false, []);

    private readonly StatusWaiters _waiters = new(capacity: 2);

    [Fact]
    public async Task A_request_waiting_for_a_status_change_frees_its_slot_on_completion_or_timeout_or_cancellation()
    {
        for (var round = 0; round < 3; round++)
        {
            Assert.Equal(Now, await Wait(TimeSpan.FromMilliseconds(1)));
            Assert.Equal(Now, await Wait(TimeSpan.FromSeconds(-1)));

            using var leaving = new CancellationTokenSource();
            var gone = Wait(Long, leaving.Token);
            await leaving.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => gone);

            Task<NodeStatus>[] both = [Wait(Long), Wait(Long)];
            Assert.DoesNotContain(both, waiting => waiting.IsCompleted);
            Assert.True(Wait(Long).IsCompleted, "a third does not wait");
            _waiters.Complete(Now with { Applied = new(new(1), 7) });
            Assert.All(await Task.WhenAll(both), met => Assert.Equal(7, met.Applied.Index));
        }
    }

    [Fact]
    public async Task Requests_waiting_for_a_status_change_are_released_when_the_node_starts_shutting_down()
    {
        var waiting = Wait(Long);
        _waiters.Complete(Now);
        Assert.False(waiting.IsCompleted);
        _waiters.Complete(Now with { Draining = true });
        Assert.True((await waiting).Draining);
    }

    [Fact]
    public async Task Many_requests_waiting_for_a_status_change_do_not_block_the_thread_that_publishes_the_status()
    {
        var waiters = new StatusWaiters(capacity: 1000);
        using var told = new ManualResetEventSlim();
        var waiting = Enumerable.Range(1, 1000).Select(i => waiters.Wait(() => Now, status => Meets(status, i), Long, TestContext.Current.CancellationToken).AsTask()).ToList();

        waiters.Complete(Now with { Applied = new(new(1), 500) });
        waiters.Complete(Now with { Applied = new(new(1), 999) });
        told.Set();
        Assert.All(await Task.WhenAll(waiting[..999]), met => Assert.InRange(met.Applied.Index, 500, 999));
        Assert.False(waiting[999].IsCompleted);
        waiters.Complete(Now with { Draining = true });
        Assert.True((await waiting[999]).Draining);

        bool Meets(NodeStatus status, int index)
        {
            Assert.True(status == Now || told.Wait(Eventually.Limit, TestContext.Current.CancellationToken));
            return status.Applied.Index >= index;
        }
    }

    private Task<NodeStatus> Wait(TimeSpan limit, CancellationToken? cancelled = null) =>
        _waiters.Wait(() => Now, status => status.Applied.Index > 0, limit, cancelled ?? TestContext.Current.CancellationToken).AsTask();
}
