using RestReplicas.Operations.ClusterFolders;

namespace RestReplicas.Operations.Deployment;

/// <summary>Prints what a deployment will change, and what is left to the user afterwards.</summary>
internal sealed class DeploymentReport(DeploymentPlan plan, ClusterFolder folder, TextWriter output)
{
    /// <summary>The files for the balancer and Prometheus that have changed since the last deployment to any of the machines.</summary>
    private readonly List<string> _otherFiles = FindOtherFiles(plan, folder);

    public void PrintPlan()
    {
        foreach (var node in plan.Order(plan.Nodes, plan.Leader))
        {
            var vote = node.AwaitsVote ? ", and will become a voter" : "";
            output.WriteLine($"{node.Name}{(node.Name == plan.Leader ? " (the leader)" : "")} {DescribeEffect(node)}{vote}.");
            foreach (var change in DescribeChanges(node.Difference))
            {
                output.WriteLine($"  {Printable.Of(change)}");
            }
        }

        foreach (var name in plan.Missing)
        {
            output.WriteLine($"{name} was not reached, and stays as it is.");
        }

        if (!plan.HasSpareVoter && plan.Nodes.Any(node => node.Restarts && folder.Description.Nodes[node.Name].Voter))
        {
            output.WriteLine("With fewer than three voters, writes pause during a restart.");
        }

        if (_otherFiles.Count > 0)
        {
            var files = Printable.Of(string.Join(", ", _otherFiles));
            output.WriteLine($"Changed for the balancer or Prometheus, for you to install: {files}.");
        }

        output.WriteLine();
    }

    public void PrintAdvice()
    {
        if (HasChanged(FileNames.Balancer) && folder.Balancer is { } balancer)
        {
            output.WriteLine(balancer.DeliveryAdvice());
        }

        if (HasChanged(FileNames.Monitoring) && folder.Monitoring is { } monitoring)
        {
            output.WriteLine(monitoring.DeliveryAdvice);
        }

        if (plan.Missing.Count > 0)
        {
            output.WriteLine($"Run this again when {string.Join(" and ", plan.Missing)} can be reached.");
        }

        bool HasChanged(string subfolder) => _otherFiles.Exists(file => file.StartsWith($"{subfolder}/", StringComparison.Ordinal));
    }

    private static List<string> FindOtherFiles(DeploymentPlan plan, ClusterFolder folder)
    {
        var records = plan.Nodes.Select(node => node.Difference.Record).OfType<DeploymentRecord>().ToList();
        var changed = DeploymentRecord.Of(folder).OtherFiles
            .Where(file => records is [] || records.Exists(record => !record.OtherFiles.Contains(file)));
        return [.. changed.Select(file => file.Key)];
    }

    private static string DescribeEffect(PlannedNode node) => node switch
    {
        { Difference.IsInstalled: false } => $"will be installed with release {node.Difference.Version}",
        { Difference.IsRunning: false } => "does not run, and will be started",
        { IsPostponed: true } => "gets only the API keys for now, because its restart would cost the majority",
        { Restarts: true } => "restarts",
        { IsCurrent: true } => "needs no change",
        { Difference: { ChangedFiles: [], LacksBackupDirectory: true } } => "gets its backup directory, if that disk is mounted",
        { Difference.ChangedFiles: [] } => "only records this deployment",
        _ => "changes without a restart",
    };

    private static IEnumerable<string> DescribeChanges(NodeDifference node)
    {
        if (!node.IsInstalled)
        {
            return [];
        }

        string[] certificates = [FileNames.Certificate, FileNames.Authority];
        string[] program = node.ReplacedVersion is { } replaced ? [$"{node.Version} in place of {replaced}"] : [];
        return
        [
            .. Line("Program", program),
            .. Line("Settings", node.ChangedSettings),
            .. node.KeyChanges,
            .. Line("Certificates", node.ChangedFiles.Intersect(certificates)),
            .. Line("Other files", node.ChangedFiles.Except([.. certificates, FileNames.Settings, FileNames.Keys])),
        ];

        static string[] Line(string subject, IEnumerable<string> names) =>
            string.Join(", ", names) is { Length: > 0 } list ? [$"{subject}: {list}."] : [];
    }
}
