namespace RestReplicas.Common;

/// <summary>Calls <see cref="Poll"/> when the node starts, and then at regular intervals.</summary>
public abstract class PollingService(TimeSpan interval) : BackgroundService
{
    protected internal abstract Task Poll(CancellationToken stopping);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(interval);

        // Ends the loop without an exception, which the host might treat as a failure.
        using var stop = stoppingToken.Register(timer.Dispose);
        do
        {
            await Poll(stoppingToken);
        }
        while (await timer.WaitForNextTickAsync(CancellationToken.None));
    }
}
