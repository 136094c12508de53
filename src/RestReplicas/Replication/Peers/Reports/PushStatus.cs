namespace RestReplicas.Replication.Peers.Reports;

/// <summary>The retries of a leader's pushes to one follower. The counts begin when the leader's process starts.</summary>
/// <param name="Follower">The follower's name.</param>
/// <param name="Retries">The attempts to push entries after a failed one.</param>
/// <param name="CircuitBreaks">How often the circuit breaker has paused the pushes.</param>
/// <param name="Failing">Whether the last push has failed. A follower that needs a snapshot gets no push until it has that.</param>
public sealed record PushStatus(string Follower, long Retries, long CircuitBreaks, bool Failing);
