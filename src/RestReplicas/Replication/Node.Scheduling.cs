using RestReplicas.Replication.Pending;

namespace RestReplicas.Replication;

/// <summary>Decides which thread runs the next iteration of the loop. Only one runs it at a time.</summary>
public sealed partial class Node
{
    /// <summary>
    /// The maximum number of iterations that a caller's thread runs in a row. After that, the node's own thread continues.
    /// </summary>
    private const int MaxIterations = 4;

    private readonly Lock _loopLock = new();
    private readonly AutoResetEvent _wake = new(false);
    private readonly Inbox<Action> _inbox = new();
    private readonly Thread _thread;
    private int _woken; // 1: the node's own thread is signaled and has not started its iteration yet

    private bool HasWork => !_inbox.IsEmpty || _reads.AreDue || _proposer.Inbox.AreDue;

    /// <summary>
    /// Posts a message and runs the loop on this thread, unless another thread is running it. That thread checks for new messages
    /// when its iteration ends. So no reply from a disk or a peer waits for a thread to wake up.
    /// </summary>
    /// <returns>False if the node no longer accepts messages.</returns>
    internal bool Post(Action message)
    {
        if (!_inbox.Post(message))
        {
            return false;
        }

        RunIterations();
        return true;
    }

    /// <summary>Posts a message for one incarnation of the replica. It is dropped after a restart of the replica.</summary>
    private void PostTo(int incarnation, Action message) => Post(() =>
    {
        if (incarnation == _incarnation)
        {
            message();
        }
    });

    /// <summary>
    /// Posts a write. Runs the loop immediately if no other write is pending, or if this is the last write that group commit waits for.
    /// Earlier writes need no iteration. Later writes are left to the node's own thread, which batches them.
    /// </summary>
    private bool Submit(PendingWrite write)
    {
        if (!_proposer.Inbox.Post(write))
        {
            return false;
        }

        var writes = _proposer.Inbox.PendingCount;
        if (writes == 1 || writes == _proposer.Inbox.MinPendingToWake)
        {
            RunIterations();
        }
        else if (_proposer.Inbox.AreDue && Interlocked.Exchange(ref _woken, 1) == 0)
        {
            _wake.Set();
        }

        return true;
    }

    private void RunIterations()
    {
        for (var iterations = 1; !_loopLock.IsHeldByCurrentThread && HasWork && _loopLock.TryEnter(); iterations++)
        {
            bool again;
            try
            {
                again = TryRunIteration();
            }
            finally
            {
                _loopLock.Exit();
            }

            if (again || iterations == MaxIterations)
            {
                // The node's own thread does the rest.
                _wake.Set();
                break;
            }
        }
    }

    /// <summary>Runs the loop on the node's own thread: an iteration at every tick, and for work that other threads leave to it.</summary>
    private void Run()
    {
        _log.Started(_name, ProductVersion.Version, View.Last, _applied, _disk);
        while (!_stopping.IsCancellationRequested)
        {
            bool again;
            lock (_loopLock)
            {
                again = TryRunIteration();
            }

            if (!again && !HasWork)
            {
                // Round up to whole milliseconds: zero would not wait at all.
                var next = _proposeAt < _tickAt ? _proposeAt : _tickAt;
                var milliseconds = (int)Math.Ceiling((next - NodeClock.Elapsed).TotalMilliseconds);
                _wake.WaitOne(Math.Max(1, milliseconds));
            }
        }

        lock (_loopLock)
        {
            Shutdown();
        }
    }

    /// <returns>True if another iteration is due immediately, for writes that did not fit into this proposal.</returns>
    private bool TryRunIteration()
    {
        try
        {
            Volatile.Write(ref _woken, 0);
            RunIteration();
            _proposer.UpdateInbox(View, _now.Clock);
        }
        catch (Exception e)
        {
            // A bug, or damaged memory or data: failures of disks and peers reach the loop as messages, not as exceptions.
            Halt(e.Message, e);
            Publish();
        }

        return _proposer.DueAt(View) <= _now.Clock;
    }
}
