using RestReplicas.Api.Cluster;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Systemd;

/// <summary>Waits until the installed node is ready, or until it is clear that the node needs the operator's next step.</summary>
/// <param name="before">The node's view before its restart; null if it gave none. After a majority, only a ready node will do.</param>
/// <param name="isDeployment">Whether a cluster that had no leader may still have none, because the next machines may correct it.</param>
internal sealed class ReadinessWaiter(ClusterBody? before, bool isDeployment, CancellationToken stop)
{
    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan ReadyLimit = TimeSpan.FromMinutes(10);

    /// <summary>The time in which a node that has just started reaches the nodes that run.</summary>
    private static readonly TimeSpan ContactTime = TimeSpan.FromSeconds(5);

    private readonly Stopwatch _withoutOthers = new();
    private readonly LeaderlessWatch _leaderless = new(TimeProvider.System);
    private ClusterBody? _state;

    public Task Wait() => Wait(FindObstacle);

    public Task WaitUnlessLeaderless() => Wait(state => state is { Cluster: not null, IsLeaderless: true } ? null : FindObstacle(state));

    public Task WaitForStart() => Wait(_ => null);

    /// <summary>Returns the last lines of a journal, without stack frames and the repetitions of a service that keeps starting.</summary>
    internal static string ReasonIn(string journal)
    {
        string[] noise = ["at ", "--- End", "Started ", "Starting ", "Stopped ", $"{SystemdService.Name}.service: Scheduled"];
        var lines = journal.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Where(line => !noise.Any(start => line.StartsWith(start, StringComparison.Ordinal)));
        return string.Join('\n', lines.Reverse().Distinct().Take(8).Reverse());
    }

    private async Task Wait(Func<ClusterBody, string?> findObstacle)
    {
        using var probe = new ServiceProbe(SystemdService.Folder, SystemdService.ReadInvocation);
        var obstacle = await Waiting.Until(() => Ask(probe), StartLimit, stop)
            ?? await Waiting.Until(async () => await Ask(probe) ?? findObstacle(_state!), ReadyLimit, stop);
        if (obstacle is not null)
        {
            throw new UserErrorException(
                $"The service is installed, but not ready: {obstacle}\nRun this again to wait longer. Its log: journalctl -u restreplicas");
        }

        Report(_state!);
    }

    private static void Report(ClusterBody state)
    {
        var node = state.Own;
        var absent = string.Join(", ", state.Nodes.Where(other => !other.Reachable).Select(other => other.Name));
        var awaited = absent == "" ? "a majority" : $"{absent}. If they run already, check that the peer ports are open";
        Console.WriteLine(node.IsReady
            ? $"{node.Name} is ready at {node.PublicUri}, with release {node.Version}."
            : $"{node.Name} runs, and waits for {awaited}.");
        foreach (var warning in node.Warnings ?? [])
        {
            ProgressBar.Say($"Warning: {warning}");
        }
    }

    private async Task<string?> Ask(ServiceProbe probe)
    {
        var (reply, isFromOtherProcess) = await probe.Ask(stop);
        if (reply.State is null && !SystemdService.IsRunning)
        {
            var log = SystemCommand.Read("journalctl", "--unit", SystemdService.Name, "--lines=200", "--output", "cat", "--no-pager");
            throw new UserErrorException(
                $"The service is installed, but its node does not start. The end of its log:\n{ReasonIn(log)}\n"
                + "If a setting or a file is wrong, correct the cluster's folder, and deploy it again.");
        }

        if (isFromOtherProcess)
        {
            throw new UserErrorException(
                $"The service is installed, but another process answers at {reply.Url}. If that is the node's old machine, or a node that "
                + $"was started by hand, stop it. Make sure that {reply.Url.Host} leads to this machine, and run this again.");
        }

        _state = reply.State;
        _leaderless.Record(_state);
        return reply.IsDown ? "The node is starting." : reply.Error;
    }

    private string? FindObstacle(ClusterBody state)
    {
        if (state.Own.IsReady)
        {
            return null;
        }

        if (state.Own.FindingWith(Effects.ChecksLocation) is { } checking)
        {
            return checking.Detail;
        }

        var guard = state.Nodes.Prepend(state.Own)
            .Select(node => node.FindingWith(Effects.HoldsBootstrap) is { } holding ? $"{node.Name} says: {holding.Detail}" : null)
            .FirstOrDefault(said => said is not null);
        var needsOthers = state.Cluster is null ? guard is not null || state.Nodes.Any(node => !node.Reachable) : !state.Quorum;
        if (before is { Quorum: true } || !needsOthers)
        {
            _withoutOthers.Reset();
            return DescribeCatchingUp(state);
        }

        _withoutOthers.Start();
        if (_withoutOthers.Elapsed < ContactTime)
        {
            return $"{state.Node} looks for a cluster.";
        }

        return guard is null ? null : throw new UserErrorException($"The service is installed and runs, but is not ready. {guard}");
    }

    private string? DescribeCatchingUp(ClusterBody state)
    {
        var warnings = state.DescribeWarnings();
        if (!_leaderless.HasLasted)
        {
            return $"{state.Node} has not caught up with a leader yet. {state.Own.LastError}".TrimEnd() + warnings;
        }

        return isDeployment && before?.Leader is null
            ? null
            : throw new UserErrorException(
                $"The service is installed and runs, but is not ready. {LeaderlessWatch.Finding}{warnings}\n"
                + "If a setting causes that, correct the cluster's folder, and deploy it to all machines.");
    }
}
