using RestReplicas.Common;
using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;

namespace RestReplicas.Documents;

/// <summary>One attempt to execute a client's write on this node: who asks, and how long the write may take.</summary>
/// <param name="Key">The idempotency key; null if there is none.</param>
/// <param name="Acks">The disks that must have the write before there is a result.</param>
public readonly record struct WriteAttempt(Caller Caller, IdempotencyKey? Key, Acks Acks, Deadline Deadline)
{
    private static readonly TimeSpan MinTimeToStoreProgress = TimeSpan.FromMilliseconds(500);

    /// <summary>Whether the write changes many documents.</summary>
    public CommandKind Kind { get; init; }

    /// <inheritdoc cref="Command.FirstStep"/>
    public Position? FirstStep { get; init; }

    /// <summary>
    /// Returns the attempt for an entry of a bulk change that changes no document. It has time of its own, because the search before it may
    /// have used up the request's, and would otherwise be lost.
    /// </summary>
    internal WriteAttempt WithoutDocuments() => this with
    {
        Acks = Acks.Majority,
        Deadline = Deadline.Remaining < MinTimeToStoreProgress ? Deadline.After(MinTimeToStoreProgress) : Deadline,
    };

    /// <summary>Whether the write was computed from a state that has changed since, and there is time to compute it again.</summary>
    internal bool ShouldRepeat(WriteResult result) => result is WriteResult.Applied { Outcome: Outcome.Stale } && !Deadline.IsOver;
}

/// <summary>The client that sent a request.</summary>
/// <param name="KeyName">The name of its API key; null if the settings have no keys.</param>
/// <param name="Revoked">Cancelled when the key is revoked. That ends waiting and further steps, but no write that is proposed.</param>
public readonly record struct Caller(string? KeyName, CancellationToken Revoked)
{
    /// <summary>The name in which its work takes turns.</summary>
    public ClientId Client { get; init; }

    /// <summary>The user for whom the program says that it writes; null if it names none.</summary>
    public string? Actor { get; init; }

    /// <summary>The name that is stored with versions (<see cref="Command.Author"/>); null if there is none.</summary>
    public string? Author => Actor is null ? KeyName : $"{KeyName}/{Actor}";
}
