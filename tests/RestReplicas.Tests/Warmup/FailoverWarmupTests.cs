using Microsoft.Extensions.Configuration;
using RestReplicas.Warmup;
using StackExchange.Redis;

namespace RestReplicas.Tests.Warmup;

[Tier(Tier.Full)]
public sealed class FailoverWarmupTests : FolderTest
{
    /// <summary>However slow the machine is, Redis is waited for, and the leader that was asked for is elected.</summary>
    private static readonly (string Key, string Value)[] Patient =
    [
        .. WebCluster.LongTimeouts, ("Lease:Ttl", "00:01:00"), ("Lease:RenewEvery", "00:00:10"), ("Lease:CallLimit", "00:00:10"),
        ("Lease:GiveUpAfter", "00:00:20"),
    ];

    private string Stage => Path.Combine(Folder, "rehearsal");

    [Fact]
    public async Task The_startup_warmup_leaves_nothing_behind_on_disk_or_in_Redis()
    {
        await using var redis = await RedisProcess.StartNew();
        await Run(new() { Redis = [redis.Address] });
        Assert.False(Directory.Exists(Stage));
        using var connection = await ConnectionMultiplexer.ConnectAsync(redis.Address);
        Assert.Equal(0, await connection.GetServer(redis.Address).DatabaseSizeAsync());
    }

    /// <summary>Redis writes down what it refuses, and operators watch that for attacks.</summary>
    [Fact]
    public async Task The_startup_warmup_needs_no_Redis_permissions_beyond_those_of_its_cluster()
    {
        await using var redis = await RedisProcess.StartNew();
        await redis.Execute("ACL SETUSER replica on >secret resetkeys resetchannels ~main:lease* &main:lease* +@all");
        await Run(new() { Redis = [$"{redis.Address},user=replica,password=secret"] });
        using var connection = await ConnectionMultiplexer.ConnectAsync(redis.Address);
        Assert.Empty((RedisResult[])(await connection.GetDatabase().ExecuteAsync("ACL", "LOG"))!);
    }

    [Fact]
    public async Task The_startup_warmup_runs_without_Redis_and_deletes_the_files_of_an_interrupted_warmup()
    {
        Directory.CreateDirectory(Path.Combine(Stage, "r0"));
        await File.WriteAllTextAsync(Path.Combine(Stage, "r0", "current"), "half a pointer", TestContext.Current.CancellationToken);
        await Run(new());
        Assert.False(Directory.Exists(Stage));
    }

    [Fact]
    public async Task FailoverWarmup_retries_its_HTTP_PUT_request_after_a_connection_error_or_a_503()
    {
        using var refuses = new RefusesTwice();
        using var http = new HttpClient(refuses);
        await FailoverWarmup.Write(http, new("http://127.0.0.1:1"), TestContext.Current.CancellationToken);
        Assert.Equal(3, refuses.Asked);
    }

    private Task Run(LeaseOptions lease) => FailoverWarmup.Run(
        Stage,
        "main",
        lease,
        builder =>
        {
            builder.Configuration.AddInMemoryCollection(Patient.ToDictionary(setting => setting.Key, setting => (string?)setting.Value));
            return Program.Compose(builder);
        },
        TestContext.Current.CancellationToken);

    private sealed class RefusesTwice : HttpMessageHandler
    {
        public int Asked { get; private set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) => ++Asked == 1
            ? throw new HttpRequestException(HttpRequestError.ConnectionError, "nobody listens")
            : Task.FromResult(new HttpResponseMessage(Asked == 2 ? HttpStatusCode.ServiceUnavailable : HttpStatusCode.Created));
    }
}
