using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Checkpoints;
using RestReplicas.Storage.Pacing;
using RestReplicas.Storage.Writer;

namespace RestReplicas.Tests.Storage.Pacing;

/// <summary>
/// The real flow control of a leader, from its <see cref="WriteQueue"/> to its <see cref="WalCheckpointer"/>, on a simulated disk. Like
/// the storage thread, it calls <see cref="FlowControl"/> only after work or when that is due, and the queue knows only the reports.
/// </summary>
internal sealed class SimulatedStore : IPacedStore, IDisposable
{
    public static readonly WalLimits Limits = new(32 << 20, 64 << 20);
    public static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan TimePerPage = TimeSpan.FromMicroseconds(20);
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(1);

    private readonly WriteQueue _queue = new();
    private readonly Queue<PendingWrite> _unapplied = new();
    private readonly ReplicaView _view = Views.Leading(term: 1, saved: 0);
    private long _applied;

    public SimulatedStore(int seed = 1)
    {
        Disk = new SimulatedDisk(seed);
        var idle = new IdleWal(IdleTime);
        Checkpointer = new WalCheckpointer(Disk, Disk.Wal, idle, Readers, Disk.Clock, () => { }, () => { }) { Limits = Limits };
        Flow = new FlowControl(this, Checkpointer, Disk.Clock);
    }

    public SimulatedDisk Disk { get; }

    public ReaderGate Readers { get; } = new();

    public WalCheckpointer Checkpointer { get; }

    public FlowControl Flow { get; }

    public List<SimulatedClient> Clients { get; } = [];

    public List<IoMeasured> Reports { get; } = [new(default(IoLoad))];

    public IoMeasured Reported => Reports[^1];

    /// <summary>False lets the leader ignore the reports.</summary>
    public bool HoldsWrites { get; set; } = true;

    public bool HasBacklog { get; set; }

    public CopyOutlook? Copy { get; set; }

    public bool HasCopies => Copy is not null;

    /// <inheritdoc cref="IoBudget.Pace"/>
    public double Pace { get; private set; }

    public int UnappliedPages => _unapplied.Sum(write => write.Weight.Pages);

    private TimeSpan Now => Disk.Clock.GetUtcNow() - Disk.Clock.Start;

    public CopyOutlook? MeasureCopies() => Copy;

    public void ContinueCheckpoint(double pace)
    {
        Pace = pace;
        Checkpointer.Continue(pace);
    }

    public void Report(IoMeasured measured) => Reports.Add(measured);

    public void Dispose() => Checkpointer.Dispose();

    public void Run(double seconds)
    {
        for (var end = Now + TimeSpan.FromSeconds(seconds); Now < end;)
        {
            Step();
        }
    }

    /// <summary>Returns the seconds that it took.</summary>
    public double RunUntil(Func<bool> condition)
    {
        var start = Now;
        while (!condition())
        {
            Assert.True(Now - start < TimeSpan.FromMinutes(2), "The condition does not come true.");
            Step();
        }

        return (Now - start).TotalSeconds;
    }

    /// <summary>Commits a transaction past the queue, as a follower does.</summary>
    public void Commit(int pages, params ReadOnlySpan<WriteWeight> applied) => Flow.ChargeCommit(applied, Transact(pages));

    private void Step()
    {
        Propose();
        var hasApplied = TryApply();
        var hasMaintained = TryMaintain();
        if (hasApplied || hasMaintained || Flow.IsDue)
        {
            Flow.Continue();
        }

        if (!hasApplied && !hasMaintained)
        {
            Disk.Pass(Tick);
        }
    }

    private void Propose()
    {
        foreach (var client in Clients)
        {
            client.MeasureWait(Now);
            if (client is { Kind: not IoWork.Maintenance, Write: null } && client.DueAt <= Now)
            {
                _queue.Add(client.Begin());
            }
        }

        _queue.Admission.Update(_view with { HeldWork = HoldsWrites ? Reported.Load.Overdrawn : IoWork.None, Applied = _applied }, Now);
        foreach (var write in _queue.TakeBatch(int.MaxValue, Now, timedOut: _ => Assert.Fail("A write has timed out.")))
        {
            _unapplied.Enqueue(write);
            write.Position = new Position(_view.Term, _applied + _unapplied.Count);
        }
    }

    private bool TryApply()
    {
        if (!_unapplied.TryDequeue(out var write))
        {
            return false;
        }

        Commit(write.Weight.Pages, write.Weight);
        _applied++;
        Clients.Find(client => client.Write == write)?.End(Now);
        return true;
    }

    private bool TryMaintain()
    {
        if (!Flow.AdmitsMaintenance || Clients.Find(client => client.Kind == IoWork.Maintenance && client.DueAt <= Now) is not { } job)
        {
            return false;
        }

        Flow.ChargeMaintenance(Transact(job.Pages));
        job.End(Now);
        return true;
    }

    private TimeSpan Transact(int pages)
    {
        Checkpointer.LimitGrowth(isDiskLow: false);
        Disk.Write(pages);
        Disk.Pass(TimePerPage * pages);
        return TimePerPage * pages;
    }
}
