using RestReplicas.Api.Lists;

namespace RestReplicas.Tests.Api.Lists;

public class LongReadsTests
{
    [Fact]
    public async Task A_long_read_holds_no_thread_of_the_pool_and_tells_what_came_of_it()
    {
        using var reads = Pool(1);

        await Assert.ThrowsAsync<InvalidDataException>(async () => await reads.Run<int>(null, () => throw new InvalidDataException()));
        Assert.True(await reads.Run(null, () => Thread.CurrentThread.IsThreadPoolThread) is (false, null));
    }

    [Fact]
    public async Task No_more_enter_than_may_and_of_one_client_only_a_part()
    {
        using var reads = Pool(4);
        using var end = new ManualResetEventSlim();

        var ofOne = Enumerable.Range(0, 2).Select(_ => reads.Run("one", Wait).AsTask()).ToList();
        Assert.Contains("Limits:ClientPercent", (await reads.Run("one", Wait)).Problem?.Detail, StringComparison.Ordinal);
        var ofOthers = new[] { "another", null }.Select(client => reads.Run(client, Wait).AsTask()).ToList();
        Assert.Contains("(Reads:ListQueue)", (await reads.Run("other", Wait)).Problem?.Detail, StringComparison.Ordinal);

        end.Set();
        Assert.All(await Task.WhenAll(ofOne.Concat(ofOthers)), read => Assert.True(read is (true, null)));
        Assert.True(await reads.Run("one", Wait) is (true, null));

        bool Wait() => end.Wait(TimeSpan.FromSeconds(60));
    }

    [Fact]
    public async Task Clients_take_turns()
    {
        using var reads = Pool(1000);
        using var begin = new ManualResetEventSlim();
        using var taken = new CountdownEvent(Environment.ProcessorCount);
        var busy = Enumerable.Range(0, Environment.ProcessorCount).Select(_ => reads.Run(null, () => taken.Signal() | begin.Wait(TimeSpan.FromSeconds(60))).AsTask()).ToList();
        Assert.True(taken.Wait(TimeSpan.FromSeconds(60), TestContext.Current.CancellationToken));
        using var served = new ManualResetEventSlim();
        var many = Enumerable.Range(0, 300).Select(i => reads.Run("many", () => i == 0 || served.Wait(TimeSpan.FromSeconds(60))).AsTask()).ToList();
        var single = reads.Run("single", () =>
        {
            served.Set();
            return true;
        }).AsTask();

        begin.Set();
        await Task.WhenAll(many);
        Assert.All(many, read => Assert.True(read.Result.Value, "the others' read did not wait for all of these"));
        await single;
        await Task.WhenAll(busy);
    }

    private static ListThreadPool Pool(int most) => new(new ReadOptions { ListQueue = most }, new LimitOptions());
}
