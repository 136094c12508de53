using RestReplicas.Backups;
using RestReplicas.Documents.History;
using RestReplicas.Replication;
using RestReplicas.Replication.Peers.Reports;

namespace RestReplicas.Api.Cluster;

/// <summary>Puts together what this node reports to its peers and in <c>GET /cluster</c>, by asking the owner of each fact.</summary>
internal sealed class NodeReporter(
    Node node,
    BackupFacts backups,
    PortMonitor ports,
    DiskMonitor disk,
    HistoryMonitor history,
    SettingsMonitor settings,
    FolderReporter folder)
{
    /// <summary>The time when an operator last transferred leadership away from this node.</summary>
    public DateTime? HandedOver { get; set; }

    public PeerStatus Describe() => node.Report with
    {
        Backup = backups.Describe(),
        HandedOver = HandedOver,
        Reach = ports.Reach,
        Space = disk.Space,
        ShortHistories = history.ShortHistories > 0 ? history.ShortHistories : null,
        Settings = settings.Own,
        Folder = folder.Describe(),
    };
}
