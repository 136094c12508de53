using RestReplicas.Common;
using RestReplicas.Model.Json;

namespace RestReplicas.Scheduling;

/// <summary>
/// Dedicated threads, one per processor, on which clients take turns. They keep costly work off .NET's thread pool, which also serves the
/// other nodes. Small work stays on the caller's thread, because switching threads would cost as much as the work. The caller limits how
/// long its work takes, and the admission how much of it waits.
/// </summary>
public sealed class WorkPool : IDisposable
{
    private readonly BlockingCollection<Action> _begun = [];

    /// <param name="paused">The number of further threads, for work that keeps its thread between turns.</param>
    public WorkPool(string name, int paused = 0)
    {
        for (var i = 0; i < Turns.Seats + paused; i++)
        {
            new Thread(Work) { IsBackground = true, Name = name }.Start();
        }
    }

    /// <summary>A seat for each processor.</summary>
    public FairLimiter Turns { get; } = new(Environment.ProcessorCount, TimeProvider.System);

    /// <summary>Tries work with the quick budget on this thread. If that is not enough, the work begins again on the pool.</summary>
    /// <param name="budget">The budget on the pool.</param>
    /// <param name="work">Must have no effect that matters if it spends the quick budget.</param>
    /// <exception cref="WorkBudgetException">The work takes more than its budget on the pool, and says so in this way.</exception>
    public ValueTask<T> Run<T>(ClientId client, Deadline deadline, WorkBudget budget, Func<WorkBudget, T> work)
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

        return Run(client, deadline, () => work(budget));
    }

    /// <summary>Does work on the pool.</summary>
    /// <exception cref="NoTurnException">The deadline has passed before the client's turn. The other overload throws it, too.</exception>
    public async ValueTask<T> Run<T>(ClientId client, Deadline deadline, Func<T> work) =>
        await Begin(await Turns.TryTake(client, 1, deadline.Remaining, CancellationToken.None) ?? throw new NoTurnException(), work);

    public void Dispose() => _begun.CompleteAdding();

    /// <summary>Does work on a thread of the pool, and then ends its turn.</summary>
    internal Task<T> Begin<T>(IDisposable turn, Func<T> work)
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

/// <summary>A request's deadline has passed while it waited for a turn. Its work has had no effect.</summary>
public sealed class NoTurnException : Exception;
