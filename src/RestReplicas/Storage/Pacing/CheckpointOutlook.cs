namespace RestReplicas.Storage.Pacing;

/// <summary>A checkpoint that has begun and not ended, at one moment. Operations are counted as in <see cref="IoCost"/>.</summary>
/// <param name="IsCopying">False while the checkpoint waits for readers.</param>
/// <param name="Done">The operations that the checkpoint has done.</param>
/// <param name="Left">The operations that the checkpoint still needs if nothing more is written.</param>
/// <param name="WalRoom">The bytes by which the WAL may still grow.</param>
/// <param name="QueryTime">The time for which running queries may keep the checkpoint from ending.</param>
internal readonly record struct CheckpointOutlook(bool IsCopying, double Done, double Left, long WalRoom, TimeSpan QueryTime)
{
    public bool IsWalFull => IsCopying && WalRoom <= 0;

    /// <summary>Whether a further write may end a query for which the checkpoint waits.</summary>
    public bool EndangersQuery => !IsCopying && WalRoom <= 0 && QueryTime > TimeSpan.Zero;
}
