namespace RestReplicas.Protocol;

/// <summary>How quick this node's machine is, and whether its disk has space (PROTOCOL.md, Slow machines and Disks that fail).</summary>
internal sealed class MachineHealth(LocalState local)
{
    /// <summary>The time for which a machine or the network must be slow before there is a warning.</summary>
    public static readonly TimeSpan LongSlowness = TimeSpan.FromSeconds(10);

    /// <summary>The longest time to stand back, as a multiple of <see cref="ReplicaOptions.StandBack"/>: a day for ten minutes.</summary>
    private const int LongestStandBack = 144;

    /// <summary>
    /// The factor by which saves may be slower on a busy disk. Every voter's disk is busy at times, but not at the same moment.
    /// </summary>
    private const int BusyTolerance = 10;

    private static readonly TimeSpan MaxLoadAge = TimeSpan.FromSeconds(3);

    private readonly MedianDelay _diskDelay = new();
    private readonly MedianDelay _unexcusedDiskDelay = new();
    private readonly MedianDelay _processorDelay = new();
    private IoMeasured _disk = new(default(IoLoad));
    private TimeSpan _diskMeasuredAt;
    private TimeSpan? _slowSince;
    private TimeSpan _standsBackUntil;

    public MachineReport Report => new(_diskDelay.Value, _processorDelay.Value, local.Clock < _standsBackUntil) { Load = Load };

    /// <summary>
    /// The last reported load. An old report counts as not overdrawn, so that writes do not wait for ever for a store that hangs.
    /// </summary>
    public IoLoad Load => local.Clock - _diskMeasuredAt < MaxLoadAge ? _disk.Load : _disk.Load with { Overdrawn = IoWork.None };

    /// <summary>The delay by which this machine is judged: without most of what the node's own heavy work causes.</summary>
    public TimeSpan UnexcusedDelay => _unexcusedDiskDelay.Value + _processorDelay.Value;

    /// <inheritdoc cref="IoMeasured.IsLimit"/>
    public bool IsDiskLimit => _disk.IsLimit;

    /// <summary>The pace of the last checkpoint; 0 if there was none.</summary>
    public int DiskPace { get; private set; }

    /// <summary>The time since which <see cref="IoMeasured.IsStalled"/> holds; null if it does not.</summary>
    public TimeSpan? CheckpointStalledSince { get; private set; }

    /// <summary>A machine for which writes wait less than this does not count as slow. With the default settings, it is 40 ms.</summary>
    public TimeSpan TolerableDelay => local.Options.ElectionSilence / 25;

    /// <summary>
    /// Whether operators should look at this machine. A few slow seconds are normal, as during a start on a busy machine.
    /// </summary>
    public bool IsSlow => local.Clock - _slowSince >= LongSlowness;

    public bool IsBelowReserve { get; set; }

    public bool IsOutOfSpace { get; set; }

    public bool IsStorageLow => IsBelowReserve || IsOutOfSpace;

    /// <summary>How long this node stood back the last time; zero if it never did.</summary>
    public TimeSpan LastStandBack { get; private set; }

    /// <summary>The time before which this node does not hand over again because of its machine, in this term or a later one.</summary>
    public TimeSpan NextHandoverAt { get; set; }

    public void RecordSave(TimeSpan duration)
    {
        _diskDelay.Add(duration, local.Clock);
        _unexcusedDiskDelay.Add(_disk.IsBusy ? duration / BusyTolerance : duration, local.Clock);
    }

    public void RecordDisk(IoMeasured disk)
    {
        _disk = disk;
        _diskMeasuredAt = local.Clock;
        DiskPace = disk.Load.Pace > 0 ? disk.Load.Pace : DiskPace;
        CheckpointStalledSince = disk.IsStalled ? CheckpointStalledSince ?? local.Clock : null;
    }

    /// <param name="late">How long the tick has waited for the processor.</param>
    public void RecordTick(TimeSpan late)
    {
        _processorDelay.Add(late, local.Clock);
        _diskDelay.Expire(local.Clock);
        _unexcusedDiskDelay.Expire(local.Clock);
        var limit = IsSlow ? TolerableDelay / 2 : TolerableDelay;
        _slowSince = UnexcusedDelay < limit ? null : _slowSince ?? local.Clock;
    }

    /// <summary>
    /// Makes this node let others lead for a while after it has handed over because of its machine, longer each time. A container over
    /// its limit recovers once another node leads, and would become slow again if it led.
    /// </summary>
    public void StandBack()
    {
        var first = local.Options.StandBack;
        LastStandBack = TimeSpan.FromTicks(Math.Clamp(LastStandBack.Ticks * 2, first.Ticks, first.Ticks * LongestStandBack));
        _standsBackUntil = local.Clock + LastStandBack;
    }
}
