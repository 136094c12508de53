namespace RestReplicas.Storage.Checkpoints;

/// <param name="Start">The length of the WAL at which a checkpoint begins.</param>
/// <param name="Max">The length at which writes wait for the checkpoint, and long queries end.</param>
internal readonly record struct WalLimits(long Start, long Max)
{
    /// <summary>The upper limit of an automatic <see cref="Start"/>. A longer WAL would slow reads and starts, and save little.</summary>
    private const long LongestStart = 512L << 20;

    /// <summary>
    /// Only writes that fill the WAL within this time get a long WAL, because each read of a page searches the whole WAL's index.
    /// </summary>
    private static readonly TimeSpan LongestDelay = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Computes the limits. Settings with their default values mean automatic. In a larger file, checkpoints then lie further apart, so
    /// that more changes share a page or an operation. The WAL grows for that only into a quarter of the free space.
    /// </summary>
    public static WalLimits For(StorageOptions options, long fileBytes, long freeBytes, TimeSpan sinceCheckpoint)
    {
        var isMaxAutomatic = options.MaxWalBytes == StorageOptions.AutomaticMaxWalBytes;
        var start = options.CheckpointBytes;
        if (start == StorageOptions.AutomaticCheckpointBytes)
        {
            var longest = isMaxAutomatic ? LongestStart : Math.Min(LongestStart, options.MaxWalBytes / 2);
            var wanted = Math.Min(fileBytes / 2, freeBytes / 8);
            start = Math.Max(start, Math.Min(wanted, longest));
        }

        var max = isMaxAutomatic ? Math.Max(options.MaxWalBytes, 2 * start) : options.MaxWalBytes;
        return new(sinceCheckpoint < LongestDelay ? start : options.CheckpointBytes, max);
    }
}
