namespace RestReplicas.Storage.Files;

/// <summary>
/// The clusters that share data with this one (PROTOCOL.md, Restored clusters). They are stored in the data directory, outside the
/// generations, because a new snapshot replaces the generation.
/// </summary>
/// <param name="Cluster">The cluster that this file describes. A disk of another cluster ignores it.</param>
public sealed record ClusterLineage(ClusterId Cluster)
{
    private const string FileName = "lineage";

    /// <summary>The clusters that this one was restored from with <c>recover</c>, newest first. Empty if it was bootstrapped.</summary>
    public IReadOnlyList<ClusterId> RestoredFrom { get; init; } = [];

    /// <summary>
    /// Index of the entry that created the restored cluster. If the log is longer, the cluster has had a leader. 0 if this
    /// disk got its log from a leader.
    /// </summary>
    public long RestoredAt { get; init; }

    /// <summary>
    /// What <c>recover</c> knew of the parent cluster and found among the backups, in the format of the records beside the backups. Null if
    /// an earlier release restored the cluster, or if this disk has not received the value from a leader yet.
    /// </summary>
    public string? Origin { get; init; }

    /// <summary>The restored cluster that replaces this one. This disk then neither campaigns nor votes.</summary>
    public ClusterId? ReplacedBy { get; init; }

    /// <summary>Returns null if there is no such file. Throws <see cref="StartupException"/> if it is malformed.</summary>
    public static ClusterLineage? Read(string root)
    {
        var file = Path.Combine(root, FileName);
        try
        {
            if (!File.Exists(file))
            {
                return null;
            }

            var wire = JsonSerializer.Deserialize<Wire>(File.ReadAllBytes(file));
            if (wire is null)
            {
                return null;
            }

            return new ClusterLineage(new ClusterId(wire.Cluster))
            {
                RestoredFrom = [.. wire.RestoredFrom.Select(id => new ClusterId(id))],
                RestoredAt = wire.RestoredAt,
                Origin = wire.Origin,
                ReplacedBy = wire.ReplacedBy is { } id ? new ClusterId(id) : null,
            };
        }
        catch (JsonException e)
        {
            throw new StartupException(
                $"'{file}' cannot be read. It lists other clusters that were restored from the same data. If there are none, delete it.",
                e);
        }
    }

    /// <summary>Writes the file. It is durable when this returns.</summary>
    public void Write(string root)
    {
        var wire = new Wire(Cluster.Value, [.. RestoredFrom.Select(id => id.Value)], RestoredAt, ReplacedBy?.Value, Origin);
        DurableFile.Replace(Path.Combine(root, FileName), JsonSerializer.SerializeToUtf8Bytes(wire));
    }

    private sealed record Wire(Guid Cluster, Guid[] RestoredFrom, long RestoredAt, Guid? ReplacedBy, string? Origin);
}
