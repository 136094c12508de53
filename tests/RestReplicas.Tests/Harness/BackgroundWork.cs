using Microsoft.Extensions.Hosting;
using RestReplicas.Storage.Pacing;

namespace RestReplicas.Tests.Harness;

/// <summary>The work of a node that outlasts the disposal of its host, which only cancels it.</summary>
internal sealed class BackgroundWork
{
    private readonly ConcurrentDictionary<Task, bool> _threads = [];
    private List<BackgroundService> _services = [];

    /// <summary>Must be called before the host starts, in the same execution context.</summary>
    public void Watch(IServiceProvider services)
    {
        LowPriorityThread.Observer.Value = thread =>
        {
            _threads[thread] = true;
            thread.ContinueWith(ended => _threads.TryRemove(ended, out _), TaskScheduler.Default);
        };
        _services = [.. services.GetServices<IHostedService>().OfType<BackgroundService>()];
    }

    /// <summary>Waits for the services first, because they start the threads.</summary>
    public async Task WaitForEnd()
    {
        foreach (var service in _services)
        {
            await WaitFor(service.ExecuteTask ?? Task.CompletedTask, service.GetType().Name);
        }

        await WaitFor(Task.WhenAll(_threads.Keys), "A thread of low priority");
    }

    /// <summary>The work may fail, because the node is gone.</summary>
    private static async Task WaitFor(Task work, string name)
    {
        await work.WaitAsync(Eventually.Limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Assert.True(work.IsCompleted, $"{name} still runs after its node has stopped.");
    }
}
