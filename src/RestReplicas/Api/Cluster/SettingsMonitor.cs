using RestReplicas.Api.Access;
using RestReplicas.Common;
using RestReplicas.Configuration.Loading;
using RestReplicas.Replication;
using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Replication.Status;

namespace RestReplicas.Api.Cluster;

/// <summary>Notes the settings that differ from those of the peers, or that the node has ignored.</summary>
internal sealed class SettingsMonitor(
    NodeWarnings warnings,
    PortMonitor ports,
    KeyRing keys,
    AccessOptions access,
    LeaseOptions lease,
    BackupOptions backups,
    ReadOptions reads,
    IConfiguration configuration)
    : PollingService(TimeSpan.FromSeconds(1))
{
    /// <summary>The time before a difference is noted. It exceeds the age of the peers' replies, and most deliveries of a change.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(12);

    private readonly Dictionary<Topic, TimeSpan> _differsSince = [];
    private TimeSpan _keysChangedAt;

    /// <summary>The settings that this node reports to its peers; null before the first poll.</summary>
    public SharedSettings? Own { get; private set; }

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        warnings.Set(Topics.IgnoredSettings, Diagnostic.Join([.. SettingsReader.FindIgnored(configuration).Select(Describe)]));
        return base.StartAsync(cancellationToken);
    }

    protected internal override Task Poll(CancellationToken stopping)
    {
        var now = NodeClock.Elapsed;
        var fingerprint = access.NeedsKey ? keys.Fingerprint() : null;
        if (Own is not { } before || fingerprint != before.Keys)
        {
            _keysChangedAt = now;
        }

        var own = new SharedSettings(lease.Redis.Count > 0, backups.To is not null, reads.Current, fingerprint, now - _keysChangedAt);
        Own = own;
        var others = ports.Replies.Where(reply => reply.Settings is not null).ToDictionary(reply => reply.Name, reply => reply.Settings!);
        foreach (var (topic, diagnostic) in new SettingsComparison(own, others).Run())
        {
            warnings.Set(topic, HasLasted(topic, differs: diagnostic is not null, now) ? diagnostic : null);
        }

        return Task.CompletedTask;
    }

    private static Diagnostic Describe(string variable) => new(
        $"The variable {variable} is no setting, so the node ignores it.",
        $"Did you mean {SettingsReader.WithDoubleUnderscores(variable)}?",
        Severity.Note);

    private bool HasLasted(Topic topic, bool differs, TimeSpan now)
    {
        if (!differs)
        {
            _differsSince.Remove(topic);
            return false;
        }

        _differsSince.TryAdd(topic, now);
        return now - _differsSince[topic] >= Grace;
    }
}
