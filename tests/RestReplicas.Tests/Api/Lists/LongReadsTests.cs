using Microsoft.Extensions.DependencyInjection;
using RestReplicas.Api.Lists;
using RestReplicas.Documents;
using RestReplicas.Timing;

namespace RestReplicas.Tests.Api.Lists;

public class LongReadsTests
{
    private static Deadline Patient => Deadline.After(TimeSpan.FromMinutes(5));

    [Fact]
    public async Task A_long_read_runs_off_the_thread_pool_and_propagates_its_result_or_exception()
    {
        using var reads = Pool(1);

        await Assert.ThrowsAsync<InvalidDataException>(async () =>
            await reads.Run<int>(null, Patient, () => throw new InvalidDataException()));
        Assert.True(await reads.Run(null, Patient, () => Thread.CurrentThread.IsThreadPoolThread) is (false, null));
    }

    [Fact]
    public async Task The_list_queue_enforces_its_total_and_per_client_limits()
    {
        using var reads = Pool(4);
        using var end = new ManualResetEventSlim();

        var ofOne = Enumerable.Range(0, 2).Select(_ => reads.Run("one", Patient, Wait).AsTask()).ToList();
        Assert.Contains("Limits:ClientPercent", (await reads.Run("one", Patient, Wait)).Problem?.Detail, StringComparison.Ordinal);
        var ofOthers = new[] { "another", null }.Select(client => reads.Run(client, Patient, Wait).AsTask()).ToList();
        Assert.Contains("(Reads:ListQueue)", (await reads.Run("other", Patient, Wait)).Problem?.Detail, StringComparison.Ordinal);

        end.Set();
        Assert.All(await Task.WhenAll(ofOne.Concat(ofOthers)), read => Assert.True(read is (true, null)));
        Assert.True(await reads.Run("one", Patient, Wait) is (true, null));

        bool Wait() => end.Wait(TimeSpan.FromSeconds(60));
    }

    [Fact]
    public async Task A_client_with_many_queued_reads_does_not_starve_another_client()
    {
        using var reads = Pool(1000);
        using var begin = new ManualResetEventSlim();
        using var taken = new CountdownEvent(Environment.ProcessorCount);
        var busy = Enumerable.Range(0, Environment.ProcessorCount).Select(_ => reads.Run(null, Patient, () => taken.Signal() | begin.Wait(TimeSpan.FromSeconds(60))).AsTask()).ToList();
        Assert.True(taken.Wait(TimeSpan.FromSeconds(60), TestContext.Current.CancellationToken));
        using var served = new ManualResetEventSlim();
        var many = Enumerable.Range(0, 300).Select(i => reads.Run("many", Patient, () => i == 0 || served.Wait(TimeSpan.FromSeconds(60))).AsTask()).ToList();
        var single = reads.Run("single", Patient, () =>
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

    [Fact]
    public async Task A_request_that_times_out_waiting_for_a_list_thread_gets_429_and_has_no_effect()
    {
        await using var cluster = await WebCluster.Start(1);
        var node = await cluster.Leader();
        (await node.Put("/v1/things/a", """{"name":"Ida"}""")).Is(201);
        using var release = new ManualResetEventSlim();
        using var taken = new CountdownEvent(WorkThreads.Count);
        var threads = node.Services.GetRequiredService<ListThreadPool>();
        var busy = Enumerable.Range(0, WorkThreads.Count).Select(_ => threads.Run(null, Patient, Block).AsTask()).ToList();
        try
        {
            await Eventually.Holds(() => taken.IsSet);
            (await node.Get("/v1/things?name[like]=ida&timeout=50")).IsProblem(429, "overloaded").AssertDetailContains("timeout expired");
            (await node.Get("/v1/things/_summary?timeout=50")).IsProblem(429, "overloaded").AssertDetailContains("timeout expired");
            (await node.Send("DELETE", "/v1/things?name=Ida&timeout=50")).IsProblem(429, "overloaded")
                .AssertDetailContains("nothing was written");
            Assert.Contains("Ida", (await node.Get("/v1/things?name=Ida")).Is(200).Text, StringComparison.Ordinal);
        }
        finally
        {
            release.Set();
            await Task.WhenAll(busy);
        }

        Assert.Contains("Ida", (await node.Get("/v1/things?name[like]=ida")).Is(200).Text, StringComparison.Ordinal);

        bool Block()
        {
            taken.Signal();
            return release.Wait(Eventually.Limit);
        }
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public async Task A_read_that_never_starts_reports_whether_it_timed_out_or_the_queue_was_full(int freePlaces, bool hasTimedOut)
    {
        using var reads = Pool(WorkThreads.Count + freePlaces);
        using var release = new ManualResetEventSlim();
        var busy = Enumerable.Range(0, WorkThreads.Count)
            .Select(_ => reads.Run(null, Patient, () => release.Wait(Eventually.Limit)).AsTask())
            .ToList();
        try
        {
            Assert.Equal((null, hasTimedOut), await reads.TryRun(Deadline.After(TimeSpan.Zero), () => "read"));
        }
        finally
        {
            release.Set();
            await Task.WhenAll(busy);
        }
    }

    private static ListThreadPool Pool(int most) => new(new ReadOptions { ListQueue = most }, new LimitOptions());
}
