using RestReplicas.Operations.ClusterFolders;

namespace RestReplicas.Operations.Deployment;

/// <summary>The file in which a machine records what was deployed to it.</summary>
/// <param name="State">The folder's line in its <see cref="FolderHistory"/>.</param>
/// <param name="OtherFiles">The hashes of the files for the balancer and Prometheus, by their paths in the cluster's folder.</param>
internal sealed record DeploymentRecord(string State, Dictionary<string, string> OtherFiles)
{
    public static DeploymentRecord Of(ClusterFolder folder)
    {
        var files = new[] { FileNames.Balancer, FileNames.Monitoring }.Except(folder.Description.Nodes.Keys).SelectMany(folder.HashFiles);
        return new DeploymentRecord(folder.History.ComputeState(), files.ToDictionary());
    }

    /// <summary>Returns null if there is no record. No folder descends from a damaged record.</summary>
    public static DeploymentRecord? Read(NodeFolder folder)
    {
        try
        {
            var file = folder.PathOf(FileNames.Deployed);
            return File.Exists(file) ? JsonSerializer.Deserialize<DeploymentRecord>(File.ReadAllText(file)) : null;
        }
        catch (JsonException)
        {
            return new DeploymentRecord("damaged", []);
        }
    }
}
