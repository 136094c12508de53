using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Deployment;

/// <summary>Changes one machine after the other, until the first failure. It always ends with the state of each machine.</summary>
internal sealed class Rollout(DeploymentPlan plan, Machines machines, DeploymentSetup setup, CancellationToken stop)
{
    private readonly ClusterFolder _folder = setup.Folder;
    private readonly Dictionary<string, MachineState> _states =
        plan.Nodes.ToDictionary(node => node.Name, node => node.IsCurrent ? MachineState.Installed : MachineState.NotChanged);

    /// <summary>The voters whose new disks have not got their votes.</summary>
    private readonly HashSet<string> _newDisks = [.. plan.Nodes.Where(node => node.HasNewDisk).Select(node => node.Name)];

    private string? _leader = plan.Leader;
    private bool _hasNextLevel;

    public async Task Run()
    {
        try
        {
            var remaining = plan.Nodes.ToList();
            while (plan.Order(remaining, _leader).FirstOrDefault() is { } node)
            {
                await Change(node);
                remaining.Remove(node);
            }

            await WaitUntilAllAreReady();
            foreach (var node in plan.Nodes)
            {
                await WaitForVote(node.Name);
            }
        }
        catch (UserErrorException e)
        {
            throw new UserErrorException($"{e.Message}\nThe deployment has stopped. Run it again to continue.");
        }
        finally
        {
            PrintStates();
        }

        if (_hasNextLevel)
        {
            setup.Output.WriteLine("When the new release has proved itself: restreplicas cluster finish-upgrade");
        }
    }

    private async Task Change(PlannedNode node)
    {
        if (!node.IsCurrent || !node.IsReady)
        {
            ProgressBar.Say($"{(node.IsCurrent ? "Waiting for" : "Changing")} {node.Name}.");
            _states[node.Name] = node.IsCurrent ? MachineState.NotReady : MachineState.Begun;
            await Ask(node.Name, node.IsPostponed ? SessionAction.InstallKeys : SessionAction.Install);
            _states[node.Name] = MachineState.Installed;
        }

        if (node.AwaitsVote && _leader is not null)
        {
            await Promote(node.Name); // if the voters must restart first, it is tried again at the end
        }
    }

    /// <returns>The reason why a voter must get new settings first; null if the node votes.</returns>
    private async Task<string?> Promote(string name)
    {
        _states[name] = MachineState.NotPromoted;
        if (await setup.GrantVote(name) is { } obstacle)
        {
            return obstacle;
        }

        _folder.Description.Nodes[name].AwaitsVote = false;
        _folder.WriteDescription();
        _states[name] = MachineState.Installed;
        return null;
    }

    private async Task WaitUntilAllAreReady()
    {
        foreach (var name in plan.Nodes.Select(node => node.Name))
        {
            if (await Waiting.Until(() => FindObstacle(name), setup.ReadyLimit, stop) is { } obstacle)
            {
                _states[name] = MachineState.NotReady;
                throw new UserErrorException($"{obstacle}\n'restreplicas cluster status' says more.");
            }

            if (_folder.Description.Nodes[name].AwaitsVote && await Promote(name) is { } outdatedSetting)
            {
                throw new UserErrorException($"{name} was not made a voter: {outdatedSetting}");
            }
        }

        async Task<string?> FindObstacle(string name)
        {
            var reply = await Ask(name, SessionAction.ReadStatus);
            return reply.IsReady ? null : $"{name} is not ready.{reply.Status?.DescribeWarnings()}";
        }
    }

    /// <summary>Waits until a new disk votes. Until then, the replacement of another machine could cost the majority for good.</summary>
    private async Task WaitForVote(string name)
    {
        if (!_newDisks.Contains(name))
        {
            return;
        }

        var limit = _folder.Node(name).Settings.Replication.ReplaceAfter + setup.VoteLimit;
        if (await Waiting.Until(FindObstacle, limit, stop) is { } obstacle && machines.Missing.Count == 0)
        {
            throw new UserErrorException($"{obstacle}\nReplace no other machine yet. If the old machine of {name} still runs, stop it.");
        }

        async Task<string?> FindObstacle()
        {
            var warnings = (await Ask(name, SessionAction.ReadStatus)).Status?.DescribeWarnings();
            return _newDisks.Contains(name) ? $"{name} has a new disk, which does not vote yet.{warnings}" : null;
        }
    }

    private async Task<SessionReply> Ask(string name, SessionAction action)
    {
        var reply = await machines.Ask(name, new SessionRequest(action), stop);
        _leader = reply.Leader ?? _leader;
        _hasNextLevel |= reply.HasNextLevel;
        if (reply.IsReady)
        {
            _folder.RecordStarted();
            _newDisks.Remove(name);
        }

        if (reply.AwaitsVote)
        {
            _newDisks.Add(name);
        }

        return reply;
    }

    private void PrintStates()
    {
        foreach (var name in _folder.Description.Nodes.Keys)
        {
            setup.Output.WriteLine($"{name}: {DescribeState(name)}.");
        }
    }

    private string DescribeState(string name)
    {
        if (machines.Missing.TryGetValue(name, out var reason))
        {
            return $"NOT reached ({Printable.Of(reason)})";
        }

        var isPostponed = plan.Nodes.Single(node => node.Name == name).IsPostponed;
        var installed = isPostponed ? "has the API keys; the rest needs a restart, which would cost the majority" : "up to date";
        return _states[name] switch
        {
            MachineState.NotChanged => "not changed yet",
            MachineState.Begun => "begun, but not finished; it may have the change already",
            MachineState.NotReady => $"{installed}, but not ready",
            MachineState.NotPromoted => $"{installed}, but not a voter yet",
            _ when _newDisks.Contains(name) => $"{installed}, but not a voter yet",
            _ => installed,
        };
    }
}
