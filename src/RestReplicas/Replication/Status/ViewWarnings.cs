namespace RestReplicas.Replication.Status;

/// <summary>Sets and clears the warnings that follow from a replica's view.</summary>
/// <param name="directory">The path of the data directory.</param>
internal sealed class ViewWarnings(
    NodeWarnings warnings, ClusterOptions cluster, StorageOptions storage, string directory, TimeSpan slowRoundTrip)
{
    private const string Compact = "restreplicas cluster compact";
    private const string Transfer = "restreplicas cluster transfer";

    public static readonly Diagnostic ScarceSpace = new(
        "This node's disk is filling up: there is little or no room left for the copy that a backup or a new node needs.",
        $"Enlarge the disk, or delete documents and then run '{Compact}'.")
    {
        Commands = [Compact],
    };

    private static readonly Diagnostic SlowMachine = new(
        "This machine is slow: writes wait for its disk, or for a processor.",
        "The metric restreplicas_delay_seconds shows which. "
        + "Cloud volumes are slow when their burst credits are used up, and containers when they are over their limit. "
        + "Leadership goes to another voter if one is much quicker, unless Replication:KeepSlowLeader is true.");

    private static readonly Diagnostic DiskLimit = new(
        "This node's disk is the limit: it takes changed pages more slowly than writes change them.",
        "So writes are slowed down, large ones first. That is normal during an import. If it lasts, give every voter a disk with more "
        + "operations a second, or delete indexes that are not needed. "
        + "The metric restreplicas_disk_limited_seconds_total shows how long writes have waited.");

    public void Update(ReplicaView view)
    {
        warnings.Set(Topics.Level, WarnOfLevels(view));
        warnings.Set(Topics.Voters, WarnOfMissingVoters(view));
        warnings.Set(Topics.Clocks, WarnOfClocks(view.Ahead));
        warnings.Set(Topics.Storage, WarnOfStorage(view));
        warnings.Set(Topics.Network, view.IsNetworkSlow ? WarnOfNetwork() : null);
        warnings.Set(Topics.Machine, view.IsSlow ? SlowMachine : null);
        warnings.Set(Topics.Disk, view.IsDiskLimit ? DiskLimit : null);
        warnings.Set(Topics.Snapshot, WarnOfSnapshot(view.SnapshotObstacle));
    }

    private static Diagnostic? WarnOfSnapshot(SnapshotObstacle obstacle) => obstacle switch
    {
        SnapshotObstacle.NotTaken => new(
            "Another node needs a snapshot, and this leader cannot create one.",
            $"Its lastError and its log say why. If it lacks disk space, enlarge its disk, or let a node with more space lead: {Transfer}.")
        {
            Commands = [Transfer],
        },
        SnapshotObstacle.Outrun => new(
            "Another node needs a snapshot, and has to begin again, because this leader could not keep the log until the last one was "
            + "installed.",
            "If that node has no warning of its own, enlarge this node's disk, or write less until it has caught up."),
        SnapshotObstacle.NotFetched => new(
            "This node needs a snapshot, and could not fetch it.", "Its lastError and its log say why. It tries again every two seconds."),
        _ => null,
    };

    private Diagnostic? WarnOfLevels(ReplicaView view)
    {
        if (view.Unreadable is { } level)
        {
            return new(
                $"This cluster is at level {level}, and this release, {ProductVersion.Version}, reads levels up to {cluster.MaxLevel}.",
                "It gets no data. Install a newer release.");
        }

        if (view.Unserved is { } lower)
        {
            return new(
                $"This cluster is at level {lower}, and this release, {ProductVersion.Version}, serves no level below {cluster.MinLevel}.",
                "So this node is not ready. Make a backup at the leader, and finish the earlier upgrade: POST /cluster/level.");
        }

        // Only an answer says which levels a follower reads.
        if (view.Followers.FirstOrDefault(follower => follower is { CanRead: false, LastAnswerAgo: not null }) is { } outdated)
        {
            return new($"{outdated.Name} has a release that does not read this cluster's level.", "It gets no data. Upgrade it.");
        }

        return null;
    }

    /// <summary>Warns of nodes that have lost their votes, as in a restore, and will not get them back without the operator.</summary>
    private Diagnostic? WarnOfMissingVoters(ReplicaView view)
    {
        if (view is not { Serving: true, Configuration.Replacing: [_, ..] replacing })
        {
            return null;
        }

        var isManual = cluster.ReplaceDisks == DiskReplacement.Manual;
        var missing = replacing.Intersect(cluster.VoterNames)
            .Where(name => isManual || view.Followers.All(follower => follower.Name != name))
            .ToList();
        var votes = isManual ? "and give it its vote with PUT /cluster/voters/{name}" : "and it votes when it has caught up";
        return missing.Count == 0 ? null : new(
            $"Fewer copies protect the data, because these nodes do not vote yet: {string.Join(", ", missing)}.",
            $"Start each with an empty data directory, {votes}. DELETE /cluster/voters/{{name}} gives one up.");
    }

    /// <summary>
    /// Returns the warning about a slow network. The leader cannot tell whether its own network is slow or everybody's: followers do not
    /// talk to each other.
    /// </summary>
    private Diagnostic WarnOfNetwork() => new(
        "The network is slow: messages from this leader to a majority of the voters and back take "
        + $"{slowRoundTrip.TotalMilliseconds:0} ms or more, and every write waits for that.",
        "Leadership does not move for this reason. If only this machine's network is slow, choose another leader: "
        + "POST /cluster/transfer. If the voters are far apart on purpose, set Replication:ElectionSilence to more than ten round trips.");

    private Diagnostic? WarnOfStorage(ReplicaView view) => view switch
    {
        { OutOfSpace: true } => WarnOfFullDisk(),
        { Low: true } => WarnOfLowDisk(),
        _ => null,
    };

    private Diagnostic WarnOfFullDisk()
    {
        var limit = FormatSize(storage.MaxDatabaseBytes);
        var orLimit = storage.MaxDatabaseBytes > 0 ? $", or the database has reached Storage:MaxDatabaseBytes, {limit}" : "";
        return new(
            $"'{directory}' has no space left, not even that of Storage:Reserve{orLimit}.",
            "This node falls behind, and cannot lead. It continues by itself when it has more space.");
    }

    private Diagnostic WarnOfLowDisk()
    {
        var orLimit = storage.MaxDatabaseBytes > 0
            ? $", or the database is closer than that to Storage:MaxDatabaseBytes, {FormatSize(storage.MaxDatabaseBytes)}"
            : "";
        return new(
            $"'{directory}' has less free space than Storage:Reserve, which is {FormatSize(storage.Reserve)}{orLimit}.",
            "If most voters are short of space, only deletes are accepted, and all other writes get 507. "
            + "Make room, or set Storage:Reserve lower if this volume is small: in addition to the data, it needs twice the reserve.");
    }

    /// <summary>Formats a size in MiB, or in a smaller unit if it is less than 1 MiB. Rounds down.</summary>
    private static string FormatSize(long bytes) => bytes switch
    {
        >= 1 << 20 => $"{bytes >> 20} MiB",
        >= 1 << 10 => $"{bytes >> 10} KiB",
        _ => $"{bytes} bytes",
    };

    /// <summary>Warns if the cluster's time is ahead. The difference is rounded, because every change of the text is logged.</summary>
    private static Diagnostic? WarnOfClocks(TimeSpan ahead)
    {
        if (ahead < NodeStatus.MaxAhead)
        {
            return null;
        }

        var difference = ahead switch
        {
            { TotalHours: >= 2 } => $"{ahead.TotalHours:0} hours",
            { TotalMinutes: >= 2 } => $"{ahead.TotalMinutes:0} minutes",
            _ => "up to 2 minutes",
        };
        return new(
            $"The cluster's time is {difference} ahead of the clocks of most voters.",
            "They are slow now, or were fast when something was written. Check them. "
            + "docs/operate/troubleshooting.md says what else to do (After clocks were wrong).");
    }
}
