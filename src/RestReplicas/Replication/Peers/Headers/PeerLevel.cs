namespace RestReplicas.Replication.Peers.Headers;

/// <summary>
/// The newest level that the sender can read, and the cluster's level as the sender knows it. The first release sends neither.
/// </summary>
internal static class PeerLevel
{
    public const string MaxLevelHeader = "Replica-Level";
    public const string LogHeader = "Replica-Cluster-Level";

    public static string Text(int level) => level.ToString(CultureInfo.InvariantCulture);

    /// <param name="value">The value of a header; null if there was none.</param>
    public static int Read(string? value) =>
        int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var level) ? level : ClusterLevel.First;
}
