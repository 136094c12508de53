using System.Collections.Immutable;
using RestReplicas.Common;
using RestReplicas.Storage.Pacing;

namespace RestReplicas.Storage.Snapshots;

/// <summary>
/// The copies on a node's disk, and the owner of that disk's free space. A copy claims its space before it writes, so two copies never
/// count on the same bytes. Can be used from any thread.
/// </summary>
internal sealed class RunningCopies(string directory)
{
    /// <summary>How long a snapshot waits for a cancelled backup to delete its files.</summary>
    private static readonly TimeSpan YieldLimit = TimeSpan.FromSeconds(10);

    private readonly Lock _claiming = new();
    private ImmutableArray<CopyRun> _runs = [];

    /// <summary>Asks the file system for its free bytes. Tests replace it.</summary>
    public Func<long> FreeBytes { get; set; } = () => FreeSpace.BytesAt(directory);

    public IReadOnlyList<CopyProgress> Progress => [.. _runs.Where(run => run.IsWorking).Select(run => run.Progress)];

    public int Count => _runs.Count(run => run.IsWorking);

    /// <summary>The time for which copies will keep the WAL from restarting; null if none does.</summary>
    public TimeSpan? HoldWalFor => _runs.IsEmpty ? null : _runs.Max(run => run.HoldsWalFor);

    public bool Has(string purpose) => _runs.Any(run => run.Progress.Purpose == purpose);

    public FreeSpace Measure() => Measure(FreeBytes);

    /// <summary>Returns <see cref="Measure()"/> for the life of a store. It keeps the present <see cref="FreeBytes"/>.</summary>
    public Func<FreeSpace> CreateGauge()
    {
        var freeBytes = FreeBytes;
        return () => Measure(freeBytes);
    }

    /// <param name="reserve">See <see cref="CopyRun.Reserve"/>.</param>
    public CopyRun Begin(string purpose, long reserve, CancellationToken cancellation) =>
        Add(new CopyRun(cancellation) { Owner = this, Purpose = purpose, Reserve = reserve });

    /// <summary>Begins a scheduled backup, or its check. It is cancelled if a snapshot needs its space.</summary>
    public CopyRun BeginScheduled(long reserve, CancellationToken cancellation) =>
        Add(new CopyRun(cancellation) { Owner = this, Purpose = CopyPurposes.Backup, Reserve = reserve, IsScheduled = true });

    /// <summary>Returns the space that a copy could claim now, to choose its content. Only a claim gives it a right to the space.</summary>
    public long RoomFor(CopyRun run) => Measure().Unclaimed - run.Reserve;

    /// <summary>Returns the space that a copy would have if no scheduled backup ran.</summary>
    public long RoomWithoutBackups(CopyRun run) => RoomFor(run) + _runs.Where(other => other.IsScheduled).Sum(other => other.OccupiedBytes);

    /// <summary>Checks and reserves the space for a copy that has none yet. A snapshot may wait here for backups to give way.</summary>
    public bool TryClaim(CopyRun run, long bytes)
    {
        List<CopyRun> yielding;
        lock (_claiming)
        {
            var room = RoomFor(run);
            var mayCancel = bytes > room && run.Purpose == CopyPurposes.Snapshot;
            yielding = mayCancel ? [.. _runs.Where(other => other.IsScheduled)] : [];
            if (bytes > room + yielding.Sum(other => other.OccupiedBytes))
            {
                return false;
            }

            run.RecordClaim(bytes);
        }

        yielding.ForEach(other => other.Yield());
        return Task.WhenAll(yielding.Select(other => other.Ended)).Wait(YieldLimit, run.Cancellation);
    }

    public void End(CopyRun run) => ImmutableInterlocked.Update(ref _runs, runs => runs.Remove(run));

    /// <inheritdoc cref="IoBrake.RecordSync"/>
    public void RecordSync(TimeSpan took, long bytes)
    {
        foreach (var run in _runs)
        {
            run.Brake.RecordSync(took, bytes);
        }
    }

    private CopyRun Add(CopyRun run)
    {
        ImmutableInterlocked.Update(ref _runs, runs => runs.Add(run));
        return run;
    }

    private FreeSpace Measure(Func<long> freeBytes)
    {
        var claimed = _runs.Sum(run => run.BytesToWrite); // first, or bytes that are written meanwhile would not count at all
        return new FreeSpace(freeBytes(), claimed);
    }
}
