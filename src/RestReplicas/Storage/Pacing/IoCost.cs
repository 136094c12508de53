namespace RestReplicas.Storage.Pacing;

/// <summary>What transactions cost the disk.</summary>
/// <param name="Operations">The work that the transactions add to the next round of a checkpoint.</param>
/// <param name="WalBytes">The bytes that the transactions write to the WAL.</param>
internal readonly record struct IoCost(double Operations, long WalBytes)
{
    /// <summary>The unit in which file systems write. Pages in the same block or in adjacent ones share an operation.</summary>
    public const int BlockBytes = 4096;

    /// <summary>
    /// The bytes that count as one more operation. A cloud's standard disk writes about this many bytes in the time of one operation.
    /// </summary>
    public const double BytesPerOperation = 32 * 1024;

    public IoCost Plus(IoCost other) => new(Operations + other.Operations, WalBytes + other.WalBytes);

    public IoCost Times(double share) => new(Operations * share, (long)(WalBytes * share));
}
