using RestReplicas.Common;

namespace RestReplicas.Tests.Common;

public sealed class HostNamesTests
{
    [Fact]
    public async Task Concurrent_callers_share_one_slow_DNS_lookup_that_runs_outside_the_thread_pool()
    {
        using var mayAnswer = new ManualResetEventSlim();
        var lookupsOnPool = new ConcurrentQueue<bool>();
        var host = new HostNames.Host(() =>
        {
            lookupsOnPool.Enqueue(Thread.CurrentThread.IsThreadPoolThread);
            mayAnswer.Wait(Eventually.Limit);
            return [IPAddress.Loopback];
        });

        var callers = Enumerable.Range(0, 20).Select(_ => host.Addresses(Cancelled)).ToList();
        mayAnswer.Set();
        await Task.WhenAll(callers);

        Assert.Equal([false], lookupsOnPool);
    }

    [Fact]
    public async Task While_DNS_is_slow_callers_get_the_cached_address_and_the_cache_is_updated_once_DNS_answers()
    {
        using var mayAnswer = new SemaphoreSlim(1);
        using var answered = new SemaphoreSlim(0);
        var address = IPAddress.Parse("10.0.0.1");
        var host = new HostNames.Host(() =>
        {
            mayAnswer.Wait();
            answered.Release();
            return [address];
        });
        Assert.Equal("10.0.0.1", await Ask());

        address = IPAddress.Parse("10.0.0.2");
        Assert.Equal("10.0.0.1", await Ask());
        await answered.WaitAsync(Eventually.Limit, TestContext.Current.CancellationToken);
        mayAnswer.Release();
        await answered.WaitAsync(Eventually.Limit, TestContext.Current.CancellationToken);

        await Eventually.Holds(async () => await Ask() == "10.0.0.2");
        mayAnswer.Release();

        async Task<string> Ask() => $"{Assert.Single(await host.Addresses(TestContext.Current.CancellationToken))}";
    }
}
