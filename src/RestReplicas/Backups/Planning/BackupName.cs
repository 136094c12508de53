namespace RestReplicas.Backups.Planning;

/// <summary>
/// The name of a scheduled backup: <c>restreplicas-20261221T000004Z-7.48213.db</c>, with <c>.gpg</c> after it if it is encrypted. It does
/// not say which cluster id the backup belongs to: a <see cref="BackupRecord"/> does.
/// </summary>
/// <param name="Cluster"><c>Cluster:Name</c>.</param>
/// <param name="Position">The position up to which it contains the cluster's writes.</param>
internal sealed partial record BackupName(string Cluster, DateTime At, Position Position, bool IsEncrypted) : LocationFile
{
    private const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";

    /// <summary>When the backup was begun, in UTC, without fractions of a second.</summary>
    public DateTime At { get; } = Times.Truncate(At, TimeSpan.TicksPerSecond);

    /// <summary>Returns null if a file with this name is not a backup.</summary>
    public static BackupName? Parse(string name)
    {
        var parts = Parts().Match(name).Groups;
        return ParseTime(parts["time"].Value, TimeFormat) is { } at && ParsePosition(parts["position"].Value) is { } position
            ? new(parts["cluster"].Value, at, position, parts["encrypted"].Success)
            : null;
    }

    /// <summary>The number of the period (<c>Backups:Every</c>) in which the backup was begun.</summary>
    public long Period(TimeSpan every) => At.Ticks / every.Ticks;

    public override string ToString() => $"{Cluster}-{Format(At, TimeFormat)}-{Position}.db{(IsEncrypted ? ".gpg" : "")}";

    [GeneratedRegex(@"\A(?<cluster>[A-Za-z0-9][A-Za-z0-9_.-]{0,63})-(?<time>[0-9]{8}T[0-9]{6}Z)-"
        + @"(?<position>[0-9]+\.[0-9]+)\.db(?<encrypted>\.gpg)?\z")]
    private static partial Regex Parts();
}
