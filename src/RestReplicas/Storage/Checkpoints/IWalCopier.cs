namespace RestReplicas.Storage.Checkpoints;

/// <summary>The result of one round of a checkpoint.</summary>
/// <param name="Copied">The number of frames from the start of the WAL that are in the database file now; -1 if that is unknown.</param>
internal readonly record struct CheckpointRound(long Copied, SqliteException? Failure);

/// <summary>Copies the WAL to the database file, as <see cref="WalCheckpointer"/> directs. Tests replace it with a model.</summary>
internal interface IWalCopier : IDisposable
{
    /// <inheritdoc cref="PacedWrites.Operations"/>
    double Operations { get; }

    /// <summary>Whether <see cref="EndRound"/> does not wait.</summary>
    bool IsDone { get; }

    /// <param name="maxWalBytes">The size to which the WAL's file is cut when it restarts. A copy or a query may let it grow.</param>
    void BeginCheckpoint(long maxWalBytes);

    /// <summary>Begins to copy in the background, while commits go on.</summary>
    /// <param name="isRetry">Whether the last round has copied nothing, so that this round begins after a pause.</param>
    void BeginRound(bool isRetry);

    CheckpointRound EndRound();

    /// <summary>Copies the rest on the caller's thread. Returns false if readers keep the WAL from restarting.</summary>
    /// <param name="truncates">Whether the WAL's file gives its space back.</param>
    bool CopyRest(bool truncates);

    void EndCheckpoint();
}
