using RestReplicas.Peers;

namespace RestReplicas.Replication;

public sealed partial class Node
{
    /// <summary>Adds the node's folder to its reports. Must be called before the start.</summary>
    internal void ReportFolder(Func<FolderStatus?> describe) => _identity.Related.DescribeFolder = describe;
}
