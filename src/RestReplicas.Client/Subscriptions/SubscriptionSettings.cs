using RestReplicas.Client.Sending;

namespace RestReplicas.Client.Subscriptions;

/// <summary>The checked arguments of a subscription, and the names of its documents, which the JavaScript client uses too.</summary>
/// <param name="Source">The collection whose changes are handled.</param>
internal sealed record SubscriptionSettings(string Source, string Name, SubscriptionOptions Options)
{
    public static readonly TimeSpan LongestTime = TimeSpan.FromDays(1);

    /// <summary>The beginning of a message.</summary>
    public string Title => $"The subscription '{Name}' to '{Source}'";

    public string LeaseName => $"{Source}.{Name}";

    public string ProgressId => $"{LeaseName}.position";

    /// <summary>Returns the error for a lost position, if no replay is allowed.</summary>
    public ReplicaStoreException LostPosition(Progress lost) => new(
        $"The log no longer has the changes after {lost.Position}, so nothing more is handled. To get all documents again, make the "
        + "handler safe for that, and set SubscriptionOptions.AllowReplay. "
        + $"To skip the changes, store a current position in '{ProgressId}' of '{Options.Collection}'.",
        WriteOutcome.NotApplied)
    {
        StatusCode = HttpStatusCode.Gone,
        Problem = "history-gone",
    };

    /// <exception cref="ArgumentException">The name or an option is not valid.</exception>
    public static SubscriptionSettings Of(string source, string name, SubscriptionOptions options)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ReplicaStore.CheckLeaseLifetime(options.LeaseLifetime);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.StopTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.StopTimeout, LongestTime);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(options.SlowHandlerTime, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.SlowHandlerTime, LongestTime);
        Names.Check(options.Collection);
        if (options.Collection == source)
        {
            throw new ArgumentException(
                $"A subscription to '{source}' would get its own writes as changes. Set another SubscriptionOptions.Collection.",
                nameof(options));
        }

        var settings = new SubscriptionSettings(source, name, options);
        if (!DocumentIds.IsPlain(settings.ProgressId))
        {
            throw new ArgumentException(
                $"'{name}' cannot name a subscription to '{source}'. "
                + "Use ASCII letters, digits, '-', '.', '_' or '~', and up to 118 characters for both names together.",
                nameof(name));
        }

        return settings;
    }
}
