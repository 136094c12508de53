namespace RestReplicas.Backups.Planning;

/// <summary>How much a cluster has written to the location. It is compared only with an earlier progress of the same cluster.</summary>
/// <param name="Index">The last index in its backups and log files.</param>
/// <param name="Stamp">The greatest time in the names of its backups and <see cref="HeartbeatRecord"/>s. It grows while it is idle.</param>
internal readonly record struct Progress(long Index, DateTime Stamp)
{
    public bool IsBeyond(Progress earlier) => Index > earlier.Index || Stamp > earlier.Stamp;
}
