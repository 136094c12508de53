namespace RestReplicas.Client;

/// <summary>Where a <see cref="ReplicaLease"/> is stored, and under which name its holder appears.</summary>
public sealed class LeaseOptions
{
    /// <summary>
    /// The collection for the lease's two documents, which the API key must be allowed to read and write. Default <c>leases</c>.
    /// </summary>
    public string Collection { get; init; } = "leases";

    /// <summary>The name of this instance, which people can read in these documents. Null to store none.</summary>
    public string? Holder { get; init; }
}
