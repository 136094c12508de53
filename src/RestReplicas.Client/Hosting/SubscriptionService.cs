using Microsoft.Extensions.Hosting;

namespace RestReplicas.Client.Hosting;

/// <summary>Runs a subscription for as long as the host runs.</summary>
internal sealed class SubscriptionService(Func<ReplicaSubscription?> subscribe) : IHostedService
{
    private ReplicaSubscription? _subscription;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _subscription = subscribe();
        return Task.CompletedTask;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (_subscription is not null)
        {
            await _subscription.DisposeAsync().AsTask().WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _ = _subscription.InterruptHandler(); // the host's time may end before StopTimeout
        }
    }
}
