using Microsoft.Extensions.Logging;
using RestReplicas.Client.Subscriptions;

namespace RestReplicas.Client.Hosting;

/// <summary>The subscriptions that a host has started.</summary>
internal sealed class SubscriptionRegistry(ILogger? log)
{
    private readonly ConcurrentDictionary<object, (object Registration, Delegate Handler)> _registrations = [];

    /// <summary>Returns false if another call has added the same subscription with the same method as its handler.</summary>
    /// <param name="registration">Identifies the call of <c>AddSubscription</c>, because a host may be started again.</param>
    /// <exception cref="InvalidOperationException">Another call has added the same subscription with another method.</exception>
    public bool TryAdd<T>(ReplicaCollection<T> collection, string name, SubscriptionOptions options, Delegate handler, object registration)
        where T : notnull
    {
        var first = _registrations.GetOrAdd(collection.IdentifySubscription(name, options), (registration, handler));
        if (first.Handler.Method != handler.Method)
        {
            throw new InvalidOperationException(
                $"The subscription '{name}' to '{collection.Name}' is added twice, so one of its handlers would never run. "
                + "Give each handler a name of its own, or remove one call of AddSubscription.");
        }

        // Two closures may well do the same, so the host still starts.
        if (!first.Handler.Equals(handler))
        {
            log?.SubscriptionIsIgnored(name, collection.Name);
        }

        return first.Registration == registration;
    }
}
