using RestReplicas.Common;

namespace RestReplicas.Storage.Checkpoints;

/// <summary>
/// Tracks the queries that keep a snapshot between their turns. The WAL restarts only while nobody reads it, which overlapping queries
/// would prevent for ever. So <see cref="WalCheckpointer"/> closes this gate until the queries have ended. Queries still pass if the
/// checkpoint cannot end before them anyway.
/// </summary>
public sealed class ReaderGate
{
    /// <summary>Brief queries pass while the checkpoint needs longer than this.</summary>
    private static readonly TimeSpan BriefTime = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private readonly List<GateReader> _readers = [];
    private TaskCompletionSource? _reopened;
    private TimeSpan _copying;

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

    /// <summary>Whether a brief query passes, whatever others are inside.</summary>
    public bool AdmitsBriefQueries
    {
        get
        {
            lock (_lock)
            {
                return _reopened is null || _copying > BriefTime;
            }
        }
    }

    /// <summary>The time that the long queries inside have left.</summary>
    internal TimeSpan LongestTime
    {
        get
        {
            lock (_lock)
            {
                var running = _readers.Where(reader => reader is { IsLong: true, MustEnd: false });
                return running.Max(reader => (TimeSpan?)reader.Deadline.Remaining) ?? TimeSpan.Zero;
            }
        }
    }

    /// <summary>Registers a query. Returns null if the gate is closed, and the query could delay the checkpoint.</summary>
    public GateReader? TryEnter(bool isLong, Deadline deadline)
    {
        lock (_lock)
        {
            var endsDuringCopying = _copying > (isLong ? deadline.Remaining : BriefTime);
            if (_reopened is not null && !endsDuringCopying && !_readers.Exists(IsLonger))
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
    /// <param name="copying">The time for which the checkpoint will still copy, even without queries.</param>
    internal bool Close(TimeSpan copying)
    {
        lock (_lock)
        {
            _reopened ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
            _copying = copying;
            return _readers.Count == 0;
        }
    }

    internal void Open()
    {
        lock (_lock)
        {
            _reopened?.SetResult();
            _reopened = null;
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
        lock (_lock)
        {
            _readers.Remove(reader);
        }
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
