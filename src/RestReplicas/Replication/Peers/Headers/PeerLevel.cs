namespace RestReplicas.Replication.Peers.Headers;

/// <summary>The newest level that the sender can read, and the cluster's level as the sender knows it.</summary>
internal static class PeerLevel
{
    public const string MaxLevelHeader = "Replica-Level";
    public const string LogHeader = "Replica-Cluster-Level";

    /// <summary>Why the messages of a peer are refused that cannot read <see cref="ClusterLevel.OldestServed"/>.</summary>
    public const string TooOld = "its release is too old to form a cluster with this one";

    public const string UpgradeStep =
        $"Upgrade all nodes to {ProductVersion.Previous} first, release by release, or stop all nodes and replace them together. "
        + "See docs/reference/upgrade-notes.md (Older data).";

    public static string Text(int level) => level.ToString(CultureInfo.InvariantCulture);

    /// <param name="value">The value of a header; null if there was none.</param>
    public static int Read(string? value) =>
        int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var level) ? level : ClusterLevel.First;
}
