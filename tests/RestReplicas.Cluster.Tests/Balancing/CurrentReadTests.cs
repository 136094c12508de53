using static RestReplicas.Cluster.Tests.Balancing.PlainClient;

namespace RestReplicas.Cluster.Tests.Balancing;

[Tier(Tier.Full)]
public sealed class CurrentReadTests : BalancedTest
{
    [Fact]
    public Task Another_client_reads_each_write_through_both_balancers() => WriteAndRead(times: 500);

    [Fact, Tier(Tier.Extended)]
    public Task Another_client_reads_each_of_ten_thousand_writes() => WriteAndRead(times: 10_000);

    [Fact]
    public async Task A_follower_that_cannot_catch_up_forwards_a_plain_read_and_serves_those_that_allow_staleness()
    {
        var shape = Shape with { HasDiskFaults = true, HasStableLeader = true };
        shape.Settings["Writes__OnFollower"] = "Redirect";
        var cluster = await StartCluster(shape);
        var follower = (await cluster.Followers())[0];
        var applied = (await follower.Http.Get("/v1/books?consistency=local")).Header("Replica-Position");
        DiskFaults.HangSyncs(follower);
        await cluster.Put("/v1/books/edda", """{"n":1}""");

        Assert.Equal("""{"n":1}""", (await follower.Http.Get("/v1/books/edda")).Text);
        Assert.Equal("""{"n":1}""", (await follower.Http.Get($"/v1/books/edda?minPosition={applied}")).Text);
        Assert.Equal(1, (await follower.Http.Ask("POST", "/v1/books/_find", "{}")).Json.GetProperty("items").GetArrayLength());
        Assert.Equal("""{"n":1}""", (await follower.Http.Ask("GET", "/v1/books/edda", null, ("Cache-Control", "max-age=259200"))).Text);
        Reply[] stale =
        [
            await follower.Http.Get("/v1/books/edda?consistency=local"),
            await follower.Http.Get("/v1/books/edda?maxStaleness=600000"),
        ];
        Assert.All(stale, reply => Assert.Equal(HttpStatusCode.NotFound, reply.Status));
    }

    [Fact]
    public async Task No_read_fails_through_a_partition_and_a_failover_and_each_old_one_declares_its_age()
    {
        var cluster = await StartCluster(Shape with { HasProxies = true });
        var balancers = await StartBalancers(cluster);
        await cluster.Put("/v1/books/edda", """{"n":1}""");
        await cluster.WaitForDocumentOnAllNodes("/v1/books/edda");
        var first = await cluster.Leader();
        var sinceWrite = new Stopwatch();
        var old = 0;

        var faults = Task.Run(RunFaults, Cancelled);
        await Task.WhenAll([faults, .. balancers.Append(first.Url).Select(ReadDuringFaults)]);

        async Task RunFaults()
        {
            cluster.Isolate(first);
            await cluster.Put("/v1/books/edda", """{"n":2}""", except: first);
            sinceWrite.Start();

            // So many reads would take minutes if the node still waited for a leader.
            await Eventually.Holds(() => old > 200, limit: TimeSpan.FromMinutes(1));
            await (await cluster.Leader(except: first)).Kill();
            await Eventually.HoldFaultFor(TimeSpan.FromSeconds(5));
        }

        async Task ReadDuringFaults(string url)
        {
            while (!faults.IsCompleted)
            {
                var age = sinceWrite.Elapsed;
                var read = await Send("GET", url + "/v1/books/edda");
                if (read.Json.GetProperty("n").GetInt32() == 1 && age > TimeSpan.Zero)
                {
                    Assert.True(double.Parse(read.Header("Replica-Staleness"), CultureInfo.InvariantCulture) >= age.TotalSeconds);
                    Interlocked.Increment(ref old);
                }

                await Task.Delay(10, Cancelled);
            }
        }
    }

    private async Task WriteAndRead(int times)
    {
        var distant = Shape with { HasProxies = true, RoundTrip = TimeSpan.FromMilliseconds(4) };
        var cluster = await StartCluster(distant with { HasDiskFaults = true, HasStableLeader = true });
        DiskFaults.DelaySyncs((await cluster.Followers())[0], milliseconds: 50);
        using var reader = new HttpClient();
        foreach (var balancer in await StartBalancers(cluster))
        {
            var nodes = new ConcurrentBag<string>();
            var missedByLocal = 0;
            await Parallel.ForAsync(0, times, new ParallelOptions { MaxDegreeOfParallelism = 32 }, async (_, _) =>
            {
                var url = balancer + (await Send("POST", balancer + "/v1/orders", "{}")).Succeeded().Header("Location");
                var reads = await Task.WhenAll(reader.Get(url), reader.Get(url + "?consistency=local"));
                nodes.Add(reads[0].Succeeded().Header("Replica-Node"));
                Interlocked.Add(ref missedByLocal, reads[1].Status == HttpStatusCode.NotFound ? 1 : 0);
            });

            Assert.Equal(3, nodes.Distinct().Count());
            Assert.True(missedByLocal > 0, "no follower was behind");
        }
    }
}
