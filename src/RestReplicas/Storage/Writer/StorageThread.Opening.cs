namespace RestReplicas.Storage.Writer;

/// <summary>How a store is closed and opened again. The actions run on the storage thread, so they may wait for the disk.</summary>
public sealed record Reopening
{
    /// <summary>Whether the store has failed. It is then opened at most once a second, because it may fail again immediately.</summary>
    public bool IsAfterFailure { get; init; }

    /// <summary>Makes another database current while the store is closed; null to open the same one.</summary>
    public Action? Replace { get; init; }

    /// <summary>Called with the new store, which waits for <see cref="StorageThread.Start"/>.</summary>
    public required Action<DatabaseWriter> Opened { get; init; }

    /// <summary>
    /// Called after a failed attempt. Another attempt follows in a second, but only after a <see cref="StartupException"/>.
    /// </summary>
    public required Action<Exception> NotOpened { get; init; }
}

// Opens, closes and reopens the file.
public sealed partial class StorageThread
{
    /// <summary>The time between attempts to open the file. A full disk makes every attempt fail.</summary>
    private const int ReopenMilliseconds = 1000;

    private Task _running = Task.CompletedTask;
    private Reopening? _reopening;
    private long _nextAttemptAt;
    private bool _isStopping;

    private bool MustClose => _isStopping || _reopening is not null;

    /// <summary>
    /// Opens the first store, on the calling thread. Throws <see cref="StartupException"/> if that fails, and in particular
    /// <see cref="DamagedDiskException"/> if a part of the log that is still needed is damaged.
    /// </summary>
    public DatabaseWriter Open()
    {
        var store = DatabaseWriter.Open(setup, Wake);
        _store = store;
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _running = ended.Task;
        new Thread(() => Run(ended)) { IsBackground = true, Name = "storage" }.Start();
        return store;
    }

    /// <summary>Closes the store after its current transaction, and opens a new one. Queued saves are dropped.</summary>
    public void Reopen(Reopening reopening) => Wake(() =>
    {
        DropWork();
        _reopening = reopening;
    });

    /// <summary>Closes the store after its current transaction. The task ends when the file is closed.</summary>
    public Task Stop()
    {
        Wake(() =>
        {
            DropWork();
            _isStopping = true;
        });
        return _running;
    }

    /// <summary>Stops the thread, and waits until the file is closed. Must not be called from a callback.</summary>
    public void Dispose() => Stop().Wait();

    private void DropWork()
    {
        _callbacks = null;
        _queue = [];
        _applyThrough = 0;
    }

    private void Run(TaskCompletionSource ended)
    {
        do
        {
            if (_store is { } store)
            {
                Serve(store);
                store.Dispose();
                _store = null;
            }
        }
        while (TryReopen());

        ended.SetResult();
    }

    /// <summary>Waits for a request, and executes it. Returns false if the thread must end.</summary>
    private bool TryReopen()
    {
        Reopening? reopening;
        lock (_lock)
        {
            while (!MustClose)
            {
                Monitor.Wait(_lock);
            }

            reopening = _reopening;
            _reopening = null;
        }

        if (reopening is not null)
        {
            OpenAgain(reopening);
        }

        return reopening is not null;
    }

    /// <summary>
    /// Opens the store again. The database is replaced even if the node stops meanwhile, because the old database may not be trusted.
    /// </summary>
    private void OpenAgain(Reopening reopening)
    {
        var replace = reopening.Replace;
        var notBefore = reopening.IsAfterFailure ? _nextAttemptAt : 0;
        do
        {
            try
            {
                replace?.Invoke();
                replace = null;
                if (WaitUntil(notBefore))
                {
                    _nextAttemptAt = Environment.TickCount64 + ReopenMilliseconds;
                    _store = DatabaseWriter.Open(setup, Wake);
                    reopening.Opened(_store);
                }

                return;
            }
            catch (Exception e)
            {
                reopening.NotOpened(e);
                if (e is not StartupException)
                {
                    return;
                }
            }
        }
        while (WaitUntil(Environment.TickCount64 + ReopenMilliseconds));
    }

    /// <summary>Waits until the given time. Returns false if the thread is stopped first.</summary>
    private bool WaitUntil(long tickCount)
    {
        lock (_lock)
        {
            while (!_isStopping && tickCount - Environment.TickCount64 is > 0 and var milliseconds)
            {
                Monitor.Wait(_lock, (int)milliseconds);
            }

            return !_isStopping;
        }
    }
}
