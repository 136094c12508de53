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
    /// <param name="options">Where the position is stored, and a callback that may skip a change that fails.</param>
    /// <returns>The subscription, which runs until it or the store is disposed.</returns>
    /// <exception cref="ArgumentException">The name or an option is not valid.</exception>
    public ReplicaSubscription Subscribe(
        string name, Func<Change<T>, SubscriptionContext, Task> handler, SubscriptionOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(handler);
        return new(_store, SubscriptionSettings.Of(Name, name, options ?? new()), new ChangeHandler(Handle, Describe));

        async Task Handle(PendingChange pending, SubscriptionContext context)
        {
            if (await ReadChange(name, pending, context.CancellationToken).ConfigureAwait(false) is { } change)
            {
                await handler(change, context).ConfigureAwait(false);
            }
        }

        Change<JsonElement?> Describe(PendingChange pending) => ChangeOf(pending, pending.ReadJson());
    }

    /// <summary>Returns a subscription to this collection that runs in this store, such as one from <c>AddSubscription</c>.</summary>
    /// <param name="name">The subscription's name.</param>
    /// <exception cref="InvalidOperationException">The subscription has not started, or has stopped.</exception>
    public ReplicaSubscription GetSubscription(string name) =>
        _store.Subscriptions.Keys.FirstOrDefault(subscription => subscription.IsNamed(Name, name)) ?? throw new InvalidOperationException(
            $"No subscription '{name}' to '{Name}' runs in this store. One from AddSubscription runs only after the host has started.");

    /// <summary>Returns a value that is equal for two subscriptions of one store that would wait for the same lease.</summary>
    internal object IdentifySubscription(string name, SubscriptionOptions options) =>
        (_store.Subscriptions, Name, name, options.Collection);

    /// <summary>Returns null if the document has another derived type, or is unreadable and skipped.</summary>
    private async Task<Change<T>?> ReadChange(string subscription, PendingChange pending, CancellationToken cancelled)
    {
        var change = pending.Change;
        if (Format.IsOfOtherType(change, pending.Body))
        {
            return null;
        }

        try
        {
            var value = change.Document is { } json ? Read(change.Id, change.Version, position: null, json.Of(pending.Body)) : default;
            return ChangeOf<T>(pending, value);
        }
        catch (UnreadableDocumentException unreadable) when (_store.OnUnreadable is not null)
        {
            _store.OnUnreadable(unreadable);
            return null;
        }
        catch (UnreadableDocumentException unreadable)
        {
            // The feed keeps the unreadable version. This read throws until the document is repaired or deleted, which is a later change.
            var repaired = await GetAsync(change.Id, ReadConsistency.Linearizable, cancelled).ConfigureAwait(false);
            _store.Logger.SubscriptionSkips(subscription, Name, change.Version, change.Id, unreadable);

            // Many handlers act only on new documents, and would never see this one.
            return repaired is not null && KindOf(change) == ChangeKind.Created ? ChangeOf(pending, repaired.Value) : null;
        }
    }

    private Change<TValue> ChangeOf<TValue>(PendingChange pending, TValue? value)
    {
        var change = pending.Change;
        return new(Name, change.Id, KindOf(change), value, change.Version, change.UpdatedAt, pending.Progress.Position!)
        {
            ExpiresAt = change.ExpiresAt,
            UpdatedBy = change.UpdatedBy,
            DeletedBy = change.DeletedBy,
        };
    }
}
