namespace RestReplicas.Storage.Snapshots;

/// <summary>One measurement of the space on a node's disk.</summary>
/// <param name="Bytes">The space that is free now.</param>
/// <param name="Claimed">The part of it that running copies will still take.</param>
internal readonly record struct FreeSpace(long Bytes, long Claimed)
{
    public long Unclaimed => Bytes - Claimed;

    /// <summary>Asks the file system for the bytes that this user can still write.</summary>
    public static long BytesAt(string directory) => new DriveInfo(Path.GetFullPath(directory)).AvailableFreeSpace;
}
