using StackExchange.Redis;

namespace RestReplicas.CommandLine.Tests.LocalCluster;

/// <summary>
/// The server that the one command brings, asked as a replica asks for its lease: with a
/// plain command, and with scripts that look before they write.
/// </summary>
internal sealed class LeaseContenders
{
    private const int Contenders = 8;
    private const int Grants = 2000;
    private const string Key = "contended:lease";

    private const string TakeScript = """
        local held = redis.call('get', KEYS[1])
        if not held or held == ARGV[1] then
            redis.call('set', KEYS[1], ARGV[1], 'px', ARGV[2])
            return { ARGV[1], tonumber(ARGV[2]) }
        end
        return { held, redis.call('pttl', KEYS[1]) }
        """;

    private const string RenewScript = """
        if redis.call('get', KEYS[1]) == ARGV[1] then
            return redis.call('pexpire', KEYS[1], ARGV[2])
        end
        return 0
        """;

    private const string RemoveScript = """
        if redis.call('get', KEYS[1]) == ARGV[1] then
            return redis.call('del', KEYS[1])
        end
        return 0
        """;

    private static readonly int Limit = (int)Eventually.Limit.TotalMilliseconds;

    private int _holders;
    private int _granted;

    /// <summary>However many contend for a lease, it is granted to one.</summary>
    /// <param name="port">Where the server listens.</param>
    public static async Task Contend(int port)
    {
        var all = new LeaseContenders();
        await Task.WhenAll(Enumerable.Range(0, Contenders).Select(i => Task.Run(() => all.Contend(i, port), Cancelled)));
        Assert.InRange(all._granted, Grants, Grants + Contenders);
    }

    private async Task Contend(int contender, int port)
    {
        await using var connection = await ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{port},connectTimeout={Limit},syncTimeout={Limit},asyncTimeout={Limit}");
        var redis = connection.GetDatabase();
        for (var attempt = 0; Volatile.Read(ref _granted) < Grants; attempt++)
        {
            Cancelled.ThrowIfCancellationRequested();
            var token = string.Create(CultureInfo.InvariantCulture, $"{contender}/{attempt}");
            if (!await Take(redis, token, plainly: attempt % 4 == 0))
            {
                continue;
            }

            Assert.Equal(1, Interlocked.Increment(ref _holders));
            Interlocked.Increment(ref _granted);
            Assert.Equal("1", (string?)await redis.ExecuteAsync("EVAL", RenewScript, "1", Key, token, "60000"));
            Assert.Equal(token, (string?)await redis.ExecuteAsync("GET", Key));
            Interlocked.Decrement(ref _holders);
            Assert.Equal("1", (string?)await redis.ExecuteAsync("EVAL", RemoveScript, "1", Key, token));
        }
    }

    private static async Task<bool> Take(IDatabase redis, string token, bool plainly) => plainly
        ? (string?)await redis.ExecuteAsync("SET", Key, token, "NX", "PX", "60000") == "OK"
        : (string?)(await redis.ExecuteAsync("EVAL", TakeScript, "1", Key, token, "60000"))[0] == token;
}
