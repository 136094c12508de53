using Microsoft.Extensions.Diagnostics.HealthChecks;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client.Hosting;

/// <summary>Passes if the cluster accepts the store's key, and a majority of its nodes confirms a leader.</summary>
internal sealed class StoreHealthCheck(ReplicaStore store, TimeSpan limit) : IHealthCheck
{
    /// <summary>Any key that may read or write can look up a position, whatever its collections are.</summary>
    private static readonly Request Probe = new(HttpMethod.Get, "/v1/_positions/1.1") { Consistency = ReadConsistency.Linearizable };

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        try
        {
            await store.Send(Probe, Deadline.After(limit), cancellationToken).ConfigureAwait(false);
            return HealthCheckResult.Healthy();
        }
        catch (ReplicaStoreException error)
        {
            return new(context.Registration.FailureStatus, error.Message, error);
        }
    }
}
