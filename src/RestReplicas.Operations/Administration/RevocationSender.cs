using RestReplicas.Api.Access;
using RestReplicas.Api.Cluster;
using RestReplicas.CommandLine.Keys;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;
using RestReplicas.Protocol;

namespace RestReplicas.Operations.Administration;

/// <summary>Sends a revocation until it is committed, and all nodes that the leader reaches have applied it.</summary>
/// <param name="file">Null if the command changes no keys file.</param>
internal sealed class RevocationSender(ClusterApi api, KeyRevocation revocation, KeysInFile? file, CancellationToken stop)
{
    /// <summary>The time for an election, and for slow nodes.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(15);

    private NodeRevocations? _before;
    private RevocationOutcome? _committed;

    public async Task<RevocationOutcome> Send()
    {
        string? obstacle;
        try
        {
            obstacle = await Waiting.Until(Attempt, Limit, stop);
        }
        catch (UserErrorException e)
        {
            obstacle = e.Message;
        }

        return _committed ?? new RevocationOutcome { Obstacle = obstacle };
    }

    private static void CheckStarted(ClusterBody state)
    {
        if (state.Cluster is null)
        {
            throw new UserErrorException("The cluster has not started.");
        }
    }

    /// <summary>
    /// Another copy of the file may have given the name other keys, which the name revokes, too. But the nodes' previous key may be our
    /// present one, and a file whose keys were revoked before only catches up.
    /// </summary>
    private RevocationBody ChooseKeys()
    {
        if (file is null)
        {
            return new(revocation.Name, revocation.IsPrevious, Hashes: []);
        }

        var isCatchingUp = file.Removed.Count > 0 && !file.Removed.Except(_before?.Stored ?? []).Any();
        return new(revocation.IsPrevious || isCatchingUp ? null : revocation.Name, Previous: false, file.Recorded);
    }

    /// <summary>Scripts create a key, revoke the previous one, and then deliver the files. Their clients need a key meanwhile.</summary>
    private async Task CheckSuccessor(ClusterBody state)
    {
        if (file is { Removed: [var previous], Present: { } present }
            && await FindNodes(state, valid => Has(valid, previous) && !Has(valid, present)) is [_, ..] behind)
        {
            throw new UserErrorException($"These nodes do not have the new key of '{revocation.Name}' yet: {string.Join(", ", behind)}.");
        }

        static bool Has(string[] valid, string hash) => valid.Contains(hash[..KeyRing.ShownDigits]);
    }

    /// <summary>Returns the nodes that answer, and whose valid keys of the name meet a condition.</summary>
    private async Task<List<string>> FindNodes(ClusterBody state, Func<string[], bool> condition)
    {
        var asked = state.Nodes.Where(node => node.PublicUrl is not null)
            .Select(async node => (node.Name, Keys: await api.ReadRevocations(await api.Locate(node, stop), stop)));
        var answers = await Task.WhenAll(asked);
        return [.. answers.Where(node => node.Keys is not null && condition(node.Keys.ValidOf(revocation.Name))).Select(node => node.Name)];
    }

    private async Task<string?> Attempt()
    {
        var reply = await api.AskAny(stop);
        var state = await api.PreferLeader(reply.State!, stop);
        CheckStarted(state);
        _before ??= await api.ReadRevocations(reply.Url, stop);
        await CheckSuccessor(state);
        var (refusal, response) = await api.Send(state, HttpMethod.Post, ClusterApi.RevocationsPath, ChooseKeys(), stop);
        if (refusal is not null)
        {
            return refusal.Status == HttpStatusCode.Conflict ? throw new UserErrorException(refusal.Detail) : refusal.Detail;
        }

        var outcome = JsonSerializer.Deserialize<RevocationOutcome>(response, JsonSerializerOptions.Web)!;

        // The leader does not know a learner that has never reached it.
        var unknown = api.Folder?.Description.Nodes.Keys.Where(name => state.Find(name) is null) ?? [];
        var withOtherKeys = await FindNodes(state, valid => valid.Length > (revocation.IsPrevious ? 1 : 0));
        _committed = outcome with
        {
            Unconfirmed = [.. outcome.Unconfirmed.Union(unknown)],
            WithOtherKeys = [.. withOtherKeys.Except(outcome.Unconfirmed)],
            IsNew = outcome.Hashes.Except(_before?.Stored ?? []).Any(),
        };
        var slow = outcome.Unconfirmed.Where(name => state.Find(name) is { Reachable: true }).ToList();
        return slow is [] ? null : $"These nodes have not applied the revocation yet: {string.Join(", ", slow)}.";
    }
}

/// <summary>The hashes of one name in a keys file.</summary>
/// <param name="Removed">The keys that the command has just removed.</param>
/// <param name="Recorded">Those, and the keys that were removed before.</param>
/// <param name="Present">The key that stays; null if none does.</param>
internal sealed record KeysInFile(IReadOnlyList<string> Removed, IReadOnlyList<string> Recorded, string? Present);

/// <summary>The body of <c>POST /cluster/revocations</c>.</summary>
internal sealed record RevocationBody(string? Name, bool Previous, IReadOnlyList<string> Hashes);

internal sealed record RevocationOutcome
{
    /// <summary>Why the cluster has not confirmed the revocation; null if it is committed.</summary>
    public string? Obstacle { get; init; }

    public IReadOnlyList<string> Hashes { get; init; } = [];

    /// <summary>The nodes that may still accept the keys.</summary>
    public IReadOnlyList<string> Unconfirmed { get; init; } = [];

    /// <summary>The nodes that accept a key of the name which the command did not know.</summary>
    public IReadOnlyList<string> WithOtherKeys { get; init; } = [];

    /// <summary>Whether the cluster lacked any of the hashes before.</summary>
    public bool IsNew { get; init; }
}
