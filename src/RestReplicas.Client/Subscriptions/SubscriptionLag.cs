namespace RestReplicas.Client;

/// <summary>How far a subscription is behind.</summary>
/// <param name="Changes">The number of changes that wait for the handler, counted up to 1,000.</param>
/// <param name="Age">The age of the oldest of them; zero if there is none.</param>
/// <param name="IsListing">Whether the subscription still has to deliver the existing documents. Nothing is counted until then.</param>
public sealed record SubscriptionLag(int Changes, TimeSpan Age, bool IsListing)
{
    /// <summary>Whether nothing waits for the handler.</summary>
    public bool IsCaughtUp => Changes == 0 && !IsListing;
}
