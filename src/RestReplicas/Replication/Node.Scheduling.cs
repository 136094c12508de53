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
    private readonly BacklogGate _writeGate;
    private readonly BacklogGate _readGate;
    private readonly Thread _thread;

    /// <summary>The time at which the node's own thread runs its next iteration.</summary>
    private TimeSpan _wakeAt;

    private bool HasWork => !_inbox.IsEmpty || _reads.AreDue || _proposer.AreDue;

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

    /// <summary>Queues a write, and runs the loop if the write can be proposed now.</summary>
    private bool Submit(PendingWrite write)
    {
        if (!_proposer.Inbox.Post(write))
        {
            return false;
        }

        if (_proposer.AreDue)
        {
            RunIterations();
        }

        return true;
    }

    private void RunIterations()
    {
        for (var iterations = 1; !_loopLock.IsHeldByCurrentThread && HasWork && _loopLock.TryEnter(); iterations++)
        {
            try
            {
                TryRunIteration();
            }
            finally
            {
                _loopLock.Exit();
            }

            if (iterations == MaxIterations)
            {
                // The node's own thread does the rest.
                _wake.Set();
                break;
            }
        }
    }

    /// <summary>Makes the node's own thread wake for the next tick, or earlier for a delayed message.</summary>
    private void ScheduleWake()
    {
        var due = _replica?.DelayedUntil is { } delayed && delayed < _tickAt ? delayed : _tickAt;
        if (Thread.CurrentThread == _thread)
        {
            _wakeAt = due;
        }
        else if (due < _wakeAt)
        {
            _wakeAt = due;
            _wake.Set();
        }
    }

    /// <summary>Runs the loop on the node's own thread: when an iteration is due, and for work that other threads leave to it.</summary>
    private void Run()
    {
        _log.Started(_name, ProductVersion.Version, View.Last, _applied, _disk);
        while (!_stopping.IsCancellationRequested)
        {
            lock (_loopLock)
            {
                TryRunIteration();
            }

            if (!HasWork)
            {
                // Round up to whole milliseconds: zero would not wait at all.
                var milliseconds = (int)Math.Ceiling((_wakeAt - NodeClock.Elapsed).TotalMilliseconds);
                _wake.WaitOne(Math.Max(1, milliseconds));
            }
        }

        lock (_loopLock)
        {
            Shutdown();
        }
    }

    private void TryRunIteration()
    {
        try
        {
            RunIteration();
        }
        catch (Exception e)
        {
            // A bug, or damaged memory or data: failures of disks and peers reach the loop as messages, not as exceptions.
            Halt(e.Message, e);
            Publish();
        }
    }
}
