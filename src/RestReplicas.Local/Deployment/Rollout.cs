using RestReplicas.CommandLine;
using RestReplicas.Local.Administration;
using RestReplicas.Local.ClusterFolders;
using RestReplicas.Local.Common;
using RestReplicas.Local.Connections;

namespace RestReplicas.Local.Deployment;

/// <summary>Changes one machine after the other, until the first failure. It always ends with the state of each machine.</summary>
/// <param name="connect">Connects to the nodes' public ports, which only a promotion needs.</param>
internal sealed class Rollout(
    DeploymentPlan plan, Machines machines, ClusterFolder folder, Func<ClusterApi> connect, CancellationToken stop)
{
    private const string Current = "up to date";

    /// <summary>The time in which the first nodes of a new cluster become ready after the last.</summary>
    private static readonly TimeSpan ReadyLimit = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, string> _states =
        plan.Nodes.ToDictionary(node => node.Name, node => node.IsCurrent ? Current : "not changed yet");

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
            Console.WriteLine("When the new release has proved itself: restreplicas cluster finish-upgrade");
        }
    }

    private async Task Change(PlannedNode node)
    {
        if (!node.IsCurrent || !node.IsReady)
        {
            ProgressBar.Say($"{(node.IsCurrent ? "Waiting for" : "Changing")} {node.Name}.");
            _states[node.Name] = node.IsCurrent ? $"{Current}, but not ready" : "begun, but not finished; it may have the change already";
            await Ask(node.Name, node.IsPostponed ? SessionAction.InstallKeys : SessionAction.Install);
            _states[node.Name] = node.IsPostponed ? "has the API keys; the rest needs a restart, which would cost the majority" : Current;
        }

        if (node.AwaitsVote && _leader is not null)
        {
            await Promote(node.Name);
        }
    }

    private async Task Promote(string name)
    {
        var state = _states[name];
        _states[name] = $"{state}, but not a voter yet";
        using var api = connect();
        await new ClusterChanges(api, stop).GrantVote(name);
        folder.Description.Nodes[name].AwaitsVote = false;
        folder.WriteDescription();
        _states[name] = state;
    }

    private async Task WaitUntilAllAreReady()
    {
        foreach (var name in plan.Nodes.Select(node => node.Name))
        {
            if (await Waiting.Until(() => FindObstacle(name), ReadyLimit, stop) is { } obstacle)
            {
                _states[name] += ", but not ready";
                throw new UserErrorException(
                    $"{obstacle} A new cluster needs all its voters, with open peer ports. 'restreplicas cluster status' says more.");
            }

            if (folder.Description.Nodes[name].AwaitsVote)
            {
                await Promote(name);
            }
        }

        async Task<string?> FindObstacle(string name) =>
            (await Ask(name, SessionAction.ReadStatus)).IsReady ? null : $"{name} is not ready.";
    }

    private async Task<SessionReply> Ask(string name, SessionAction action)
    {
        var reply = await machines.Ask(name, new SessionRequest(action), stop);
        _leader = reply.Leader ?? _leader;
        _hasNextLevel |= reply.HasNextLevel;
        if (reply.IsReady)
        {
            folder.RecordStarted();
        }

        return reply;
    }

    private void PrintStates()
    {
        foreach (var name in folder.Description.Nodes.Keys)
        {
            Console.WriteLine($"{name}: {_states.GetValueOrDefault(name) ?? $"NOT reached ({Printable.Of(machines.Missing[name])})"}.");
        }
    }
}
