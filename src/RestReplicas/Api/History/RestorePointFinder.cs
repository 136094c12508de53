using RestReplicas.Api.Errors;
using RestReplicas.Replication;
using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Headers;

namespace RestReplicas.Api.History;

/// <summary>Each node trims its own history, so another voter may have a restore point that the leader has lost.</summary>
public sealed class RestorePointFinder(INodeView node, PeerClient peers)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>Adds to a refusal which voter has the restore point, and how to use it. Returns the refusal as it is if none has.</summary>
    public async Task<Problem> AddAdvice(Problem gone, string collection, PointInTime at, CancellationToken cancelled)
    {
        var status = node.Status;
        var others = status.View.Configuration?.Voters.Select(voter => voter.Name).Where(name => name != status.Name).ToList() ?? [];
        var question = new RestorePointQuestion(collection, at);
        var answers = await Task.WhenAll(others.Select(name => peers.HasRestorePoint(name, question, Timeout, cancelled)));
        if (Array.IndexOf(answers, true) is not (>= 0 and var found))
        {
            return gone;
        }

        var holder = others[found];
        return gone with
        {
            Detail = $"{gone.Detail} But {holder} still has that point in time. "
                + $"Make it the leader with POST /cluster/transfer?to={holder}, and send this request again.",
        };
    }
}
