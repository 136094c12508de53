using System.Collections.Immutable;
using RestReplicas.Common;
using RestReplicas.Storage.Pacing;

namespace RestReplicas.Storage.Snapshots;

/// <summary>The copies that are being made on a node's disk, for the flow control and the status. Can be used from any thread.</summary>
internal sealed class RunningCopies(Func<long> freeBytes)
{
    private ImmutableArray<CopyRun> _runs = [];

    public IReadOnlyList<CopyProgress> Progress => [.. _runs.Select(run => run.Progress)];

    public int Count => _runs.Length;

    public long FreeBytes => freeBytes();

    /// <summary>The space that will be free when the copies are complete.</summary>
    public long UnclaimedBytes => FreeBytes - BytesToWrite;

    public long BytesToWrite => _runs.Sum(run => run.BytesToWrite);

    /// <summary>The time for which copies will keep the WAL from restarting; null if none does.</summary>
    public TimeSpan? HoldWalFor => _runs.IsEmpty ? null : _runs.Max(run => run.HoldsWalFor);

    /// <param name="reserve">See <see cref="CopyRun.Reserve"/>.</param>
    public CopyRun Begin(string purpose, long reserve, CancellationToken cancellation)
    {
        var run = new CopyRun(cancellation) { Owner = this, Purpose = purpose, Reserve = reserve };
        ImmutableInterlocked.Update(ref _runs, runs => runs.Add(run));
        return run;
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
}
