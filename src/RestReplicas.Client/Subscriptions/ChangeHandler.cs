namespace RestReplicas.Client.Subscriptions;

/// <summary>The program's handler, without the type of its documents.</summary>
/// <param name="Handle">Converts the change, and calls the handler.</param>
/// <param name="Describe">Returns the change for an error, also if its document cannot be converted.</param>
internal sealed record ChangeHandler(
    Func<PendingChange, SubscriptionContext, Task> Handle, Func<PendingChange, Change<JsonElement?>> Describe);
