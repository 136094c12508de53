using RestReplicas.Storage.Files;

namespace RestReplicas.Operations.ClusterFolders;

/// <summary>The folder with all that Prometheus and Grafana need. Its paths are relative, so the folder can be anywhere.</summary>
internal sealed class MonitoringFolder(ClusterFolder cluster)
{
    private const string Key = "restreplicas.key";
    private const string Alerts = "restreplicas-alerts.yml";

    /// <summary>The alerts find a cluster by this beginning of its job's name.</summary>
    private const string JobPrefix = "restreplicas";

    /// <summary>The default address of Alertmanager, without which nobody would receive the alerts.</summary>
    private const string Alerting = """
        alerting:
          alertmanagers:
            - static_configs:
                - targets: ["localhost:9093"]
        """;

    public string DeliveryAdvice =>
        $"For Prometheus, install the files in {Path.GetRelativePath(Environment.CurrentDirectory, Root)}/ (docs/operate/monitoring.md).";

    private string Root => cluster.PathOf(FileNames.Monitoring);

    public void Write()
    {
        DataFolders.Create(Root, isPrivate: true);
        CopyKey();
        AtomicFile.Copy(cluster.PathOf(FileNames.Authority), PathOf(FileNames.AuthorityCopy));
        GeneratedFile.Write(PathOf(Alerts), ComposeTemplate.Load("alerts.yml").Text);
        GeneratedFile.Write(PathOf("prometheus.yml"), CreateConfiguration());
        AtomicFile.Write(PathOf("restreplicas-grafana.json"), ComposeTemplate.Load("grafana.json").Text);
    }

    public void CopyKey()
    {
        if (Directory.Exists(Root) && File.Exists(cluster.PathOf(FileNames.MonitorKey)))
        {
            AtomicFile.Copy(cluster.PathOf(FileNames.MonitorKey), PathOf(Key));
        }
    }

    private string PathOf(string file) => Path.Combine(Root, file);

    private string CreateConfiguration()
    {
        var name = cluster.NodeFolders.First().Settings.Cluster.Name;
        var job = name.StartsWith(JobPrefix, StringComparison.Ordinal) ? name : $"{JobPrefix}-{name}";
        var targets = string.Join(", ", cluster.Description.Nodes.Values.Select(node => $"\"{node.Endpoint}\""));
        return ComposeTemplate.Load("prometheus.secure.yml")
            .Replace($"job_name: {JobPrefix}", $"job_name: {job}")
            .Replace("/run/own/authority.pem", FileNames.AuthorityCopy)
            .Replace("/run/own/key", Key)
            .ReplaceMatches("targets: .*", _ => $"targets: [{targets}]")
            .Replace("[alerts.yml]", $"[{Alerts}]\n\n{Alerting}")
            .Text;
    }
}
