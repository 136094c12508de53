namespace RestReplicas.Client;

/// <summary>The batch, store and token for one call of a subscription's handler.</summary>
/// <param name="Store">The subscription's store. Its reads include the batches of all earlier changes, also of other instances.</param>
/// <param name="Batch">
/// Takes the writes that must happen exactly once: up to 997. The subscription sends it with its position when the handler returns.
/// </param>
/// <param name="CancellationToken">
/// Cancelled when the lease is lost, or a stop has waited for <see cref="SubscriptionOptions.StopTimeout"/>. The change then comes again.
/// </param>
public sealed record SubscriptionContext(ReplicaStore Store, ReplicaBatch Batch, CancellationToken CancellationToken)
{
    /// <summary>
    /// Whether the document is delivered because the subscription's position was lost, so that the handler may have seen it before.
    /// </summary>
    public bool IsReplay { get; init; }

    /// <summary>With <c>AddSubscription</c>, the program's services, in a scope for this call. Otherwise, there are no services.</summary>
    public IServiceProvider Services { get; init; } = new NoServices();

    private sealed class NoServices : IServiceProvider
    {
        public object? GetService(Type serviceType) => null;
    }
}
