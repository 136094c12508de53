using RestReplicas.Replication.Status;

namespace RestReplicas.Replication;

/// <summary>Publishes the status, and logs its changes.</summary>
public sealed partial class Node
{
    private static readonly TimeSpan CampaignLogInterval = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How far the cluster's time may be ahead of the voters' clocks without a warning. Clocks that NTP sets differ by less.
    /// </summary>
    internal static readonly TimeSpan MaxAhead = TimeSpan.FromSeconds(10);

    /// <summary>The warning about a slow machine. It contains no measured values, because every change of its text is logged.</summary>
    private const string SlowMachine =
        "This machine is slow: writes wait for its disk, or for a processor; the metric restreplicas_delay_seconds shows which. "
        + "Cloud volumes are slow when their burst credits are used up, and containers when they are over their limit. "
        + "Leadership goes to another voter if one is much quicker, unless Replication:KeepSlowLeader is true.";

    private TimeSpan _campaignLoggedAt;
    private ClusterConfiguration? _compared;
    private string? _votersDiffer;

    private void Publish()
    {
        var view = View;
        var before = _status?.View;
        if (!ReferenceEquals(before, view))
        {
            RecordPeerAddresses(view);
            CompareVoters(view);
            Warnings.Set("level", WarnOfLevels(view));
            Warnings.Set("voters", WarnOfMissingVoters(view));
            Warnings.Set("clocks", WarnOfClocks(view.Ahead));
            Warnings.Set("storage", WarnOfStorage(view));
            Warnings.Set("network", view.IsNetworkSlow ? WarnOfNetwork() : null);
            Warnings.Set("machine", view.IsSlow ? SlowMachine : null);
            if (before is not null)
            {
                OnViewChanged(before, view);
            }
        }

        _status = new NodeStatus(NodeClock.Elapsed, _name, _disk, _address, view, _applied, _lastError, _draining, _configuredVoters)
        {
            Digest = _digest,
            Warnings = Warnings.Messages,
            LeaderKnownAt = view.LeaderHeard ? _now.Clock : _status?.LeaderKnownAt,
            Yields = _yieldReason == ChecksFirst ? null : _yieldReason,
        };
        _waiters.Complete(_status);
    }

    /// <summary>Records the addresses of nodes that announce themselves, and of leaders in replies, before sending to them.</summary>
    private void RecordPeerAddresses(Input input)
    {
        if (input is RequestReceived { Request: AnnounceRequest announce } && AcceptsAddressFrom(announce.Header))
        {
            _peers.SetPeerUrl(announce.Header.From, announce.Address.PeerUrl);
        }
        else if (input is ResponseReceived { Response: AnnounceResponse { Leader: { } leader, Address: { } address } })
        {
            _peers.SetPeerUrl(leader, address.PeerUrl);
        }
    }

    /// <summary>
    /// False if the sender belongs to another cluster, or if a follower with the same name and another disk still responds.
    /// </summary>
    private bool AcceptsAddressFrom(Header sender)
    {
        if (sender.Cluster is { } cluster && cluster != View.Configuration?.Cluster)
        {
            return false;
        }

        return !View.Followers.Any(follower =>
            follower.Name == sender.From && follower.Disk != sender.Disk && follower.LastAnswerAgo < _options.QuorumTimeout);
    }

    private void RecordPeerAddresses(ReplicaView view)
    {
        if (view is { Leader: { } leader, LeaderAddress: { } address })
        {
            _peers.SetPeerUrl(leader, address.PeerUrl);
        }

        foreach (var follower in view.Followers)
        {
            if (follower.Address is { } reported)
            {
                _peers.SetPeerUrl(follower.Name, reported.PeerUrl);
            }
        }
    }

    /// <summary>Logs if <c>Cluster:Voters</c> is not in force: operators might not know that only an empty node uses the setting.</summary>
    private void CompareVoters(ReplicaView view)
    {
        if (view.Configuration is { } configuration && configuration != _compared)
        {
            _compared = configuration;
            var inForce = configuration.Voters.Select(v => v.Name).OrderBy(n => n.Value, StringComparer.Ordinal).ToList();
            if (!inForce.SequenceEqual(_configuredVoters))
            {
                var configuredNames = string.Join(", ", _configuredVoters);
                var namesInForce = string.Join(", ", inForce);
                _log.VotersDiffer(configuredNames, namesInForce);
                _votersDiffer = $"Cluster:Voters names {configuredNames}; the configuration in force names {namesInForce}.";
                _lastError = _votersDiffer;
            }
            else if (_lastError == _votersDiffer)
            {
                _lastError = null;
            }
        }
    }

    private string? WarnOfLevels(ReplicaView view)
    {
        if (view.Unreadable is { } level)
        {
            return $"This cluster is at level {level}, and this release, {ProductVersion.Version}, "
                + $"reads levels up to {_cluster.MaxLevel}. It gets no data. Install a newer release.";
        }

        if (view.Followers.FirstOrDefault(follower => !follower.CanRead) is { } outdated)
        {
            return $"{outdated.Name} has a release that does not read this cluster's level. It gets no data. Upgrade it.";
        }

        return null;
    }

