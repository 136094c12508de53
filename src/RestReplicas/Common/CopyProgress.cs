namespace RestReplicas.Common;

/// <summary>How far a node is with a copy of a database.</summary>
/// <param name="Purpose"><c>snapshot</c>, <c>backup</c> or <c>compaction</c>.</param>
/// <param name="Step"><c>preparing</c>, <c>copying</c>, <c>receiving</c>, <c>checking</c>, <c>hashing</c> or <c>encrypting</c>.</param>
/// <param name="Bytes">The bytes that this step has processed.</param>
/// <param name="TotalBytes">An estimate of all bytes of this step; 0 if there is none.</param>
public sealed record CopyProgress(string Purpose, string Step, long Bytes, long TotalBytes)
{
    public override string ToString() => TotalBytes == 0
        ? $"{Purpose}, {Step}"
        : string.Create(CultureInfo.InvariantCulture, $"{Purpose}, {Step}: {Bytes / 1e6:N0} of about {TotalBytes / 1e6:N0} MB");
}

/// <summary>
/// The values of <see cref="CopyProgress.Purpose"/>. They are strings, so that a node can pass on a later release's values.
/// </summary>
public static class CopyPurposes
{
    public const string Snapshot = "snapshot";
    public const string Backup = "backup";
    public const string Compaction = "compaction";
}

/// <summary>The values of <see cref="CopyProgress.Step"/>.</summary>
public static class CopySteps
{
    public const string Preparing = "preparing";
    public const string Copying = "copying";
    public const string Receiving = "receiving";
    public const string Checking = "checking";
    public const string Hashing = "hashing";
    public const string Encrypting = "encrypting";
}
