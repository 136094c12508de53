namespace RestReplicas.Storage.Writer;

/// <summary>
/// Queues saves and applies, and decides which thread has the write connection. Callers do not wait; <see cref="StoreCallbacks"/> report
/// when their work is done. The thread outlives each store, because it also closes and reopens the file.
/// </summary>
public sealed partial class StorageThread(StoreSetup setup) : IDisposable
{
    /// <summary>How often the thread asks whether work that has found no space may try again.</summary>
    private const int PausedWorkPollMilliseconds = 250;

    /// <summary>
    /// How often the storage thread polls while another thread has borrowed the connection. The borrower wakes it only if work is due.
    /// </summary>
    private const int BorrowerPollMilliseconds = 10;

    private readonly object _lock = new();
    private List<QueuedSave> _queue = [];
    private long _applyThrough;
    private bool _isFollower;
    private ConnectionUser _user = ConnectionUser.StorageThread;
    private DatabaseWriter? _store;
    private Committer? _committer;

    /// <summary>The store's callbacks; null unless the store was started, and has not failed or begun to close.</summary>
    private StoreCallbacks? _callbacks;

    private enum ConnectionUser
    {
        Nobody,
        StorageThread,
        Borrower,
    }

    /// <summary>Whether any work is due. Must be asked under the lock, while nobody else has the connection.</summary>
    private bool HasWork =>
        _callbacks is not null
        && (_queue.Count > 0 || _committer!.IsDue(AdmittedThrough) || _store!.Maintenance.IsDue || _store.Flow.IsDue);

    /// <summary>The index up to which entries may be applied now.</summary>
    private long AdmittedThrough => _isFollower && _store!.Flow.DelaysFollower ? 0 : _applyThrough;

    /// <summary>Whether the storage thread has work, must close the store, or must watch the time until the next attempt.</summary>
    private bool IsThreadNeeded => MustClose || HasWork || _store!.IsDiskFull;

    /// <summary>Lets the thread work on the store that was opened last.</summary>
    public void Start(StoreCallbacks callbacks) => Wake(() => _callbacks = MustClose ? null : callbacks);

    /// <summary>Queues a save. The caller limits how much is queued, and must not change the payloads.</summary>
    /// <inheritdoc cref="QueuedSave"/>
    public void Enqueue(Save save, bool waitsForSpace = false) => Wake(() => _queue.Add(new QueuedSave(save, waitsForSpace)));

    /// <summary>Requests that committed entries up to this index are applied once they are saved.</summary>
    /// <param name="isFollower">See <see cref="FlowControl.IsFollower"/>.</param>
    public void Apply(long through, bool isFollower = false) => Wake(() =>
    {
        _applyThrough = Math.Max(_applyThrough, through);
        _isFollower = isFollower;
    });

    /// <summary>
    /// Runs <paramref name="request"/>, and then commits the requested saves and applies on this thread, which also gets the callbacks.
    /// That saves waking the storage thread, but blocks for as long as the disk hangs. If the storage thread is busy, the commit is left to
    /// it. So are large entries, maintenance and checkpoints, because the caller has a reply to send.
    /// </summary>
    public T CommitOnThisThread<T>(Func<T> request)
    {
        if (!TryBorrow())
        {
            return request();
        }

        try
        {
            var result = request();
            if (TakeWork() is var (saves, applyThrough))
            {
                _committer!.CommitBriefly(saves, applyThrough);
                ReportFailure();
            }

            return result;
        }
        finally
        {
            GiveBack();
        }
    }

    /// <summary>Works on one store until it must be closed.</summary>
    private void Serve(DatabaseWriter store)
    {
        if (WaitForStart() is not { } callbacks)
        {
            return;
        }

        _committer = store.Begin(callbacks);
        while (WaitForWork() is var (saves, applyThrough))
        {
            _committer.Commit(saves, applyThrough);
            store.Maintenance.Step();
            store.Flow.Continue();
            ReportFailure();
        }
    }

    /// <summary>Waits until the store is started. Returns null if the store must be closed instead.</summary>
    private StoreCallbacks? WaitForStart()
    {
        lock (_lock)
        {
            while (_callbacks is null && !MustClose)
            {
                Monitor.Wait(_lock);
            }

            return _callbacks;
        }
    }

    /// <summary>
    /// Waits for work, and takes it. Returns null if the store must be closed. Either way, this thread has the connection afterwards.
    /// </summary>
    private (List<QueuedSave> Saves, long ApplyThrough)? WaitForWork()
    {
        lock (_lock)
        {
            _user = ConnectionUser.Nobody;
            while (_user == ConnectionUser.Borrower || !(MustClose || HasWork))
            {
                Monitor.Wait(_lock, _user == ConnectionUser.Borrower ? BorrowerPollMilliseconds : IdleMilliseconds());
            }

            _user = ConnectionUser.StorageThread;
            return TakeWork();
        }
    }

    /// <summary>Returns the time after which work may be due without a call.</summary>
    private int IdleMilliseconds()
    {
        var poll = _store!.HasPausedWork ? PausedWorkPollMilliseconds : int.MaxValue;
        var flow = _callbacks is null ? null : _store.Flow.DueIn;
        return (int)Math.Clamp(Math.Ceiling(flow?.TotalMilliseconds ?? poll), 1, poll);
    }

    /// <summary>
    /// Takes the saves and the apply index under one lock, so that earlier saves are written before an apply. Null if the store stops.
    /// </summary>
    private (List<QueuedSave> Saves, long ApplyThrough)? TakeWork()
    {
        lock (_lock)
        {
            if (_callbacks is null)
            {
                return null;
            }

            var saves = _queue;
            _queue = [];
            _store!.Flow.IsFollower = _isFollower;
            return (saves, AdmittedThrough);
        }
    }

    private void ReportFailure()
    {
        if (_store!.Connection.Failure is not { } failure)
        {
            return;
        }

        StoreCallbacks? callbacks;
        lock (_lock)
        {
            callbacks = _callbacks;
            _callbacks = null;
        }

        callbacks?.Failed(failure.Cause);
    }

    private bool TryBorrow()
    {
        lock (_lock)
        {
            if (_user != ConnectionUser.Nobody || IsThreadNeeded)
            {
                return false;
            }

            _user = ConnectionUser.Borrower;
            return true;
        }
    }

    private void GiveBack()
    {
        lock (_lock)
        {
            _user = ConnectionUser.Nobody;
            if (IsThreadNeeded)
            {
                Monitor.Pulse(_lock);
            }
        }
    }

    private void Wake() => Wake(static () => { });

    /// <summary>Changes what the thread has to do, and wakes it. A borrower wakes the thread when it returns the connection.</summary>
    private void Wake(Action change)
    {
        lock (_lock)
        {
            change();
            if (_user != ConnectionUser.Borrower)
            {
                Monitor.Pulse(_lock);
            }
        }
    }
}
