using RestReplicas.Naming;

namespace RestReplicas.Tests.Naming;

public sealed class HostNamesTests
{
    [Fact]
    public async Task A_silent_name_server_holds_one_thread_and_none_of_the_pool()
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
    public async Task An_answer_that_comes_too_late_for_one_caller_is_there_for_the_next()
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
