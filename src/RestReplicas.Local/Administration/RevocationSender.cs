using RestReplicas.Local.Common;
using RestReplicas.Local.Connections;
using RestReplicas.Protocol;

namespace RestReplicas.Local.Administration;

/// <summary>Sends a revocation until it is committed, and all nodes that the leader reaches have applied it.</summary>
/// <param name="removed">The hashes that the command has just removed from a keys file.</param>
internal sealed class RevocationSender(ClusterApi api, RevocationBody body, IReadOnlyList<string> removed, CancellationToken stop)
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

    private static void CheckLevel(ClusterState state)
    {
        if (state.Cluster is null)
        {
            throw new UserErrorException("The cluster has not started.");
        }

        if (state is { Leader: not null, Level: < ClusterLevel.Revocations })
        {
            throw new UserErrorException(
                $"The cluster is at level {state.Level}, and stores revocations from level {ClusterLevel.Revocations} on. Install this "
                + "release on all nodes, and run 'restreplicas cluster finish-upgrade'. Before that, only a node's files revoke a key.");
        }
    }

    private async Task<string?> Attempt()
    {
        var reply = await api.AskAny(stop);
        var state = await api.PreferLeader(reply.State!, stop);
        CheckLevel(state);
        _before ??= await api.ReadRevocations(reply.Url, stop);

        // An older file only catches up. By now, the name may have a new key that the file has never had.
        var isCatchingUp = removed.Count > 0 && !removed.Except(_before?.Stored ?? []).Any();
        var sent = isCatchingUp ? body with { Name = null } : body;
        var (refusal, response) = await api.Send(state, HttpMethod.Post, ClusterApi.RevocationsPath, sent, stop);
        if (refusal is not null)
        {
            return refusal.Status == HttpStatusCode.Conflict ? throw new UserErrorException(refusal.Detail) : refusal.Detail;
        }

        var outcome = JsonSerializer.Deserialize<RevocationOutcome>(response, JsonSerializerOptions.Web)!;

        // The leader does not know a learner that has never reached it.
        var unknown = api.Folder?.Description.Nodes.Keys.Where(name => state.Find(name) is null) ?? [];
        _committed = outcome with
        {
            Unconfirmed = [.. outcome.Unconfirmed.Union(unknown)],
            SparesName = sent.Name != body.Name,
            IsNew = outcome.Hashes.Except(_before?.Stored ?? []).Any(),
        };
        var slow = outcome.Unconfirmed.Where(name => state.Find(name) is { Reachable: true }).ToList();
        return slow is [] ? null : $"These nodes have not applied the revocation yet: {string.Join(", ", slow)}.";
    }
}

/// <summary>The body of <c>POST /cluster/revocations</c>.</summary>
internal sealed record RevocationBody(string? Name, bool Previous, IReadOnlyList<string> Hashes);

internal sealed record RevocationOutcome
{
    /// <summary>Why the cluster has not confirmed the revocation; null if it is committed.</summary>
    public string? Obstacle { get; init; }

    public IReadOnlyList<string> Hashes { get; init; } = [];

    /// <summary>The nodes that may still accept the keys.</summary>
    public IReadOnlyList<string> Unconfirmed { get; init; } = [];

    /// <summary>Whether other keys of the name stay valid, because the file's keys had been revoked before.</summary>
    public bool SparesName { get; init; }

    /// <summary>Whether the cluster lacked any of the hashes before.</summary>
    public bool IsNew { get; init; }
}
