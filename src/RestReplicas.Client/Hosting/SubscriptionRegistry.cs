namespace RestReplicas.Client.Hosting;

/// <summary>The subscriptions that a host has started.</summary>
internal sealed class SubscriptionRegistry
{
    private readonly ConcurrentDictionary<object, object> _registrations = [];

    /// <param name="registration">Identifies the call of <c>AddSubscription</c>, because a host may be started again.</param>
    /// <exception cref="InvalidOperationException">Another call has added the same subscription.</exception>
    public void Add<T>(ReplicaCollection<T> collection, string name, SubscriptionOptions options, object registration)
        where T : notnull
    {
        if (_registrations.GetOrAdd(collection.IdentifySubscription(name, options), registration) != registration)
        {
            throw new InvalidOperationException(
                $"The subscription '{name}' to '{collection.Name}' is added twice, so one of its handlers would never run. "
                + "Give each handler a name of its own, or remove one call of AddSubscription.");
        }
    }
}
