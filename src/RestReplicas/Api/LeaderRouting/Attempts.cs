using RestReplicas.Api.Errors;
using RestReplicas.Common;

namespace RestReplicas.Api.LeaderRouting;

/// <summary>
/// Tracks the attempts to answer one request, on this node and on leaders: their common deadline, and whether an attempt may have written.
/// </summary>
/// <param name="IsEndless">Whether the response is an endless stream. Clients can be redirected to the leader for it, but no node forwards
/// it.</param>
public sealed record Attempts(Deadline Deadline, bool IsEndless = false)
{
    private bool _areOver;

    /// <summary>Whether no attempt is left, so that this node's own answer is final.</summary>
    public bool AreOver { get => _areOver || Deadline.IsOver; set => _areOver = value; }

    /// <summary>Whether the write was sent to a leader that did not report its outcome.</summary>
    public bool MayHaveWritten { get; set; }

    /// <summary>Whether this node added the Idempotency-Key. A load balancer that repeats writes would already have added one.</summary>
    public bool MadeKey { get; set; }

    /// <summary>The reason why the leader cannot be reached, and the way out; null if none is known.</summary>
    public string? Obstacle { get; set; }

    /// <summary>Adds the <see cref="Obstacle"/> to a problem that it has caused.</summary>
    public Problem Explain(Problem problem) => problem switch
    {
        _ when Obstacle is null => problem,
        { Type: Problems.NoLeaderType } => problem with { Detail = $"Nothing happened. {Obstacle}" },
        _ => problem with { Detail = $"{problem.Detail} {Obstacle}" },
    };
}
