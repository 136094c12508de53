namespace RestReplicas.Client.Leases;

/// <summary>
/// The leases that a batch needs. Their checks follow the program's own operations, which therefore keep their numbers in errors.
/// </summary>
internal sealed class LeaseFences
{
    private const int ChecksPerLease = 2;

    private readonly List<ReplicaLease> _leases = [];

    public bool IsEmpty => _leases.Count == 0;

    public void Add(ReplicaLease lease)
    {
        if (!_leases.Contains(lease)) // a batch may name a document only once
        {
            _leases.Add(lease);
        }
    }

    public void AddChecks(ReplicaBatch batch) => _leases.ForEach(lease => lease.AddChecks(batch));

    /// <summary>Returns the lease whose loss explains a refusal, or null.</summary>
    /// <param name="ownOperations">The number of operations before the checks.</param>
    public ReplicaLease? FindLost(ReplicaStoreException refusal, int ownOperations)
    {
        var isAboutState = refusal.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Conflict or HttpStatusCode.PreconditionFailed
            or HttpStatusCode.UnprocessableEntity;
        if (!isAboutState || refusal.Outcome != WriteOutcome.NotApplied)
        {
            return null;
        }

        if (refusal.Operation is { } operation && operation >= ownOperations)
        {
            var check = operation - ownOperations;
            return _leases.ElementAtOrDefault(check / ChecksPerLease);
        }

        // A node names only the first refused operation, and the next holder's work may be the reason for that refusal.
        return _leases.Find(lease => lease.MayBeOver);
    }

    /// <summary>Returns the exception for a batch that was refused because a lease is lost.</summary>
    public static ReplicaStoreException Explain(ReplicaLease lost, ReplicaStoreException refusal)
    {
        var message = $"This program does not hold the lease '{lost.Name}' any more, so the batch was not applied. "
            + "Stop the work, and wait for the lease again.";
        return new(message, WriteOutcome.NotApplied, refusal)
        {
            StatusCode = HttpStatusCode.PreconditionFailed,
            Problem = "precondition-failed",
            Lease = lost.Name,
            IdempotencyKey = refusal.IdempotencyKey,
            Position = refusal.Position,
        };
    }
}
