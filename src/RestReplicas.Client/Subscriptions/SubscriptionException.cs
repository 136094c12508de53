namespace RestReplicas.Client;

/// <summary>The reason why a subscription does not advance. The inner exception is that of the handler, or of the store.</summary>
public sealed class SubscriptionException : Exception
{
    internal SubscriptionException(string message, Change<JsonElement?>? change, Exception cause)
        : base(message, cause) => Change = change;

    /// <summary>The id of the document whose change has failed; null if the failure concerns no change.</summary>
    public string? Id => Change?.Id;

    /// <summary>The change that has failed, with the document as it is stored; null if the failure concerns no change.</summary>
    public Change<JsonElement?>? Change { get; }

    /// <summary>How often the change has failed in this instance. Only failures with <see cref="CanSkip"/> count.</summary>
    public int Attempts { get; internal init; }

    /// <summary>False if the change is not at fault, as in an outage of the cluster, or if its handler is still running.</summary>
    public bool CanSkip { get; internal init; }

    internal bool IsSkipped { get; private set; }

    /// <summary>
    /// Continues after the change, without its batch, when <see cref="SubscriptionOptions.OnError"/> has returned. It has no effect outside
    /// that callback, or without <see cref="CanSkip"/>.
    /// </summary>
    public void Skip() => IsSkipped = CanSkip;
}
