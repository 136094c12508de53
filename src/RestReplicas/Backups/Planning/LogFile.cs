namespace RestReplicas.Backups.Planning;

/// <summary>
/// The name of a file with committed log entries: <c>log/restreplicas/{cluster id}/0000000000000000102-7.252-20261222T182610123Z.log</c>,
/// with <c>.gpg</c> after it if it is encrypted. A file begins with the last entry of the file before it, so that a restore can see whether
/// both belong to one history. Earlier releases began with the entry after that one.
/// </summary>
/// <param name="Cluster"><c>Cluster:Name</c>.</param>
/// <param name="First">The index of the first entry.</param>
/// <param name="At">When the last entry was written, in UTC.</param>
internal sealed partial record LogFile(string Cluster, ClusterId Id, long First, Position Last, DateTime At, bool IsEncrypted)
    : LocationFile
{
    public EntryStamp LastEntry => new(Last, At);

    /// <summary>The folder with the log files of all cluster ids that have this cluster name.</summary>
    public static string FolderOf(string cluster) => $"log/{cluster}/";

    public static string FolderOf(string cluster, ClusterId id) => $"{FolderOf(cluster)}{id}/";

    /// <summary>The beginning of the names of all files that begin with this index. It sorts before them.</summary>
    public static string PrefixOf(string cluster, ClusterId id, long first) =>
        string.Create(CultureInfo.InvariantCulture, $"{FolderOf(cluster, id)}{first:D19}");

    /// <summary>Returns null if the name is not that of a log file.</summary>
    public static LogFile? Parse(string name)
    {
        var parts = Parts().Match(name).Groups;
        return ParseId(parts["id"].Value) is { } id
            && ParseNumber(parts["first"].Value) is { } first
            && ParsePosition(parts["last"].Value) is { } last
            && ParseTime(parts["time"].Value) is { } at
                ? new(parts["cluster"].Value, id, first, last, at, parts["encrypted"].Success)
                : null;
    }

    public bool Covers(long index) => First <= index && index <= Last.Index;

    public override string ToString() => $"{PrefixOf(Cluster, Id, First)}-{Last}-{Format(At)}.log{(IsEncrypted ? ".gpg" : "")}";

    [GeneratedRegex(@"\Alog/(?<cluster>[^/]+)/(?<id>[0-9a-f]{32})/(?<first>[0-9]{19})-(?<last>[0-9]+\.[0-9]+)-"
        + @"(?<time>[0-9]{8}T[0-9]{9}Z)\.log(?<encrypted>\.gpg)?\z")]
    private static partial Regex Parts();
}
