using System.Diagnostics.Metrics;
using RestReplicas.Backups.Schedule;
using RestReplicas.Common.Credentials;
using RestReplicas.Documents.History;
using RestReplicas.Replication;
using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Replication.Status;
using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Telemetry;

/// <summary>The metrics of the node itself. Most are read from its status when they are collected.</summary>
internal static class NodeMetrics
{
    public const string Name = "RestReplicas";

    private static readonly string[] Roles = ["leader", "follower", "learner"];

    public static void Create(
        IMeterFactory meters,
        Node node,
        ReplicationOptions replication,
        DataDirectory directory,
        NodeCredentials credentials,
        ScheduledBackups backups,
        HistoryMonitor history)
    {
        var meter = meters.Create(Name);

        Set("role", "The role of the node: 1 for the current one.", status => Roles.Select(role => (role, role == status.RoleName())));
        Set(
            "lease",
            "The state of the lease on this node: 1 for the current one. failsafe: the node leads although its lease is unknown or lost.",
            status => Enum.GetValues<LeaseState>().Select(state => (state.Word(), state == status.View.Lease.State)));
        Set("trouble", "Problems of the node: 1 for each that it has.", status =>
        [
            ("damaged", status.Damage is not null), ("disputed", status.View.Disputed is not null),
            ("storage-low", status.StorageLow), ("storage-full", status.View.StorageFull),
        ]);
        Observe(
            "warning",
            "1 for each warning that the node has in GET /cluster.",
            unit: null,
            "topic",
            _ => node.Warnings.WarnedTopics.Select(topic => (topic.Replace(' ', '-'), (double?)1)));

        Gauge("ready", "1 if the node can serve reads, as in GET /health/ready.", status => status.WhyNotReady(node.Now) is null ? 1 : 0);
        Gauge("serving", "1 if the node leads and accepts writes.", status => status.Leads ? 1 : 0);
        Gauge("term", "The current term, which rises with every election.", status => status.View.Term.Value);
        Gauge("voters", "The number of voters in the configuration in force.", status => status.View.Configuration?.Voters.Count);
        Gauge("voters.configured", "The number of voters in this node's Cluster:Voters.", status => status.ConfiguredVoters.Count);
        Gauge(
            "voters.spare",
            "On the leader: the number of voters that may still fail before writes stop.",
            status => FaultTolerance.CountOnLeader(status, replication.QuorumTimeout));
        Gauge(
            "committed.index",
            "The last index that the node knows to be committed. Its rate is the rate of writes.",
            status => status.View.Commit);
        Gauge("applied.index", "The last index that readers see on this node.", status => status.Applied.Index);
        Gauge(
            "staleness",
            "The maximum staleness of reads on this node; missing while it is unknown.",
            status => status.View.Freshness?.Staleness(node.Now)?.TotalSeconds,
            "s");
        Gauge("writes.waiting", "Writes that wait for their outcome; Replication:WriteQueue limits them.", _ => node.PendingWriteCount);
        Observe(
            "delay",
            "How long writes wait for this node's disk, and for a processor: medians over two seconds.",
            "s",
            "resource",
            status => [("disk", status.View.Machine.Disk.TotalSeconds), ("processor", status.View.Machine.Processor.TotalSeconds)]);
        Observe(
            "certificate.remaining",
            "The time until a certificate expires: the one for clients, the one for peers if it differs, and their authority's.",
            "s",
            "certificate",
            _ => credentials.Certificates.Select(c => (c.Name, (double?)(c.Expires - DateTime.UtcNow).TotalSeconds)));

        Gauge(
            "storage",
            "The size of the database file, without its write-ahead log.",
            _ => new FileInfo(directory.Database) is { Exists: true } file ? file.Length : null,
            "By");
        Gauge(
            "storage.wal",
            "The size of the database's write-ahead log.",
            _ => new FileInfo($"{directory.Database}-wal") is { Exists: true } file ? file.Length : 0,
            "By");
        Gauge(
            "storage.free",
            "The free space on the data disk for this node's user.",
            _ => directory.Copies.Measure().Bytes,
            "By");

        Gauge(
            "disk.pace",
            "The operations a second that the disk took in the last large checkpoint; missing before the first.",
            _ => node.IoGauge?.LastPace is > 0 and var pace ? pace : null);
        meter.CreateObservableCounter(
            "restreplicas.disk.limited",
            () => node.IoGauge?.LimitedSeconds ?? 0,
            "s",
            "The time for which this node's disk had no budget for clients' writes.");

        Gauge("history.short", "Collections whose history was cut to less than a day on this node.", _ => history.ShortHistories);

        if (backups.Period is { } period)
        {
            Gauge("backup.interval", "The interval between backups (Backups:Every).", _ => period.TotalSeconds, "s");
            Gauge(
                "backup.success.timestamp",
                "When the newest backup in Backups:To was begun, in seconds since 1970; 0: none is known.",
                _ => Timestamp(backups.Facts.Newest?.At),
                "s");
            Gauge(
                "backup.check.timestamp",
                "When this node last read a backup back and verified that it can be restored, in seconds since 1970; 0: not yet.",
                _ => backups.Checks ? Timestamp(backups.Facts.Newest?.CheckedAt) : null,
                "s");
            Gauge(
                "backup.restorable.timestamp",
                "The time up to which all writes can be restored, as far as this node knows, in seconds since 1970; 0: unknown. "
                    + "Missing if the log is not archived.",
                _ => backups.WritesLog ? Timestamp(backups.Facts.RestorableUntil) : null,
                "s");
            meter.CreateObservableCounter(
                "restreplicas.backup.failures",
                () => backups.Failures,
                unit: null,
                "Backups that this node failed to make, and times that it could not list the backups in Backups:To.");
        }

        Followers(
            "lag.entries",
            "On the leader: entries that a follower is not known to have on disk.",
            (status, f) => Math.Max(0, status.View.Last.Index - f.Match));
        Followers(
            "silence",
            "On the leader: the time since a follower's last response; missing before the first one.",
            (_, f) => f.LastAnswerAgo?.TotalSeconds,
            "s");
        Pushes("push.retries", "On the leader: attempts to push entries to a follower after a failed one.", push => push.Retries);
        Pushes("circuit.breaks", "On the leader: how often the circuit breaker paused pushes to a follower.", push => push.CircuitBreaks);

        var saves = meter.CreateHistogram<double>(
            "restreplicas.save.duration", "s", "The duration of synced transactions, each with all writes that were queued.");
        node.SaveCompleted += took => saves.Record(took.TotalSeconds);

        void Gauge(string name, string help, Func<NodeStatus, double?> value, string? unit = null) =>
            Observe(name, help, unit, null, status => [("", value(status))]);

        void Set(string name, string help, Func<NodeStatus, IEnumerable<(string Member, bool Is)>> members) =>
            Observe(name, help, null, name, status => members(status).Select(m => (m.Member, (double?)(m.Is ? 1 : 0))));

        void Followers(string name, string help, Func<NodeStatus, FollowerView, double?> value, string? unit = null) =>
            Observe(
                $"follower.{name}", help, unit, "follower", status => status.View.Followers.Select(f => (f.Name.Value, value(status, f))));

        void Pushes(string name, string help, Func<PushStatus, long> count) =>
            meter.CreateObservableCounter(
                $"restreplicas.follower.{name}",
                () => node.Pushes.Select(push => new Measurement<long>(count(push), new TagList { { "follower", push.Follower } })),
                unit: null,
                help);

        void Observe(
            string name, string help, string? unit, string? label, Func<NodeStatus, IEnumerable<(string Of, double? Value)>> values) =>
            meter.CreateObservableGauge(
                $"restreplicas.{name}",
                () => values(node.Status)
                    .Where(v => v.Value is not null)
                    .Select(v => new Measurement<double>(v.Value!.Value, label is null ? [] : [new(label, v.Of)])),
                unit,
                help);
    }

    /// <summary>Returns the seconds since 1970; 0 if there is no time.</summary>
    private static double Timestamp(DateTime? time) => time is { } known ? (known - DateTime.UnixEpoch).TotalSeconds : 0;
}
