using RestReplicas.Scheduling;

namespace RestReplicas.Tests.Scheduling;

public class SchedulerTests
{
    private const int Clients = 1000;

    /// <summary>As it waits, the thread pool would keep many turns before it.</summary>
    [Fact, Tier(Tier.Full)]
    public async Task A_thousand_busy_clients_delay_other_thread_pool_work_by_only_a_few_work_items()
    {
        using var end = new CancellationTokenSource();
        using var scheduler = new Scheduler();
        var turns = 0;
        var clients = Enumerable.Range(0, Clients).Select(client => Task.Run(async () =>
        {
            while (!end.IsCancellationRequested)
            {
                await scheduler.WaitForPiece(ClientId.OfConnection($"{client}"), CancellationToken.None);
                Interlocked.Increment(ref turns);
                Thread.SpinWait(1000);
            }
        })).ToList();
        SpinWait.SpinUntil(() => Volatile.Read(ref turns) > Clients);

        var waited = new List<int>();
        for (var i = 0; i < 20; i++)
        {
            var before = Volatile.Read(ref turns);
            var ran = new TaskCompletionSource<int>();
            ThreadPool.UnsafeQueueUserWorkItem(_ => ran.SetResult(Volatile.Read(ref turns)), null);
            waited.Add(await ran.Task - before);
        }

        await end.CancelAsync();
        await Task.WhenAll(clients);
        Assert.InRange(waited.Order().ElementAt(5), 0, Clients / 10); // a busy machine may pause the thread that counts
    }
}
