using RestReplicas.Replication.Lease;

namespace RestReplicas.Tests.Replication.Lease;

/// <summary>Real servers that answer, and refuse: an operator is told why, once, and told when it is over.</summary>
[Tier(Tier.Full)]
public sealed class RefusedLeaseTests
{
    private static readonly LeaseOptions Patient = new() { CallLimit = TimeSpan.FromSeconds(20), Ttl = TimeSpan.FromMinutes(2) };

    /// <summary>How long a new connection is listened to, for a sentence that does not come.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(1);

    private const string AllOfOurs = "resetkeys resetchannels ~restreplicas:lease* &restreplicas:lease-events +@all";

    [Fact]
    public async Task Redis_out_of_memory_causes_a_warning_and_blocks_acquiring_but_not_renewing_the_lease()
    {
        await using var redis = await RedisProcess.StartNew();
        await using var node = new LeaseWithWarnings(redis.Address);
        var granted = await LeaseWorld.Acquire(node.Lease);
        await redis.Execute("CONFIG SET maxmemory 1");
        await node.WaitForWarning($"Redis {redis.Address} ", "OOM ", " its maxmemory", "without a lease");
        Assert.IsType<LeaseResponse.Granted>(await node.Lease.Renew(granted.Token));
        await node.Lease.Release(granted.Token);
        Assert.IsType<LeaseResponse.Unknown>(await node.Lease.Acquire());
        await redis.Execute("CONFIG SET maxmemory 0");
        await node.WaitForNoWarning();
        Assert.IsType<LeaseResponse.Granted>(await node.Lease.Acquire());
        Assert.Equal(2, node.Warnings.Count); // the trouble, and its end
    }

    [Fact]
    public async Task A_read_only_Redis_replica_causes_a_warning_until_it_is_promoted()
    {
        await using var master = await RedisProcess.StartNew();
        await using var redis = await RedisProcess.StartNew("--replicaof", "127.0.0.1", $"{master.Port}");
        await using var node = new LeaseWithWarnings(Patient with { Redis = [redis.Address], OnLoss = LeaseLoss.StepDown });
        await node.WaitForWarning("READONLY ", "Lease:Redis", "Lease:OnLoss is StepDown");
        await redis.Execute("REPLICAOF NO ONE");
        await node.WaitForNoWarning();
    }

    [Fact]
    public async Task A_Redis_server_that_refuses_writes_after_a_failed_save_causes_a_warning()
    {
        var directory = TemporaryFolders.CreateFolder();
        await using var redis = await RedisProcess.StartNew("--dir", directory.FullName, "--save", "3600 1");
        await using var node = new LeaseWithWarnings(redis.Address);
        await LeaseWorld.Acquire(node.Lease);
        directory.Delete();
        await redis.Execute("BGSAVE");
        await node.WaitForWarning("MISCONF ", "stop-writes-on-bgsave-error no");
        await redis.Execute("CONFIG SET stop-writes-on-bgsave-error no");
        await node.WaitForNoWarning();
    }

    [Theory]
    [InlineData("~other:* &* +@all", "one of the keys")]
    [InlineData("~restreplicas:lease* +@all", "one of the channels")]
    public async Task Missing_Redis_ACL_permissions_cause_a_warning_until_they_are_granted(string allowed, string lacks)
    {
        await using var redis = await RedisProcess.StartNew();
        await redis.Execute($"ACL SETUSER replica on >secret resetchannels {allowed}");
        await using var node = new LeaseWithWarnings($"{redis.Address},user=replica,password=secret");
        await node.WaitForWarning("NOPERM ", lacks, "~restreplicas:lease* &restreplicas:lease*");
        await redis.Execute($"ACL SETUSER replica {AllOfOurs}");
        await node.WaitForNoWarning();
        await LeaseWorld.Acquire(node.Lease);
    }

    [Theory, InlineData(""), InlineData(",password=wrong"), InlineData(",user=nobody,password=wrong")]
    public async Task Missing_or_wrong_Redis_credentials_cause_a_warning(string credentials)
    {
        await using var redis = await RedisProcess.StartNew("--requirepass", "secret");
        await using var node = new LeaseWithWarnings(Patient with { Redis = [redis.Address + credentials], CallLimit = Silence });
        await node.WaitForWarning("NOAUTH ", "Lease:Redis");
    }

