using RestReplicas.Common;
using RestReplicas.Documents.Locks;

namespace RestReplicas.Tests.Documents.Locks;

public class DocumentLockTests
{
    private static readonly DocumentName A = new("things", "a");
    private static readonly DocumentName B = new("things", "b");

    [Fact]
    public async Task A_document_lock_is_granted_in_arrival_order_and_does_not_block_other_documents()
    {
        var turns = new DocumentLocks();
        var first = await Take(turns, A);
        var (second, third) = (Take(turns, A), Take(turns, A));
        Assert.NotNull(await Take(turns, B)); // another document waits for nobody
        Assert.False(second.IsCompleted || third.IsCompleted);

        first!.Dispose();
        var next = await second;
        Assert.False(third.IsCompleted);
        next!.Dispose();
        (await third)!.Dispose();
        Assert.NotNull(await Take(turns, A));
    }

    [Fact]
    public async Task A_write_that_times_out_or_is_cancelled_while_waiting_for_a_lock_releases_its_other_locks()
    {
        var turns = new DocumentLocks();
        var first = await Take(turns, B);
        using var leaving = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        var gone = Take(turns, [A, B], Deadline.After(TimeSpan.FromMinutes(1)), leaving.Token);
        var (impatient, patient, next) = (Take(turns, [B], Deadline.After(TimeSpan.FromMilliseconds(1)), Cancelled), Take(turns, B), Take(turns, A));

        Assert.Null(await impatient);
        await leaving.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => gone);
        Assert.NotNull(await next); // for A, which the one that is gone had
        first!.Dispose();
        Assert.NotNull(await patient);
    }

    [Fact]
    public async Task No_document_stays_locked_after_a_wait_times_out_or_is_cancelled()
    {
        var turns = new DocumentLocks();
        var first = await Take(turns, B);
        for (var round = 0; round < 3; round++)
        {
            Assert.Null(await Take(turns, [A, B], Deadline.After(TimeSpan.FromMilliseconds(1)), Cancelled));
            using var leaving = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
            var gone = Take(turns, [A, B], Deadline.After(TimeSpan.FromMinutes(1)), leaving.Token);
            Assert.False(gone.IsCompleted);
            await leaving.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => gone);
            var free = Take(turns, A);
            Assert.True(free.IsCompleted, "who waited in vain for one document kept the other");
            (await free)!.Dispose();
        }

        var next = Take(turns, B);
        first!.Dispose();
        (await next)!.Dispose();
    }

    /// <summary>Some leave just as the turn is passed to them: it goes on to the next, or all after them would wait for ever.</summary>
    [Fact, Tier(Tier.Full)]
    public async Task A_lock_granted_just_as_its_waiter_is_cancelled_passes_to_the_next_waiter()
    {
        var turns = new DocumentLocks();
        var crowd = Enumerable.Range(0, 4).Select(seed => Task.Run(() => ComeAndGo(turns, new Random(seed)), Cancelled));
        await Task.WhenAll(crowd).WaitAsync(TimeSpan.FromMinutes(2), Cancelled);

        static async Task ComeAndGo(DocumentLocks turns, Random random)
        {
            for (var time = 0; time < 5_000; time++)
            {
                using var leaving = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
                var turn = Take(turns, [A], Deadline.After(TimeSpan.FromMinutes(1)), leaving.Token);
                if (random.Next(2) == 0)
                {
                    Thread.SpinWait(random.Next(200));
                    await leaving.CancelAsync();
                }

                try
                {
                    (await turn)?.Dispose();
                }
                catch (OperationCanceledException)
                {
                    // It has left.
                }
            }
        }
    }

    private static Task<DocumentLock?> Take(DocumentLocks turns, DocumentName name) =>
        Take(turns, [name], Deadline.After(TimeSpan.FromMinutes(1)), Cancelled);

    private static async Task<DocumentLock?> Take(DocumentLocks turns, DocumentName[] names, Deadline deadline, CancellationToken cancelled)
    {
        var mine = new DocumentLock(turns, names);
        var isTaken = false;
        try
        {
            isTaken = await mine.Take(deadline, cancelled);
            return isTaken ? mine : null;
        }
        finally
        {
            if (!isTaken)
            {
                mine.Dispose();
            }
        }
    }
}
