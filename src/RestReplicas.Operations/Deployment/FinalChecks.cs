using RestReplicas.Api.Cluster;
using RestReplicas.Operations.Administration;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Deployment;

/// <summary>
/// Ends a deployment with the cluster's checks. Only refused backups make it fail. The machines have the folder by then, so a key
/// gets through any fault.
/// </summary>
internal sealed class FinalChecks(Machines machines, DeploymentSetup setup, CancellationToken stop)
{
    /// <summary>The time in which a node that has just started knows whether it reaches Redis and the other nodes.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>The time in which the nodes notice what the deployment has repaired.</summary>
    private static readonly TimeSpan RepairTime = TimeSpan.FromSeconds(6);

    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly List<string> _lost = [];
    private ClusterViews? _views;

    /// <summary>Returns why a node cannot write backups; null if all nodes can.</summary>
    internal static string? FindRefusedBackups(IEnumerable<CheckResult> checks) =>
        checks.FirstOrDefault(check => check.Topic == Topics.Backup.Name || check.Topic == Topics.Log.Name)?.Detail;

    /// <exception cref="UserErrorException">The backup location refuses backups.</exception>
    public async Task Run()
    {
        await Waiting.Until(FindUnfinished, Limit, stop);
        setup.Output.WriteLine();
        if (_views is null)
        {
            setup.Output.WriteLine("The cluster was not checked. Run 'restreplicas cluster status'.");
            return;
        }

        var missing = machines.Missing.Keys.Select(name => FolderCheck.Folder.Warning("The machine was not reached.", name));
        var ofBalancer = await BalancerCheck.Run(setup.Folder.Description, stop);
        var ofFolder = FolderCheck.Run(_views, setup.Folder.Description, missing.Concat(ofBalancer));
        var checks = _views.RunChecks();
        CheckReport.Print([.. checks, .. ofFolder], _views.Best.Tolerates, setup.Output);
        if (FindRefusedBackups(checks) is { } refusal)
        {
            throw new UserErrorException(
                $"The machines have the folder, but backups fail with it. {refusal}\nCorrect that, and deploy again.");
        }
    }

    private async Task<string?> FindUnfinished()
    {
        var statuses = new List<ClusterBody>();
        foreach (var name in machines.Reached.Keys.Except(_lost))
        {
            if (await ReadStatus(name) is { } status)
            {
                statuses.Add(status);
            }
        }

        _views = statuses.Count == 0 ? null : new ClusterViews(statuses, setup.Folder.Description);
        var checks = _views?.RunChecks() ?? [];
        var warnings = checks.FindAll(check => check.State == CheckStates.Warning);
        if (warnings is [var first, ..] && _watch.Elapsed < RepairTime)
        {
            return $"The check '{first.Name}' does not hold yet.";
        }

        if (FindRefusedBackups(checks) is not null)
        {
            return "A node tries its backups again."; // the deployment may have corrected the cause
        }

        var ofBackups = warnings.FindAll(check => check.Name == Check.Backups.Name);
        var awaitsBackup = ofBackups is [var only] && only.Topic == Topics.FirstBackup.Name;
        return awaitsBackup ? ofBackups[0].Detail : checks.Find(check => check.State == CheckStates.Pending)?.ToString();
    }

    private async Task<ClusterBody?> ReadStatus(string name)
    {
        try
        {
            var reply = await machines.Ask(name, new SessionRequest(SessionAction.ReadStatus), stop);
            return reply.Status;
        }
        catch (UserErrorException e)
        {
            _lost.Add(name);
            setup.Output.WriteLine($"{e.Message} The checks lack the view of {name}.");
            return null;
        }
    }
}
