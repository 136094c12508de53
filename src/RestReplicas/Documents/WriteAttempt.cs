using RestReplicas.Replication.Pending;
using RestReplicas.Timing;

namespace RestReplicas.Documents;

/// <summary>One attempt to execute a client's write on this node: who asks, and how long the write may take.</summary>
/// <param name="Key">The idempotency key; null if there is none.</param>
/// <param name="Acks">The disks that must have the write before there is a result.</param>
public readonly record struct WriteAttempt(Caller Caller, IdempotencyKey? Key, Acks Acks, Deadline Deadline);

/// <summary>The client that sent a request.</summary>
/// <param name="KeyName">The name of its API key; null if the settings have no keys.</param>
/// <param name="Revoked">Cancelled when the key is revoked. That ends waiting and further steps, but no write that is proposed.</param>
public readonly record struct Caller(string? KeyName, CancellationToken Revoked);
