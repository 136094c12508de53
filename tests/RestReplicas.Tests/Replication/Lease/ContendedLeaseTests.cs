using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using RestReplicas.Replication.Lease;

namespace RestReplicas.Tests.Replication.Lease;

[Tier(Tier.Full)]
public sealed class ContendedLeaseTests
{
    [Fact]
    public async Task Lease_calls_run_one_at_a_time_in_the_order_they_were_queued()
    {
        await using var redis = await RedisProcess.StartNew();
        await using var node = new Contender("a", redis);
        var first = await node.Granted();
        node.Execute(new LeaseCall.Renew(first.Token), new LeaseCall.Release(first.Token), new LeaseCall.Acquire(), new LeaseCall.Replace("other"));
        Assert.Equal(first.Token, (await node.Next<LeaseResponse.Granted>()).Token);
        Assert.NotEqual(first.Token, (await node.Next<LeaseResponse.Granted>()).Token);
        await node.Next<LeaseResponse.Lost>();
    }

    [Fact]
    public async Task Releasing_the_lease_notifies_the_other_nodes_and_sends_no_result_to_the_releasing_node()
    {
        await using var redis = await RedisProcess.StartNew();
        await using var a = new Contender("a", redis);
        await using var b = new Contender("b", redis);
        var lease = await a.Granted();
        await Eventually.Holds(
            async () => await redis.Execute($"EVAL \"return redis.call('pubsub', 'numsub', '{LeaseWorld.Key}-events')[2]\" 0") == "2");
        a.Execute(new LeaseCall.Release(lease.Token), new LeaseCall.Renew("nobody"));
        await b.Next<LeaseFreed>();
        await a.Next<LeaseResponse.Granted>();
    }

    [Fact]
    public async Task Every_lease_call_returns_Unknown_while_Redis_is_frozen()
    {
        await using var redis = await RedisProcess.StartNew();
        await using var node = new Contender("a", redis, callLimit: TimeSpan.FromMilliseconds(100), timeToLive: TimeSpan.FromSeconds(10));
        await node.Granted();
        redis.Process.Freeze();
        const int Many = 3;
        node.Execute([.. Enumerable.Repeat(new LeaseCall.Acquire(), Many)]);
        for (var i = 0; i < Many; i++)
        {
            await node.Next<LeaseResponse.Unknown>();
        }
    }

    [Fact]
    public async Task Stopping_a_node_completes_its_queued_lease_calls_and_releases_a_lease_granted_meanwhile()
    {
        await using var redis = await RedisProcess.StartNew();
        var node = new Contender("a", redis);
        var lease = await node.Granted();
        node.Execute(new LeaseCall.Release(lease.Token), new LeaseCall.Acquire());
        await node.DisposeAsync();
        await node.Next<LeaseResponse.Granted>();
        Assert.Equal("", await redis.Execute($"GET {LeaseWorld.Key}"));
    }

    [Fact]
    public async Task A_lease_that_is_not_renewed_expires()
    {
        await using var redis = await RedisProcess.StartNew();
        await using var node = new Contender("a", redis, timeToLive: TimeSpan.FromMilliseconds(300));
        await node.Granted();
        await Eventually.Holds(async () => await redis.Execute($"GET {LeaseWorld.Key}") == "");
    }

    private sealed class Contender : IAsyncDisposable
    {
        private readonly Channel<Input> _inputs = Channel.CreateUnbounded<Input>();
        private readonly LeaseClient _contender;

        public Contender(string name, RedisProcess redis, TimeSpan? callLimit = null, TimeSpan? timeToLive = null)
        {
            var options = new LeaseOptions { Redis = [redis.Address], CallLimit = callLimit ?? TimeSpan.FromSeconds(20), Ttl = timeToLive ?? TimeSpan.FromSeconds(60) };
            var lease = new RedisLease(
                options, LeaseWorld.Key, new(name), LeaseWorld.Clock, () => null, Report, (_, _) => { }, NullLogger.Instance);
            _contender = new(lease, options.Ttl) { Name = LeaseWorld.Key };

            void Report(Input input)
            {
                if (input is LeaseFreed)
                {
                    _inputs.Writer.TryWrite(input);
                }
            }
        }

        public void Execute(params LeaseCall[] calls)
        {
            foreach (var call in calls)
            {
                if (call is LeaseCall.Release(var token))
                {
                    _contender.Release(token);
                }
                else
                {
                    _contender.Enqueue(call, answer => _inputs.Writer.TryWrite(answer));
                }
            }
        }

        public async Task<T> Next<T>()
            where T : Input =>
            Assert.IsType<T>(await _inputs.Reader.ReadAsync(Cancelled).AsTask().WaitAsync(TimeSpan.FromSeconds(60), Cancelled), exactMatch: false);

        /// <summary>Unknown until it is connected.</summary>
        public Task<LeaseResponse.Granted> Granted() => Eventually.NotNull(
            async () =>
            {
                Execute(new LeaseCall.Acquire());
                return await Next<LeaseResponse>() as LeaseResponse.Granted;
            },
            () => "the lease is granted");

        public ValueTask DisposeAsync() => _contender.DisposeAsync();
    }
}
