namespace RestReplicas.Storage.Pacing;

/// <summary>Sums up how the disk keeps up, for operators and for the choice of the leader. The class reads no clock and no file.</summary>
internal sealed class IoGauge
{
    /// <summary>
    /// The waiting time after which the disk counts as the limit. The disk stays the limit until nothing has waited for a minute.
    /// </summary>
    private const double LimitSeconds = 5;

    private const double RecoveryPerSecond = LimitSeconds / 60;

    /// <summary>The number of operations that a short checkpoint needs to show the pace. With fewer, syncs take most of its time.</summary>
    private const double MinOperations = 1000;

    /// <summary>The interval between two values of <see cref="Pace"/>, and the time for which the last one stays.</summary>
    private static readonly TimeSpan PaceInterval = TimeSpan.FromSeconds(1);

    /// <summary>The time without a write after which a checkpoint counts as stalled.</summary>
    private static readonly TimeSpan MaxSilence = TimeSpan.FromMilliseconds(250);

    private CheckpointOutlook? _checkpoint;
    private bool _werePaused;
    private TimeSpan _copying;
    private TimeSpan _silence;
    private TimeSpan _paceAge;
    private double _recentlyLimited;
    private double _limitedSeconds;
    private double _lastPace;

    /// <inheritdoc cref="IoLoad.Pace"/>
    public int Pace { get; private set; }

    /// <inheritdoc cref="IoMeasured.IsLimit"/>
    public bool IsLimit { get; private set; }

    /// <inheritdoc cref="IoMeasured.IsStalled"/>
    public bool IsStalled { get; private set; }

    /// <summary>The time for which clients' writes have had no budget. Can be read from any thread.</summary>
    public double LimitedSeconds => Volatile.Read(ref _limitedSeconds);

    /// <summary>The last <see cref="Pace"/> that was not 0. Can be read from any thread.</summary>
    public double LastPace => Volatile.Read(ref _lastPace);

    /// <summary>Whether a value changes with time alone.</summary>
    public bool IsFading => Pace > 0 || IsLimit;

    /// <inheritdoc cref="IoBudget.Advance"/>
    public void Advance(TimeSpan elapsed, CheckpointOutlook? checkpoint, IoWork overdrawn)
    {
        RecordLimit(elapsed.TotalSeconds);
        RecordPace(elapsed, checkpoint);
        var isSilent = checkpoint is { IsCopying: true } && checkpoint.Value.Done == _checkpoint?.Done;
        _silence = isSilent ? _silence + elapsed : TimeSpan.Zero;
        IsStalled = _silence > MaxSilence && (IsStalled || overdrawn.HasFlag(IoWork.SmallWrites));
        _werePaused = (overdrawn & IoWork.ClientWrites) != IoWork.None;
        _checkpoint = checkpoint;
    }

    private void RecordLimit(double seconds)
    {
        Volatile.Write(ref _limitedSeconds, _limitedSeconds + (_werePaused ? seconds : 0));
        _recentlyLimited = Math.Clamp(_recentlyLimited + (_werePaused ? seconds : -seconds * RecoveryPerSecond), 0, LimitSeconds);
        IsLimit = _recentlyLimited >= LimitSeconds || (IsLimit && _recentlyLimited > 0);
    }

    /// <summary>Records the mean pace of the whole checkpoint, which varies less than the pace of the budget.</summary>
    private void RecordPace(TimeSpan elapsed, CheckpointOutlook? checkpoint)
    {
        _paceAge += elapsed;
        if (_checkpoint is not { } before)
        {
            _copying = TimeSpan.Zero;
            Pace = _paceAge < PaceInterval ? Pace : 0;
            return;
        }

        _copying += before.IsCopying ? elapsed : TimeSpan.Zero;
        var isLong = _copying >= PaceInterval;
        var isDue = checkpoint is null ? isLong || before.Done >= MinOperations : isLong && _paceAge >= PaceInterval;
        if (isDue && _copying > TimeSpan.Zero)
        {
            Pace = (int)Math.Clamp(before.Done / _copying.TotalSeconds, 1, int.MaxValue);
            Volatile.Write(ref _lastPace, Pace);
            _paceAge = TimeSpan.Zero;
        }
    }
}
