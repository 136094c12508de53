using RestReplicas.Storage.Pacing;

namespace RestReplicas.Storage.Checkpoints;

/// <summary>
/// Tracks one checkpoint: what its rounds have copied, and what is left. The parameters named <c>operations</c> are the readings of
/// <see cref="PacedWrites.Operations"/>.
/// </summary>
internal sealed class RunningCheckpoint
{
    /// <summary>
    /// The number of rounds before a last round that clients notice. On a fast disk, these rounds make the last round shorter at no cost.
    /// </summary>
    private const int MinRounds = 3;

    /// <summary>The time that the last round may take. Saves wait for it.</summary>
    private const double LastRoundSeconds = 0.05;

    /// <summary>A round of so few operations takes about as long as its syncs, so further rounds would gain nothing.</summary>
    private const double FewOperations = 32;

    private readonly WalFrames _wal;
    private readonly WalLimits _limits;
    private readonly int _restarts;
    private readonly double _operationsAtBegin;
    private long _maxWalBytes;
    private int _rounds;
    private long _copiedFrames;
    private long _framesAtRound;
    private double _operationsAtRound;

    /// <summary>The operations that the current round has to do in all.</summary>
    private double _roundOperations;

    public RunningCheckpoint(WalFrames wal, WalLimits limits, double operations)
    {
        _wal = wal;
        _limits = limits;
        _restarts = wal.Restarts;
        _operationsAtBegin = operations;
        KeepRoom();
    }

    /// <summary>Whether the last round has copied something. True before the first.</summary>
    public bool HasAdvanced { get; private set; } = true;

    /// <summary>Whether readers have kept the last round from copying anything.</summary>
    public bool IsBlocked => !HasAdvanced && _copiedFrames < _framesAtRound;

    public bool HasWalRestarted => _wal.Restarts != _restarts;

    private long UsualRoom => _limits.Max - _limits.Start;

    public bool IsCopyingAt(double operations) => HasAdvanced || operations > _operationsAtRound;

    public CheckpointOutlook OutlookAt(double operations)
    {
        var leftInRound = Math.Max(0, _roundOperations - (operations - _operationsAtRound));
        var isCopying = IsCopyingAt(operations);

        // While waiting for queries, stay below the fixed limit at which they end, and leave space for work in progress.
        var limit = isCopying ? _maxWalBytes : _limits.Max - (UsualRoom / 4);
        var left = leftInRound + _wal.Operations;
        return new(isCopying, Done: operations - _operationsAtBegin, left, WalRoom: limit - _wal.Length, QueryTime: default);
    }

    /// <summary>Whether the writer may copy the rest itself. Must be asked between rounds.</summary>
    public bool IsRestShort(double pace)
    {
        var rest = _roundOperations + _wal.Operations;
        return rest <= FewOperations || (_rounds >= MinRounds && rest <= LastRoundSeconds * pace);
    }

    /// <summary>
    /// Begins a round. While rounds copy nothing, the changed pages are not counted again, because the same pages would count many times.
    /// </summary>
    public void BeginRound(double operations)
    {
        _roundOperations += HasAdvanced ? _wal.TakeOperations() : 0;
        _framesAtRound = _wal.Count;
        _operationsAtRound = operations;
    }

    /// <param name="copied">See <see cref="CheckpointRound.Copied"/>.</param>
    public void EndRound(long copied, double operations)
    {
        _rounds++;
        HasAdvanced = operations > _operationsAtRound;
        _copiedFrames = Math.Max(_copiedFrames, copied);
        _operationsAtRound = operations;

        // Readers may have held some frames back. Each takes at most one operation.
        var heldBack = Math.Max(0, _framesAtRound - _copiedFrames);
        _roundOperations = Math.Min(_roundOperations, heldBack);
        if (IsBlocked)
        {
            KeepRoom();
        }
    }

    /// <summary>
    /// Raises the WAL's limit if readers have let it grow, so that writes get half of the usual space during the checkpoint.
    /// </summary>
    private void KeepRoom() => _maxWalBytes = Math.Max(_limits.Max, _wal.Length + (UsualRoom / 2));
}
