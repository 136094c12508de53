namespace RestReplicas.Client.Leases;

/// <summary>Waits until this program holds a lease, also while the cluster does not answer.</summary>
internal sealed class LeaseAcquirer(ReplicaStore store, LeaseDocuments documents)
{
    /// <summary>How often an instance that waits reads the lease. Reads do not fill the cluster's log.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    public async Task<ReplicaLease> Acquire(CancellationToken cancelled)
    {
        while (true)
        {
            ObjectDisposedException.ThrowIf(store.Disposed.IsCancellationRequested, store);
            try
            {
                if (await TryToAcquire(cancelled).ConfigureAwait(false) is { } lease)
                {
                    store.Logger.LeaseAcquired(lease.Name, lease.Token);
                    return lease;
                }
            }
            catch (ReplicaStoreException refusal) when (refusal.StatusCode == HttpStatusCode.PreconditionFailed)
            {
                // Another instance was faster.
            }
            catch (ReplicaStoreException outage) when (outage.StatusCode is null)
            {
                store.Logger.LeaseNotReached(documents.Name, outage);
            }

            await Task.Delay(PollInterval, cancelled).ConfigureAwait(false);
        }
    }

    /// <summary>Returns null if another instance holds the lease, or may hold it by now.</summary>
    private async Task<ReplicaLease?> TryToAcquire(CancellationToken cancelled)
    {
        if (await documents.IsHeld(cancelled).ConfigureAwait(false))
        {
            return null;
        }

        var term = LeaseTerm.Begin(documents.Lifetime);
        var token = await documents.Acquire(cancelled).ConfigureAwait(false);

        // After a slow answer, as in a failover, little of the lifetime may be left.
        if (term.UntilRenewal == TimeSpan.Zero)
        {
            term = LeaseTerm.Begin(documents.Lifetime);
            await documents.Renew(token, cancelled).ConfigureAwait(false);
        }

        return term.UntilLoss == TimeSpan.Zero ? null : new ReplicaLease(store, documents, token, term);
    }
}