    /// <summary>Warns of nodes that have lost their votes, as in a restore, and will not get them back without the operator.</summary>
    private string? WarnOfMissingVoters(ReplicaView view)
    {
        if (view is not { Serving: true, Configuration.Replacing: [_, ..] replacing })
        {
            return null;
        }

        var isManual = _cluster.ReplaceDisks == DiskReplacement.Manual;
        var missing = replacing.Intersect(_configuredVoters)
            .Where(name => isManual || view.Followers.All(follower => follower.Name != name))
            .ToList();
        var votes = isManual ? "and give it its vote with PUT /cluster/voters/{name}" : "and it votes when it has caught up";
        return missing.Count == 0 ? null
            : $"Fewer copies protect the data, because these nodes do not vote yet: {string.Join(", ", missing)}. Start each with an "
                + $"empty data directory, {votes}. DELETE /cluster/voters/{{name}} gives one up.";
    }

    /// <summary>The leader cannot tell whether its own network is slow or everybody's: followers do not talk to each other.</summary>
    private string WarnOfNetwork() =>
        "The network is slow: messages from this leader to a majority of the voters and back take "
        + $"{ReplicaOptions().SlowRoundTrip.TotalMilliseconds:0} ms or more, and every write waits for that. "
        + "Leadership does not move for this reason. If only this machine's network is slow, choose another leader: "
        + "POST /cluster/transfer. If the voters are far apart on purpose, set Replication:ElectionSilence to more than ten round trips.";

    private string? WarnOfStorage(ReplicaView view) => view switch
    {
        { OutOfSpace: true } => WarnOfFullDisk(),
        { Low: true } => WarnOfLowDisk(),
        _ => null,
    };

    private string WarnOfFullDisk()
    {
        var limit = FormatSize(_storage.MaxDatabaseBytes);
        var orLimit = _storage.MaxDatabaseBytes > 0 ? $", or the database has reached Storage:MaxDatabaseBytes, {limit}" : "";
        return $"'{_directory.Root}' has no space left, not even that of Storage:Reserve{orLimit}. "
            + "This node falls behind, and cannot lead. It continues by itself when it has more space.";
    }

    private string WarnOfLowDisk()
    {
        var orLimit = _storage.MaxDatabaseBytes > 0
            ? $", or the database is closer than that to Storage:MaxDatabaseBytes, {FormatSize(_storage.MaxDatabaseBytes)}"
            : "";
        return $"'{_directory.Root}' has less free space than Storage:Reserve, which is {FormatSize(_storage.Reserve)}{orLimit}. "
            + "If most voters are short of space, only deletes are accepted, and all other writes get 507. "
            + "Make room, or set Storage:Reserve lower if this volume is small: in addition to the data, it needs twice the reserve.";
    }

    /// <summary>Formats a size in MiB, or in a smaller unit if it is less than 1 MiB. Rounds down.</summary>
    private static string FormatSize(long bytes) => bytes switch
    {
        >= 1 << 20 => $"{bytes >> 20} MiB",
        >= 1 << 10 => $"{bytes >> 10} KiB",
        _ => $"{bytes} bytes",
    };

    /// <summary>Warns if the cluster's time is ahead. The difference is rounded, because every change of the text is logged.</summary>
    private static string? WarnOfClocks(TimeSpan ahead)
    {
        if (ahead < MaxAhead)
        {
            return null;
        }

        var difference = ahead switch
        {
            { TotalHours: >= 2 } => $"{ahead.TotalHours:0} hours",
            { TotalMinutes: >= 2 } => $"{ahead.TotalMinutes:0} minutes",
            _ => "up to 2 minutes",
        };
        return $"The cluster's time is {difference} ahead of the clocks of most voters: "
            + "they are slow now, or were fast when something was written. Check them. "
            + "docs/troubleshooting.md says what else to do (After clocks were wrong).";
    }

    private void OnViewChanged(ReplicaView before, ReplicaView view)
    {
        _leadershipChanged |= before.Role != view.Role || before.Term != view.Term || before.Leader != view.Leader
            || before.Serving != view.Serving || before.LeaderHeard != view.LeaderHeard;
        if (before.Role != Role.Leader && view.Role == Role.Leader)
        {
            _log.Elected(_name, view.Term, view.Last);
        }
        else if (before.Role == Role.Leader && view.Role != Role.Leader)
        {
            _peers.CancelBatches();
            _log.SteppedDown(_name, before.Term, view.Refusal);
        }
        else if (_replica is not null && view.Refusal is { } refusal && refusal != before.Refusal && _now.Clock >= _campaignLoggedAt)
        {
            // Limit how often this is logged: a node that cannot win keeps trying. The status always shows the latest reason.
            _campaignLoggedAt = _now.Clock + CampaignLogInterval;
            _log.CampaignFailed(_name, refusal);
        }

        if (before.Disputed is null && view.Disputed is { } index)
        {
            _log.StatesDiffer(index);
            _lastError = $"The states of the voters differ at index {index}, and no majority says which is right.";
        }

        if (!before.Serving && view.Serving)
        {
            _log.Serves(_name, view.Term);
        }

        if (view.Role == Role.Follower && view.Leader is { } leader && (leader != before.Leader || view.Term != before.Term))
        {
            _log.Follows(_name, leader, view.Term);
        }
        else if (before.LeaderHeard && !view.LeaderHeard && before is { Role: not Role.Leader, Leader: { } silent })
        {
            _log.LeaderSilent(_name, silent);
        }

        if (before.Lease.State != view.Lease.State)
        {
            _log.LeaseChanged(before.Lease.State, view.Lease.State);
        }
    }
}
