namespace RestReplicas.Client;

/// <summary>Where a subscription is stored, how soon another instance takes over, and how it treats failures.</summary>
public sealed class SubscriptionOptions
{
    /// <summary>
    /// The collection for the subscription's position and lease, which the API key must be allowed to read and write. Default
    /// <c>subscription-state</c>.
    /// </summary>
    public string Collection { get; init; } = "subscription-state";

    /// <summary>How long the lease outlives an instance that has died: from a second to a day. Default 15 s.</summary>
    public TimeSpan LeaseLifetime { get; init; } = ReplicaStore.DefaultLeaseLifetime;

    /// <summary>The name of this instance, which people can read in the lease's documents. Null to store none.</summary>
    public string? Holder { get; init; }

    /// <summary>
    /// Gets each failure, and is awaited for up to 30 s. The subscription then tries again, unless the callback has called
    /// <see cref="SubscriptionException.Skip"/>.
    /// </summary>
    public Func<SubscriptionException, Task>? OnError { get; init; }

    /// <summary>
    /// Whether the handler gets all documents again if the log has lost the position. By default, the subscription stops with an error.
    /// </summary>
    public bool AllowReplay { get; init; }

    /// <summary>How long a stop lets a running handler finish, before it cancels the handler's token: up to a day. Default 5 s.</summary>
    public TimeSpan StopTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The time after which a running handler is reported as an error, but not cancelled: up to a day. Default 1 min.</summary>
    public TimeSpan SlowHandlerTime { get; init; } = TimeSpan.FromMinutes(1);
}
