using Microsoft.Extensions.Logging;

namespace RestReplicas.Client.Subscriptions;

internal static partial class SubscriptionLog
{
    [LoggerMessage(60, LogLevel.Error, "The subscription '{Subscription}' to '{Collection}' has failed, and tries again in {Pause}.")]
    public static partial void SubscriptionFailed(
        this ILogger log, string subscription, string collection, TimeSpan pause, Exception error);

    [LoggerMessage(
        61, LogLevel.Warning, "The log has lost the position of the subscription '{Subscription}', which replays all of '{Collection}'.")]
    public static partial void SubscriptionReplays(this ILogger log, string subscription, string collection);

    [LoggerMessage(62, LogLevel.Warning, "The subscription '{Subscription}' to '{Collection}' skips version {Version} of '{Id}'.")]
    public static partial void SubscriptionSkips(
        this ILogger log, string subscription, string collection, string version, string id, Exception? error);

    [LoggerMessage(63, LogLevel.Warning, "The subscription '{Subscription}' to '{Collection}' still waits for its handler at '{Id}'.")]
    public static partial void SubscriptionIsSlow(this ILogger log, string subscription, string collection, string id);

    [LoggerMessage(64, LogLevel.Error, "OnError of the subscription '{Subscription}' to '{Collection}' has failed, so it skips nothing.")]
    public static partial void SubscriptionCallbackFailed(this ILogger log, string subscription, string collection, Exception error);

    [LoggerMessage(
        65,
        LogLevel.Error,
        "The subscription '{Subscription}' to '{Collection}' is added again with another handler, which will never run. "
        + "Give each handler a name of its own.")]
    public static partial void SubscriptionIsIgnored(this ILogger log, string subscription, string collection);
}
