using RestReplicas.Common;
using RestReplicas.Json;

namespace RestReplicas.Scheduling;

/// <summary>
/// Dedicated threads, one per processor, on which clients take turns. They keep costly work off .NET's thread pool, which also serves the
/// other nodes. Small work stays on the caller's thread, because switching threads would cost as much as the work. The caller limits how
/// long its work takes, and the admission how much of it waits.
/// </summary>
public sealed class WorkPool : IDisposable
{
    private readonly BlockingCollection<Action> _begun = [];

    public WorkPool(string name)
    {
        for (var i = 0; i < Turns.Seats; i++)
        {
            new Thread(Work) { IsBackground = true, Name = name }.Start();
        }
    }

    /// <summary>A seat for each thread.</summary>
    public FairLimiter Turns { get; } = new(Environment.ProcessorCount, TimeProvider.System);

    /// <summary>Tries work with the quick budget on this thread. If that is not enough, the work begins again on the pool.</summary>
    /// <param name="budget">The budget on the pool.</param>
    /// <param name="work">Must have no effect that matters if it spends the quick budget.</param>
    /// <exception cref="WorkBudgetException">The work takes more than its budget on the pool, and says so in this way.</exception>
    public ValueTask<T> Run<T>(ClientId client, WorkBudget budget, Func<WorkBudget, T> work)
    {
        try
        {
            var quick = WorkBudget.Quick();
            var result = work(quick);
            if (!quick.IsSpent)
            {
                return new(result);
            }
        }
        catch (WorkBudgetException)
        {
            // The quick budget is spent.
        }

        return Run(client, () => work(budget));
    }

    /// <summary>Does work whose cost is known from the bytes that it reads: on this thread if the quick budget covers them.</summary>
    public ValueTask<T> Run<T>(ClientId client, int bytes, Func<T> work) =>
        bytes <= WorkBudget.QuickBytes ? new(work()) : Run(client, work);

    /// <summary>Does work on the pool.</summary>
    public async ValueTask<T> Run<T>(ClientId client, Func<T> work) =>
        await Begin(await Turns.Take(client, 1, CancellationToken.None), work);

    /// <summary>Does work on the pool, unless the deadline passes before the client's turn.</summary>
    public async ValueTask<(bool HasRun, T? Value)> TryRun<T>(ClientId client, Deadline deadline, Func<T> work) =>
        await Turns.TryTake(client, 1, deadline.Remaining, CancellationToken.None) is { } turn ? (true, await Begin(turn, work)) : default;

    public void Dispose() => _begun.CompleteAdding();

    private Task<T> Begin<T>(IDisposable turn, Func<T> work)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        _begun.Add(() =>
        {
            try
            {
                done.SetResult(WorkInTurn());
            }
            catch (Exception e)
            {
                done.SetException(e);
            }
        });
        return done.Task;

        T WorkInTurn()
        {
            using (turn)
            {
                return work();
            }
        }
    }

    private void Work()
    {
        foreach (var work in _begun.GetConsumingEnumerable())
        {
            work();
        }
    }
}
