using System.Numerics;

namespace RestReplicas.Storage.Pacing;

/// <summary>
/// Admits work at a part of the pace at which the disk takes a checkpoint's pages. Each round of the checkpoint is then shorter than the
/// one before, and the last is short. Work is charged after its commit, and may go on when its debt is repaid. Each kind of work has its
/// own debt, so none waits for another's. While a copy keeps the WAL from restarting, work also pays for its part of the free disk space.
/// At other times, all work is free. The class reads no clock and no file.
/// </summary>
internal sealed class IoBudget
{
    /// <summary>The part of the pace that is admitted. A round takes at most this part of the time of the round before.</summary>
    private const double Share = 0.5;

    /// <summary>The debt with which work still goes on, as the time that repays it. So a short checkpoint delays nobody.</summary>
    private const double AllowanceSeconds = 0.2;

    /// <summary>
    /// The allowed debt for entries that a follower has saved. Its leader holds writes earlier, if it needs this follower.
    /// </summary>
    private const double FollowerAllowanceSeconds = 1;

    /// <summary>The time for which the WAL's room must last after the expected end of the checkpoint.</summary>
    private const double MarginSeconds = 0.5;

    /// <summary>The time after which a measurement has lost two thirds of its weight.</summary>
    private const double MemorySeconds = 1;

    /// <summary>The lowest assumed pace. It keeps the computed times finite while a disk hangs.</summary>
    private const double MinPace = 10;

    /// <summary>The rate at which the WAL may always grow during a copy. If the disk fills, the copy ends and writes continue.</summary>
    private const double MinWalBytesPerSecond = 256 << 10;

    /// <summary>The kinds that have debts share the budget in these proportions. They are in the order of <see cref="IoWork"/>.</summary>
    private static readonly int[] Weights = [12, 4, 1, 1];

    private readonly double[] _debts = new double[Weights.Length];
    private CheckpointOutlook? _checkpoint;
    private CopyOutlook? _copy;

    // Until there is a measurement, the pace is that of a cloud's standard disk.
    private double _measuredOperations = 300;
    private double _measuredSeconds = 0.1;

    /// <summary>The operations a second that checkpoints have done recently.</summary>
    public double Pace => Math.Max(MinPace, _measuredOperations / _measuredSeconds);

    /// <summary>The kinds of work that must wait.</summary>
    public IoWork Overdrawn
    {
        get
        {
            if (_checkpoint is { IsWalFull: true })
            {
                return IoWork.Writes | IoWork.Maintenance;
            }

            var overdrawn = _checkpoint is { EndangersQuery: true } ? IoWork.BackgroundWrites | IoWork.Maintenance : IoWork.None;
            for (var kind = 0; kind < _debts.Length; kind++)
            {
                overdrawn |= _debts[kind] > AllowanceSeconds * Rate ? (IoWork)(1 << kind) : IoWork.None;
            }

            return overdrawn;
        }
    }

    /// <summary>
    /// Whether a follower must wait before it applies more entries. Entries are applied in order, so their kinds make no difference.
    /// </summary>
    public bool DelaysFollower =>
        _checkpoint is { IsWalFull: true }
        || (LimitsClients && _debts.Sum() - DebtOf(IoWork.Maintenance) > FollowerAllowanceSeconds * Rate);

    /// <summary>Whether clients' writes are charged now.</summary>
    public bool LimitsClients => _checkpoint is { IsCopying: true } || _copy is not null;

    private double Rate => Share * Pace;

    /// <summary>Measures the pace, and repays debts.</summary>
    /// <param name="elapsed">The time since the last call.</param>
    /// <param name="checkpoint">Null between checkpoints.</param>
    /// <param name="copy">Null unless a copy keeps the WAL from restarting.</param>
    public void Advance(TimeSpan elapsed, CheckpointOutlook? checkpoint, CopyOutlook? copy = null)
    {
        if (_checkpoint is { IsCopying: true } before && checkpoint is { } now)
        {
            Measure(now.Done - before.Done, elapsed.TotalSeconds);
        }

        _checkpoint = checkpoint;
        _copy = copy;
        if (checkpoint is null && copy is null)
        {
            Array.Clear(_debts);
        }
        else
        {
            Repay(Rate * elapsed.TotalSeconds);
        }
    }

    /// <summary>Charges the operations, or more if the WAL would be full too early at the speed that they allow.</summary>
    /// <param name="kind">A single kind.</param>
    public void Charge(IoWork kind, IoCost cost)
    {
        var besideCheckpoint = _checkpoint is { } checkpoint ? PriceBeside(checkpoint, kind, cost) : 0;
        var besideCopy = _copy is { } copy ? PriceBeside(copy, cost) : 0;
        DebtOf(kind) += Math.Max(besideCheckpoint, besideCopy);
    }

    private double PriceBeside(CopyOutlook copy, IoCost cost)
    {
        var bytesPerSecond = Share * copy.WalRoom / (copy.TimeLeft.TotalSeconds + MarginSeconds);
        return cost.WalBytes / Math.Max(bytesPerSecond, MinWalBytesPerSecond) * Rate;
    }

    private double PriceBeside(CheckpointOutlook checkpoint, IoWork kind, IoCost cost)
    {
        var partOfRoom = (double)cost.WalBytes / Math.Max(checkpoint.WalRoom, cost.WalBytes + 1);
        var priceOfRoom = partOfRoom * SecondsToLast(kind, checkpoint) * Rate;
        return Math.Max(checkpoint.IsCopying ? cost.Operations : 0, priceOfRoom);
    }

    /// <summary>
    /// The time over which work spreads the WAL's room. A query ends when the WAL is full. Only clients' writes may cause that, so other
    /// work also leaves room for the time that the query has left.
    /// </summary>
    private double SecondsToLast(IoWork kind, CheckpointOutlook checkpoint)
    {
        var copying = checkpoint.IsCopying ? (checkpoint.Left / Pace) + MarginSeconds : 0;
        var reading = kind is IoWork.SmallWrites or IoWork.LargeWrites ? 0 : checkpoint.QueryTime.TotalSeconds;
        return (copying + reading) / (1 - Share);
    }

    private ref double DebtOf(IoWork kind) => ref _debts[BitOperations.Log2((uint)kind)];

    private void Measure(double operations, double seconds)
    {
        var weight = Math.Exp(-seconds / MemorySeconds);
        _measuredOperations = (_measuredOperations * weight) + operations;
        _measuredSeconds = (_measuredSeconds * weight) + seconds;
    }

    /// <summary>Divides the operations among the debts. The share that one kind of work does not need goes to the other kinds.</summary>
    private void Repay(double operations)
    {
        for (var pass = 0; pass < _debts.Length; pass++)
        {
            var weightOfDebtors = 0;
            for (var kind = 0; kind < _debts.Length; kind++)
            {
                weightOfDebtors += _debts[kind] > 0 ? Weights[kind] : 0;
            }

            var perWeight = operations / Math.Max(1, weightOfDebtors);
            for (var kind = 0; kind < _debts.Length; kind++)
            {
                var repaid = Math.Clamp(perWeight * Weights[kind], 0, _debts[kind]);
                _debts[kind] -= repaid;
                operations -= repaid;
            }
        }
    }
}
