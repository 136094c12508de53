using RestReplicas.Api.Cluster;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Administration;

/// <summary>Changes the voters, the leader and the level of a running cluster, and waits while the leader is not ready for that.</summary>
internal sealed class ClusterChanges(ClusterApi api, CancellationToken stop)
{
    /// <summary>The time for an election, or for another change to end.</summary>
    private static readonly TimeSpan ChangeLimit = TimeSpan.FromSeconds(15);

    /// <summary>The time limit for raising the level. A new leader raises the level only after 30 seconds.</summary>
    private static readonly TimeSpan LevelLimit = TimeSpan.FromSeconds(45);

    public async Task Promote(string name)
    {
        using var folderLock = api.Folder?.Lock();
        api.Folder?.Validate();
        if (api.Folder?.Description.Nodes.ContainsKey(name) == false)
        {
            throw new UserErrorException($"This cluster has no node {name}. Add it first: restreplicas cluster add {name}=ADDRESS");
        }

        var obstacle = await GrantVote(name);
        if (obstacle is not null && api.Folder is null)
        {
            throw new UserErrorException($"{name} was not made a voter: {obstacle}");
        }

        if (obstacle is not null)
        {
            Console.WriteLine($"{name} is not a voter yet. The deployment gives it its vote, once the other voters know of it.");
        }

        api.Folder?.Description.Nodes[name].Voter = true;
        api.Folder?.Description.Nodes[name].AwaitsVote = obstacle is not null;
        SaveVoters();
    }

    /// <summary>Makes a node a voter when it has caught up. Changes no folder.</summary>
    /// <returns>The reason why a voter must get new settings first; null if the node votes.</returns>
    public async Task<string?> GrantVote(string name)
    {
        var failure = $"{name} was not made a voter";
        var absent = $"The leader does not reach {name}. Start that node, and check that its peer port is open.";
        await Repeat(failure, ChangeLimit, state => Task.FromResult(state.Find(name) is { Reachable: true } ? null : absent));
        if (await CatchUpWait.Until(api, name, stop) is { } obstacle)
        {
            throw new UserErrorException($"{failure}: {obstacle}");
        }

        if (Promotion.FindObstacle(await api.Read(stop), name) is { } outdatedSetting)
        {
            return outdatedSetting;
        }

        await Repeat(failure, ChangeLimit, state => Change(state, HttpMethod.Put, VoterPath(name)));
        Console.WriteLine($"{name} is a voter.");
        return null;
    }

    public async Task Remove(string name)
    {
        using var folderLock = api.Folder?.Lock();
        api.Folder?.Validate();
        var before = await api.Read(stop);
        var isInFolder = api.Folder is { } folder && (folder.Description.Nodes.ContainsKey(name) || folder.Node(name).Exists);
        if (before.Find(name) is null && !isInFolder)
        {
            throw UnknownNode(before, name);
        }

        if (before.Leader == name)
        {
            await Transfer(to: null);
        }

        // The request is also sent for a node without a vote, because the leader may be keeping a vote for the node's new disk.
        await Repeat($"{name} was not removed", ChangeLimit, async state =>
        {
            var refusal = await api.Change(state, HttpMethod.Delete, VoterPath(name), stop);
            return refusal is null or { Status: HttpStatusCode.Conflict, Parameter: "name" } ? null : refusal.Detail;
        });
        Console.WriteLine(RemovalAdvice.For(name, api.Folder));
        api.Folder?.Description.Nodes.Remove(name);
        SaveVoters();
        if (api.Folder is not null)
        {
            Console.WriteLine(api.Folder.OtherDeliveryAdvice());
        }
    }

    public async Task Transfer(string? to)
    {
        var before = await api.Read(stop);
        if (to is not null && before.Find(to) is null)
        {
            throw UnknownNode(before, to);
        }

        if (to is null && before is { Voters: 1, Leader: { } only })
        {
            throw new UserErrorException($"{only} is the only voter, so no other node can lead. Nothing was changed.");
        }

        var path = to is null ? "cluster/transfer" : $"cluster/transfer?to={to}";
        await Repeat("Leadership was not transferred", ChangeLimit, async state =>
            to is not null && state.Leader == to ? null : await Change(state, HttpMethod.Post, path));
        Console.WriteLine($"{to ?? (await api.Read(stop)).Leader ?? "Another node"} leads.");
    }

    public async Task FinishUpgrade()
    {
        const string Failure = "The upgrade is not finished";
        var before = await api.Read(stop);
        if (before.Nodes.FirstOrDefault(node => !node.Reachable) is { } absent)
        {
            throw new UserErrorException($"{Failure}: {absent.Name} does not answer. Start it, or remove it and deploy.");
        }

        if (before.HasMixedReleases)
        {
            var releases = string.Join(", ", before.Nodes.Select(node => $"{node.Name} has {node.Version}"));
            throw new UserErrorException($"{Failure}: {releases}. Install the same release on all nodes first.");
        }

        await Repeat(Failure, LevelLimit, async state =>
            state.NextLevel is null && state.Level >= (before.NextLevel ?? before.Level)
                ? null
                : await Change(state, HttpMethod.Post, "cluster/level"));
        Console.WriteLine($"The upgrade is finished: all nodes have {before.Own.Version}, at level {before.NextLevel ?? before.Level}.");
    }

    private static string VoterPath(string name) => $"cluster/voters/{Uri.EscapeDataString(name)}";

    internal static UserErrorException UnknownNode(ClusterBody state, string name) =>
        new($"This cluster has no node {name}, only {string.Join(", ", state.Nodes.Select(node => node.Name))}. Nothing was changed.");

    /// <summary>Returns why the change was not made; null if it was.</summary>
    private async Task<string?> Change(ClusterBody state, HttpMethod method, string path) =>
        (await api.Change(state, method, path, stop))?.Detail;

    private async Task Repeat(string failure, TimeSpan limit, Func<ClusterBody, Task<string?>> attempt)
    {
        if (await Waiting.Until(async () => await attempt(await api.Read(stop)), limit, stop) is { } obstacle)
        {
            throw new UserErrorException($"{failure}: {obstacle}");
        }
    }

    private void SaveVoters()
    {
        if (api.Folder is not { } folder)
        {
            Console.WriteLine("Change Cluster:Voters on all nodes accordingly. If the cluster has a folder, run this again there.");
            return;
        }

        folder.Save();
        Console.WriteLine($"Cluster:Voters is {string.Join(", ", folder.Description.Voters)} in all nodes' folders.");
        Console.WriteLine(ClusterFolder.DeliveryAdvice);
    }
}
