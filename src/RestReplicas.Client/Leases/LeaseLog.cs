using Microsoft.Extensions.Logging;

namespace RestReplicas.Client.Leases;

internal static partial class LeaseLog
{
    [LoggerMessage(20, LogLevel.Information, "The lease '{Lease}' was acquired at {Token}.")]
    public static partial void LeaseAcquired(this ILogger log, string lease, string token);

    [LoggerMessage(21, LogLevel.Warning, "The lease '{Lease}' cannot be acquired while the cluster does not answer. Waiting continues.")]
    public static partial void LeaseNotReached(this ILogger log, string lease, Exception error);

    [LoggerMessage(22, LogLevel.Warning, "The lease '{Lease}' is lost: {Reason}.")]
    public static partial void LeaseLost(this ILogger log, string lease, string reason, Exception? error);

    [LoggerMessage(23, LogLevel.Warning, "The lease '{Lease}' was not released, so other instances wait until it expires.")]
    public static partial void LeaseNotReleased(this ILogger log, string lease, Exception error);

    [LoggerMessage(24, LogLevel.Error, "A callback for the loss of the lease '{Lease}' has failed.")]
    public static partial void LeaseCallbackFailed(this ILogger log, string lease, Exception error);
}
