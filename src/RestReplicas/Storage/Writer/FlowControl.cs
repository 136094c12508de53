using RestReplicas.Storage.Checkpoints;
using RestReplicas.Storage.Pacing;

namespace RestReplicas.Storage.Writer;

/// <summary>
/// Charges transactions to the disk's budget, says which work must wait, and reports that to the node (PROTOCOL.md, Slow disks). Only the
/// user of the write connection calls it.
/// </summary>
internal sealed class FlowControl(IPacedStore store, WalCheckpointer checkpointer, TimeProvider clock)
{
    private static readonly TimeSpan CheckpointInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(1);

    /// <summary>The time for which the disk counts as busy after a copy, or a large or background write.</summary>
    private static readonly TimeSpan BusyTime = TimeSpan.FromMilliseconds(500);

    private readonly long _startedAt = clock.GetTimestamp();
    private readonly IoBudget _budget = new();
    private readonly BackgroundTurns _maintenanceTurns = new();
    private readonly BackgroundTurns _backgroundTurns = new();
    private IoMeasured _reported = new(default(IoLoad));
    private IoCost _costOfSaves;
    private TimeSpan _timeOfSaves;
    private IoWork _paused;
    private TimeSpan _reportedAt;
    private TimeSpan _busyUntil;
    private TimeSpan _updatedAt;
    private TimeSpan? _updateAt;

    public IoGauge Gauge { get; } = new();

    /// <summary>Whether this node may delay entries. A leader may not, because all later writes would wait behind them.</summary>
    public bool IsFollower { get; set; }

    /// <inheritdoc cref="IoBudget.DelaysFollower"/>
    public bool DelaysFollower => _budget.DelaysFollower;

    public bool AdmitsMaintenance => !_paused.HasFlag(IoWork.Maintenance);

    /// <summary>The time until <see cref="Continue"/> must be called; null if only a transaction can change something.</summary>
    public TimeSpan? DueIn => _updateAt is { } time ? time - Now : null;

    public bool IsDue => checkpointer.IsDue || DueIn <= TimeSpan.Zero;

    private TimeSpan Now => clock.GetElapsedTime(_startedAt);

    private bool IsInDebt => _budget.DelaysFollower || (_paused & IoWork.Writes) != IoWork.None;

    /// <summary>Lets the checkpoint continue, and the time repay debts.</summary>
    public void Continue()
    {
        store.ContinueCheckpoint(_budget.Pace);
        Update();
    }

    /// <summary>
    /// Divides the cost and the time of a commit among the entries that it has applied. Those of a commit that has only saved go to the
    /// next entries. Must be called before the node learns of the commit, and proposes more.
    /// </summary>
    public void ChargeCommit(ReadOnlySpan<WriteWeight> applied, TimeSpan took)
    {
        var cost = _costOfSaves.Plus(checkpointer.TakeCost());
        _costOfSaves = applied.IsEmpty ? cost : default;
        var pages = PagesOf(applied, IoWork.Writes);
        foreach (var kind in (ReadOnlySpan<IoWork>)[IoWork.SmallWrites, IoWork.LargeWrites, IoWork.BackgroundWrites])
        {
            _budget.Charge(kind, cost.Times(PagesOf(applied, kind) / Math.Max(1, pages)));
        }

        _busyUntil = PagesOf(applied, IoWork.SmallWrites) < pages ? Now + BusyTime : _busyUntil;
        var time = _timeOfSaves + took;
        _timeOfSaves = applied.IsEmpty ? time : TimeSpan.Zero;
        if (!applied.IsEmpty)
        {
            RecordTurns(time, backgroundTime: time * (PagesOf(applied, IoWork.BackgroundWrites) / pages));
        }

        Update();
    }

    /// <summary>
    /// Charges a step for its writes, or for what the disk could have done in its time, if that is more. An index build may only read. If
    /// that was free, it would slow the checkpoint down, and clients' writes would be held for it.
    /// </summary>
    public void ChargeMaintenance(TimeSpan took)
    {
        var cost = checkpointer.TakeCost();
        _budget.Charge(IoWork.Maintenance, cost with { Operations = Math.Max(cost.Operations, took.TotalSeconds * _budget.Pace) });
        _maintenanceTurns.RecordStep(took, Now);
    }

    private static double PagesOf(ReadOnlySpan<WriteWeight> entries, IoWork kinds)
    {
        var pages = 0L;
        foreach (var entry in entries)
        {
            pages += kinds.HasFlag(entry.Kind) ? entry.Pages : 0;
        }

        return pages;
    }

    private void RecordTurns(TimeSpan time, TimeSpan backgroundTime)
    {
        _maintenanceTurns.RecordClients(time - backgroundTime);
        _backgroundTurns.RecordClients(time - backgroundTime);
        if (backgroundTime > TimeSpan.Zero && !IsFollower)
        {
            _backgroundTurns.RecordStep(backgroundTime, Now);
        }
    }

    private void Update()
    {
        var now = Now;
        var checkpoint = checkpointer.Outlook;
        var copy = store.MeasureCopies();
        _budget.Advance(now - _updatedAt, checkpoint, copy);
        _paused = _budget.Overdrawn;
        Gauge.Advance(now - _updatedAt, checkpoint, _paused);
        _updatedAt = now;
        _updateAt = checkpoint is null ? now + checkpointer.IdleIn : null;
        _busyUntil = store.HasCopies ? now + BusyTime : _busyUntil;
        UpdateAtLatest(checkpoint is not null || copy is not null, now + CheckpointInterval);
        UpdateAtLatest(Gauge.IsFading, now + ReportInterval);
        UpdateAtLatest(now < _busyUntil, _busyUntil);
        PauseUntil(IoWork.Maintenance, _maintenanceTurns.DueAt);
        PauseUntil(IoWork.BackgroundWrites, _backgroundTurns.DueAt);
        Report(checkpoint);
    }

    private void PauseUntil(IoWork kind, TimeSpan time)
    {
        _paused |= time > _updatedAt ? kind : IoWork.None;
        UpdateAtLatest(time > _updatedAt, time);
    }

    private void UpdateAtLatest(bool isNeeded, TimeSpan time)
    {
        if (isNeeded && !(_updateAt < time))
        {
            _updateAt = time;
        }
    }

    /// <summary>
    /// Reports the disk's load to the node. A follower that is behind can still save small writes, if a majority needs it, until small
    /// writes are overdrawn, too.
    /// </summary>
    private void Report(CheckpointOutlook? checkpoint)
    {
        var isBehind = IsFollower && (checkpoint is { IsWalFull: true } || (_budget.LimitsClients && IsInDebt && store.HasBacklog));
        var overdrawn = isBehind ? _paused | IoWork.LargeWrites | IoWork.BackgroundWrites : _paused;
        var load = new IoLoad(overdrawn & IoWork.Writes, isBehind, Gauge.Pace);
        var isBusy = checkpoint is { IsCopying: true } || _updatedAt < _busyUntil;
        var isRepeated = load.Overdrawn != IoWork.None && _updatedAt - _reportedAt >= ReportInterval;
        var reported = (_reported.Load, _reported.IsBusy, _reported.IsLimit, _reported.IsStalled);
        if (isRepeated || (load, isBusy, Gauge.IsLimit, Gauge.IsStalled) != reported)
        {
            _reported = new IoMeasured(load) { IsBusy = isBusy, IsLimit = Gauge.IsLimit, IsStalled = Gauge.IsStalled };
            _reportedAt = _updatedAt;
            store.Report(_reported);
        }
    }
}
