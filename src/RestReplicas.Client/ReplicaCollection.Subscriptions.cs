using RestReplicas.Client.Subscriptions;

namespace RestReplicas.Client;

// Starts subscriptions, and converts their changes.
public sealed partial class ReplicaCollection<T>
{
    /// <summary>
    /// Starts a subscription: of all instances that start it, one calls the handler for each change, in order. The handler's writes to
    /// <see cref="SubscriptionContext.Batch"/> happen exactly once, and its other effects at least once. A new subscription begins with all
    /// documents, as <see cref="ChangeKind.Created"/>.
    /// </summary>
    /// <param name="name">Identifies the subscription among those of this collection: letters, digits, <c>-._~</c>.</param>
    /// <param name="handler">Is called again for the same change if it throws, or if its batch is refused.</param>
    /// <param name="options">Where the position is stored, and the lifetime of the lease.</param>
    /// <returns>The subscription, which runs until it or the store is disposed.</returns>
    /// <exception cref="ArgumentException">The name or an option is not valid.</exception>
    public ReplicaSubscription Subscribe(
        string name, Func<Change<T>, SubscriptionContext, Task> handler, SubscriptionOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(handler);
        return new(_store, SubscriptionSettings.Of(Name, name, options ?? new()), Handle);

        Task Handle(PendingChange pending, SubscriptionContext context) =>
            ReadChange(pending) is { } change ? handler(change, context) : Task.CompletedTask;
    }

    /// <summary>Returns null if the document has another derived type, or is unreadable and the program skips it.</summary>
    private Change<T>? ReadChange(PendingChange pending)
    {
        var change = pending.Change;
        if (Format.IsOfOtherType(change, pending.Body))
        {
            return null;
        }

        T? value;
        try
        {
            value = change.Document is { } json ? Read(change.Id, change.Version, position: null, json.Of(pending.Body)) : default;
        }
        catch (UnreadableDocumentException unreadable) when (_store.OnUnreadable is not null)
        {
            _store.OnUnreadable(unreadable);
            return null;
        }

        return new(Name, change.Id, KindOf(change), value, change.Version, change.UpdatedAt, pending.Progress.Position!)
        {
            ExpiresAt = change.ExpiresAt,
            UpdatedBy = change.UpdatedBy,
            DeletedBy = change.DeletedBy,
        };
    }
}
