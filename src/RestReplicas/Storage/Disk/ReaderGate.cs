using RestReplicas.Common;

namespace RestReplicas.Storage.Disk;

/// <summary>
/// Knows the queries that keep a snapshot between their turns. The WAL restarts only while nobody reads it, which overlapping queries would
/// prevent for ever. So <see cref="WalCheckpointer"/> closes this gate until they have ended.
/// </summary>
public sealed class ReaderGate
{
    private readonly Lock _lock = new();
    private readonly List<GateReader> _readers = [];
    private TaskCompletionSource? _reopened;
    private Action? _whenEmpty;

    public bool IsEmpty
    {
        get
        {
            lock (_lock)
            {
                return _readers.Count == 0;
            }
        }
    }

    /// <summary>Completes when the gate is open.</summary>
    public Task Opened => Volatile.Read(ref _reopened)?.Task ?? Task.CompletedTask;

    /// <summary>Returns null if the gate is closed. A query still passes if the WAL waits for a longer one anyway.</summary>
    public GateReader? TryEnter(bool isLong, Deadline deadline)
    {
        lock (_lock)
        {
            if (_reopened is not null && !_readers.Exists(IsLonger))
            {
                return null;
            }

            _readers.Add(new GateReader(this, isLong, deadline));
            return _readers[^1];
        }

        bool IsLonger(GateReader other) =>
            other is { IsLong: true, MustEnd: false } && (!isLong || other.Deadline.Remaining >= deadline.Remaining);
    }

    /// <summary>Closes the gate, and returns whether no query is inside.</summary>
    /// <param name="whenEmpty">Called when the last query leaves.</param>
    internal bool Close(Action whenEmpty)
    {
        lock (_lock)
        {
            _reopened ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
            _whenEmpty = whenEmpty;
            return _readers.Count == 0;
        }
    }

    internal void Open()
    {
        lock (_lock)
        {
            _reopened?.SetResult();
            _reopened = null;
            _whenEmpty = null;
        }
    }

    /// <summary>Makes the long queries end as at their timeout.</summary>
    internal void EndLongQueries()
    {
        lock (_lock)
        {
            _readers.ForEach(reader => reader.MustEnd = reader.IsLong);
        }
    }

    internal void Leave(GateReader reader)
    {
        Action? whenEmpty;
        lock (_lock)
        {
            _readers.Remove(reader);
            whenEmpty = _readers.Count == 0 ? _whenEmpty : null;
        }

        whenEmpty?.Invoke();
    }
}

/// <summary>A query inside the <see cref="ReaderGate"/>.</summary>
public sealed class GateReader(ReaderGate gate, bool isLong, Deadline deadline) : IDisposable
{
    public bool IsLong => isLong;

    public Deadline Deadline => deadline;

    public bool MustEnd
    {
        get => Volatile.Read(ref field);
        internal set => Volatile.Write(ref field, value);
    }

    public void Dispose() => gate.Leave(this);
}