    /// <summary>As in protected mode, or with too many clients: each new connection gets a sentence, and is closed.</summary>
    [Theory]
    [InlineData(
        "DENIED Redis is running in protected mode because protected mode is enabled and no password is set for the default user.",
        "DENIED Redis is running in protected mode", "'requirepass'")]
    [InlineData("ERR max number of clients reached", "ERR max number of clients reached", "Lease:Redis")]
    public async Task An_error_that_Redis_sends_before_closing_the_connection_appears_in_the_warning(string sentence, params string[] facts)
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        _ = Task.Run(
            async () =>
            {
                while (true)
                {
                    using var client = await server.AcceptSocketAsync(Cancelled);
                    client.Send(Encoding.ASCII.GetBytes($"-{sentence}\r\n"), SocketFlags.None, out _); // the caller may have given up
                }
            },
            Cancelled);
        await using var node = new LeaseWithWarnings($"{server.LocalEndpoint}");
        await node.WaitForWarning(facts);
    }

    [Fact]
    public async Task A_Redis_server_that_is_loading_its_data_causes_a_warning_until_it_has_loaded()
    {
        var directory = TemporaryFolders.CreateFolder();
        await using var redis = await RedisProcess.StartNew(
            "--dir", directory.FullName, "--enable-debug-command", "yes", "--key-load-delay", "2000", "--loading-process-events-interval-bytes", "1024");
        await redis.Execute("DEBUG POPULATE 30000");
        await redis.Execute("SAVE");
        var restarting = redis.Start(remembering: true); // for a minute and more, if it is let
        await using var node = new LeaseWithWarnings(Patient with { Redis = [redis.Address], CallLimit = Silence });
        await node.WaitForWarning("LOADING ");
        await redis.Execute("CONFIG SET key-load-delay 0");
        await restarting;
        await node.WaitForNoWarning();
        directory.Delete(recursive: true);
    }

    [Fact]
    public async Task A_Redis_Cluster_redirect_to_an_unreachable_node_causes_a_warning()
    {
        var (bus, ownersBus) = (Ports.Free(), Ports.Free());
        await using var redis = await RedisProcess.StartNew("--cluster-enabled", "yes", "--cluster-port", $"{bus}");
        await using var owner = await RedisProcess.StartNew(
            "--cluster-enabled", "yes", "--cluster-port", $"{ownersBus}", "--cluster-announce-port", "1");
        await owner.Execute("CLUSTER ADDSLOTSRANGE 0 16383");
        await owner.Execute($"CLUSTER MEET 127.0.0.1 {redis.Port} {bus}");
        await Eventually.Holds(async () => (await redis.Execute("GET a")).StartsWith("MOVED", StringComparison.Ordinal));
        await using var node = new LeaseWithWarnings(redis.Address);
        await node.WaitForWarning("MOVED", " 127.0.0.1:1 ", "Lease:Redis");
    }

    [Fact]
    public async Task One_failing_Redis_server_of_three_causes_a_warning_and_the_lease_is_still_granted()
    {
        await using var world = await LeaseWorld.Start(3);
        await world.Servers[1].Execute("CONFIG SET maxmemory 1");
        await using var node = new LeaseWithWarnings([.. world.Servers.Select(s => s.Address)]);
        await node.WaitForWarning($"Redis {world.Servers[1].Address} ", "other servers are enough");
        await LeaseWorld.Acquire(node.Lease);
    }

    [Fact]
    public async Task A_lease_held_by_another_cluster_causes_a_warning_that_names_the_cluster_name_setting()
    {
        await using var redis = await RedisProcess.StartNew();
        await using var ours = new LeaseWithWarnings(Patient with { Redis = [redis.Address], Ttl = TimeSpan.FromMilliseconds(200) }) { Topic = "lease-name" }; // this warning stays for five times as long
        await using var theirs = new LeaseWithWarnings(redis.Address) { Topic = "lease-name" };
        await LeaseWorld.Acquire(theirs.Lease);
        await ours.WaitForWarning($"{theirs.Cluster}", $"{ours.Cluster}", "'restreplicas:lease'", "Cluster:Name");
        Assert.Empty(theirs.Warnings);
        await theirs.DisposeAsync();
        await ours.WaitForNoWarning();
    }

    [Fact]
    public async Task The_lease_follows_a_name_that_moves_to_another_primary()
    {
        await using var old = await RedisProcess.StartNew();
        await using var next = await RedisProcess.StartNew();
        var port = Ports.Free();
        using var name = new PortRelay(port, old.Port);
        await using var node = new LeaseWithWarnings($"127.0.0.1:{port}");
        var granted = await LeaseWorld.Acquire(node.Lease);

        await old.Execute($"REPLICAOF 127.0.0.1 {next.Port}");
        await node.WaitForWarning("READONLY ");
        name.Target = next.Port;

        await node.WaitForNoWarning();
        Assert.IsType<LeaseResponse.Granted>(await node.Lease.Renew(granted.Token));
        Assert.Equal(granted.Token, await next.Execute($"GET {LeaseWorld.Key}"));
        await node.Lease.Release(granted.Token);
        Assert.Equal("", await next.Execute($"GET {LeaseWorld.Key}"));
    }

    /// <summary>The cases run concurrently, because each takes ten seconds.</summary>
    [Fact]
    public async Task Each_wrong_entry_gets_its_own_advice()
    {
        var folder = TemporaryFolders.CreateFolder().FullName;
        using var authority = new TestAuthority(folder);
        authority.Issue("redis");
        var tlsPort = Ports.Free();
        await using var redis = await RedisProcess.StartNew(
            "--databases", "1", "--tls-port", $"{tlsPort}", "--tls-ca-cert-file", authority.File,
            "--tls-cert-file", authority.Certificate("redis"), "--tls-key-file", authority.Key("redis"));
        await redis.Execute("ACL SETUSER plain on >secret ~* &* +@all -@scripting");
        var sentinelPort = Ports.Free();
        var settings = $"port {sentinelPort}\nbind 127.0.0.1\nsentinel monitor main 127.0.0.1 {redis.Port} 1\n";
        await File.WriteAllTextAsync($"{folder}/sentinel.conf", settings, Cancelled);
        var withLateSentinel = Expect($"127.0.0.1:{sentinelPort}", "lease", "serviceName=NAME");
        await Task.Delay(2 * Silence, Cancelled); // the first connection attempt fails
        await using var sentinel = new ChildProcess("redis-server", [$"{folder}/sentinel.conf", "--sentinel"]);

        await Task.WhenAll(
            withLateSentinel,
            Expect($"127.0.0.1:{Ports.Free()}", "lease-connection", "refuses connections"),
            Expect($"rediss://{redis.Address}", "lease-connection", "does not use TLS"),
            Expect($"redis://127.0.0.1:{tlsPort}", "lease-connection", "write rediss://"),
            Expect($"rediss://127.0.0.1:{tlsPort}", "lease-connection", "tls-auth-clients no"),
            Expect($"redis://{redis.Address}/1", "lease-connection", "Name a database that it has"),
            Expect($"redis://plain:secret@{redis.Address}", "lease", "include scripts"),
            Expect($"127.0.0.1:{sentinelPort}", "lease", "serviceName=NAME"),
            Expect($"127.0.0.1:{sentinelPort},serviceName=other", "lease-connection", "monitor 'other'"));

        async Task Expect(string entry, string topic, string advice)
        {
            var options = Patient with { Redis = [entry], CallLimit = Silence, Authority = authority.File, OnLoss = LeaseLoss.StepDown };
            await using var node = new LeaseWithWarnings(options) { Topic = topic };
            await node.WaitForWarning(advice, "nobody can become leader");
        }
    }

    /// <summary>A node's lease, and what its operator is told of one topic; the same sentence again is not told again.</summary>
    private sealed class LeaseWithWarnings : IAsyncDisposable
    {
        public LeaseWithWarnings(params string[] redis)
            : this(Patient with { Redis = redis })
        {
        }

        public LeaseWithWarnings(LeaseOptions options) => Lease = new(
            options,
            LeaseWorld.Key,
            new("a"),
            LeaseWorld.Clock,
            () => Cluster,
            _ => { },
            Take,
            new RecordingLogger());

        public string Topic { get; init; } = "lease";

        public ClusterId Cluster { get; } = new(Guid.NewGuid());

        public RedisLease Lease { get; }

        public ConcurrentQueue<string> Warnings { get; } = [];

        public string CurrentWarning { get; private set; } = "";

        /// <summary>Without the advice for programmers that Redis and the client library add.</summary>
        public Task WaitForWarning(params string[] facts) =>
            Eventually.Holds(
                () => CurrentWarning.ContainsAll(facts) && !Regex.IsMatch(CurrentWarning, "script: |Verify if|CommandFlags"),
                () => $"a warning with '{facts[0]}' in:\n{string.Join('\n', Warnings)}");

        public Task WaitForNoWarning() =>
            Eventually.Holds(() => CurrentWarning == "", () => string.Join('\n', Warnings));

        public ValueTask DisposeAsync() => Lease.DisposeAsync();

        private void Take(Topic topic, Diagnostic? diagnostic)
        {
            var sentence = diagnostic?.Detail ?? "";
            if (topic.Name == Topic && CurrentWarning != sentence)
            {
                Warnings.Enqueue(CurrentWarning = sentence);
            }
        }
    }
}
