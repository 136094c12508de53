namespace RestReplicas.Replication.Status;

/// <summary>
/// Requests that wait until the node's status meets a condition. Their number is limited. If there are only a few, the node's loop checks
/// them itself, which is quickest. Otherwise another thread does, so that they do not slow the loop down.
/// </summary>
internal sealed class StatusWaiters(int capacity)
{
    /// <summary>The maximum number of waiters that the loop checks.</summary>
    private const int Few = 64;

    /// <summary>The pause between two checks on the other thread. Checking 10,000 waiters takes about a millisecond.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    private readonly Lock _lock = new();
    private readonly HashSet<Waiter> _waiters = [];
    private NodeStatus? _unchecked;
    private bool _isChecking;

    /// <summary>The first status that meets the condition, or the latest one: at the timeout, on shutdown, or if too many wait.</summary>
    public async ValueTask<NodeStatus> Wait(
        Func<NodeStatus> current, Func<NodeStatus, bool> condition, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var waiter = new Waiter(condition);
        lock (_lock)
        {
            // Read inside the lock: every status that is published later is checked against this waiter.
            var now = current();
            if (condition(now) || now.Draining || timeout <= TimeSpan.Zero || _waiters.Count >= capacity)
            {
                return now;
            }

            _waiters.Add(waiter);
            if (_unchecked is not null)
            {
                // The new waiter must not be checked against an earlier status.
                _unchecked = now;
            }
        }

        try
        {
            return await waiter.Met.Task.WaitAsync(timeout, cancellationToken);
        }
        catch (TimeoutException)
        {
            return current();
        }
        finally
        {
            lock (_lock)
            {
                _waiters.Remove(waiter);
            }
        }
    }

    /// <summary>Called with every new status. Completes the waiters whose condition it meets, or all if the node is stopping.</summary>
    public void Complete(NodeStatus status)
    {
        lock (_lock)
        {
            if (_waiters.Count <= Few)
            {
                _unchecked = null;
                _waiters.RemoveWhere(waiter => waiter.Check(status));
                return;
            }

            _unchecked = status;
            if (!_isChecking)
            {
                _isChecking = true;
                _ = Task.Run(CheckMany);
            }
        }
    }

    /// <summary>Checks all waiters against the latest status, until there is no newer one. Completed waiters remove themselves.</summary>
    private async Task CheckMany()
    {
        while (true)
        {
            NodeStatus status;
            Waiter[] waiters;
            lock (_lock)
            {
                if (_unchecked is null)
                {
                    _isChecking = false;
                    return;
                }

                status = _unchecked;
                _unchecked = null;
                waiters = [.. _waiters];
            }

            foreach (var waiter in waiters)
            {
                waiter.Check(status);
            }

            await Task.Delay(Pause);
        }
    }

    private sealed class Waiter(Func<NodeStatus, bool> condition)
    {
        public TaskCompletionSource<NodeStatus> Met { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool Check(NodeStatus status) => (status.Draining || condition(status)) && Met.TrySetResult(status);
    }
}
