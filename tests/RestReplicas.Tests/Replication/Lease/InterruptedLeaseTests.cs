using RestReplicas.Replication.Lease;
using static RestReplicas.Protocol.LeaseResponse;

namespace RestReplicas.Tests.Replication.Lease;

/// <summary>Servers that are killed, restarted empty, frozen and thawed.</summary>
[Tier(Tier.Full)]
public sealed class InterruptedLeaseTests
{
    /// <summary>Short enough for connections to frozen servers to be given up. What takes longer on a busy machine is asked again.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(2);

    [Fact]
    public async Task A_lease_acquired_on_only_a_minority_of_Redis_servers_is_released()
    {
        await using var world = await LeaseWorld.Start(3);
        var a = await world.Node("a");
        await world.Servers[0].Execute($"SET {LeaseWorld.Key} b/1 PX 100000");
        await world.Servers[2].Execute($"SET {LeaseWorld.Key} b/1 PX 50000");
        var held = Assert.IsType<HeldByOther>(await a.Acquire());
        Assert.Equal(("b/1", true), (held.Token, held.Remaining > TimeSpan.FromSeconds(50)));
        Assert.IsType<Lost>(await a.Replace("c/1"));
        Assert.IsType<Lost>(await a.Renew("a/1"));
        await Eventually.Holds(async () => (await world.Values()) is ["b/1", "", "b/1"]);
    }

    [Fact]
    public async Task If_two_nodes_hold_the_lease_on_equally_many_Redis_servers_the_one_expiring_first_is_reported_as_the_holder()
    {
        await using var world = await LeaseWorld.Start(3);
        var a = await world.Node("a");
        await world.Servers[0].Execute($"SET {LeaseWorld.Key} b/1 PX 110000");
        await world.Servers[1].Execute($"SET {LeaseWorld.Key} c/1 PX 100000");
        var held = Assert.IsType<HeldByOther>(await a.Acquire());
        Assert.Equal("c/1", held.Token);
        Assert.InRange(held.Remaining, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(100));
    }

    /// <summary>As that of a container that does not run when the node starts.</summary>
    [Fact]
    public async Task An_unresolvable_Redis_host_does_not_prevent_a_lease_on_the_other_servers()
    {
        await using var world = await LeaseWorld.Start(2);
        var a = world.Unconnected("a", $"{new string('x', 64)}:6379"); // no resolver looks for a name as long as that
        var granted = await world.WaitUntilGrantedOnAllServers(await LeaseWorld.Acquire(a));
        Assert.IsType<Granted>(await a.Renew(granted.Token));
    }

    [Fact]
    public async Task With_one_of_three_servers_down_the_lease_is_granted_renewed_replaced_and_released()
    {
        await using var world = await LeaseWorld.Start(3);
        var (a, b) = await world.Pair();
        await world.Servers[1].Process.Kill();
        var granted = Assert.IsType<Granted>(await a.Acquire());
        Assert.IsType<Granted>(await a.Renew(granted.Token));
        Assert.Equal(granted.Token, Assert.IsType<HeldByOther>(await b.Acquire()).Token);
        var taken = Assert.IsType<Granted>(await b.Replace(granted.Token));
        await b.Release(taken.Token);
        await Eventually.Holds(() => world.NotifiedNodes.Contains("a"));
        Assert.IsType<Granted>(await a.Acquire());
    }

    [Fact]
    public async Task The_checks_report_since_when_no_majority_of_the_servers_answers_and_when_one_does_again()
    {
        await using var world = await LeaseWorld.Start(3, callLimit: Limit);
        var a = await world.Node("a");
        await world.Servers[0].Process.Kill();
        await Eventually.Holds(() => a.Connected == 2);
        world.Checks.Clear();
        await Eventually.Holds(() => world.Checks.Any(check => check.SilentSince is null));

        await world.Servers[1].Process.Kill();
        await Eventually.Holds(() => world.Checks.Last().SilentSince is not null);
        var noticed = LeaseWorld.Clock();
        var since = world.Checks.Last().SilentSince;
        var reported = world.Checks.Count;
        await Eventually.Holds(() => world.Checks.Count > reported + 1);
        Assert.Equal(since, world.Checks.Last().SilentSince);
        Assert.True(since < noticed);

        await world.Servers[1].Start();
        await Eventually.Holds(() => world.Checks.Last().SilentSince is null);
    }

    [Fact]
    public async Task With_one_of_three_servers_frozen_the_lease_is_granted_and_taken_over()
    {
        await using var world = await LeaseWorld.Start(3, callLimit: Limit);
        var (a, b) = await world.Pair();
        world.Servers[1].Process.Freeze();
        var granted = await LeaseWorld.Acquire(a);
        await Eventually.Holds(async () => await b.Replace(granted.Token) is Granted);
    }

    [Fact]
    public async Task A_renewal_does_not_wait_for_a_frozen_server()
    {
        await using var world = await LeaseWorld.Start(3, callLimit: TimeSpan.FromHours(1));
        var a = await world.Node("a");
        var granted = await world.WaitUntilGrantedOnAllServers(await a.Acquire());
        world.Servers[1].Process.Freeze();
        try
        {
            Assert.IsType<Granted>(await a.Renew(granted.Token).WaitAsync(world.Options.Ttl, Cancelled));
        }
        finally
        {
            Thaw(world);
        }
    }

    [Theory, InlineData(1), InlineData(3)]
    public async Task A_frozen_Redis_server_is_detected_without_a_lease_call(int servers)
    {
        await using var world = await LeaseWorld.Start(servers, callLimit: Limit);
        var a = await world.Node("a");
        world.Servers[0].Process.Freeze();
        await Eventually.Holds(() => a.Connected == servers - 1);
    }

    [Theory, InlineData(1, false), InlineData(3, false), InlineData(5, false), InlineData(1, true), InlineData(3, true)]
    public async Task Lease_calls_return_Unknown_without_a_majority_of_Redis_servers(int servers, bool areFrozen)
    {
        await using var world = await LeaseWorld.Start(servers, callLimit: TimeSpan.FromMilliseconds(100));
        var a = await world.Node("a");
        await world.OnEach($"SET {LeaseWorld.Key} b/1 PX 100000");
        await Task.WhenAll(world.Servers.Skip(servers / 2).Select(s => areFrozen ? Task.Run(s.Process.Freeze) : s.Process.Kill()));
        Assert.IsType<Unknown>(await a.Acquire());
        Assert.IsType<Unknown>(await a.Renew("a/1"));
        Assert.IsType<Unknown>(await a.Replace("a/1"));
        await a.Release("a/1");
    }

    [Theory, InlineData(1), InlineData(3)]
    public async Task A_lease_granted_after_its_TTL_has_elapsed_is_released(int servers)
    {
        await using var world = await LeaseWorld.Start(servers);
        var b = await world.Node("b");
        var now = TimeSpan.Zero;
        world.Time = () => now += world.Options.Ttl; // each answer takes as long as the lease lasts
        var a = await world.Node("a");
        Assert.IsNotType<Granted>(await a.Acquire());
        Granted? granted = null;
        await Eventually.Holds(async () => (granted = await b.Acquire() as Granted) is not null, limit: world.Options.Ttl / 2);
        await world.WaitUntilGrantedOnAllServers(granted!);
        Assert.IsType<Unknown>(await a.Renew(granted!.Token));
    }

    [Theory, InlineData(1, true), InlineData(3, true), InlineData(1, false), InlineData(3, false)]
    public async Task The_lease_works_again_after_frozen_Redis_servers_resume_or_restart_empty(int servers, bool wereFrozen)
    {
        await using var world = await LeaseWorld.Start(servers, callLimit: Limit);
        var (a, b) = await world.Pair();
        var granted = await world.WaitUntilGrantedOnAllServers(await LeaseWorld.Acquire(a));
        var majority = world.Servers[(servers / 2)..];
        await Task.WhenAll(majority.Select(s => wereFrozen ? Task.Run(s.Process.Freeze) : s.Process.Kill()));
        Assert.IsType<Unknown>(await a.Renew(granted.Token));
        await Eventually.Holds(() => a.Connected == servers / 2 && b.Connected == servers / 2);
        await Task.WhenAll(majority.Select(s => wereFrozen ? Task.Run(s.Process.Thaw) : s.Start()));
        await Eventually.Holds(() => a.Connected == servers && b.Connected == servers);
        await Eventually.Holds(async () => await a.Renew(granted.Token) is Granted); // a busy machine may be too slow for the limit of a call
        await Eventually.Holds(async () => (await b.Acquire() as HeldByOther)?.Token == granted.Token);

        // Events have a connection of their own, which may come back later. One that is sent until then is lost.
        await Eventually.Holds(async () =>
        {
            await a.Release(granted.Token);
            return world.NotifiedNodes.Contains("b");
        });
    }

    [Theory, InlineData(1), InlineData(3)]
    public async Task A_node_that_stops_after_an_unanswered_renewal_releases_the_lease(int servers)
    {
        await using var world = await LeaseWorld.Start(servers, callLimit: Limit);
        var a = await world.Node("a");
        var granted = await world.WaitUntilGrantedOnAllServers(await LeaseWorld.Acquire(a));
        Array.ForEach(world.Servers[(servers / 2)..], server => server.Process.Freeze()); // a majority
        Assert.IsType<Unknown>(await a.Renew(granted.Token));

        // The count is that of the last check, so it tells of the thawed servers only after it has fallen.
        await Eventually.Holds(() => a.Connected == servers / 2);
        Thaw(world);
        await Eventually.Holds(() => a.Connected == servers);
        await a.DisposeAsync();

        // A stopping node waits for a majority, which is what the next holder needs.
        Assert.InRange((await world.Values()).Count(value => value == ""), (servers / 2) + 1, servers);
    }

    [Theory, InlineData(1), InlineData(3)]
    public async Task A_node_started_while_Redis_is_down_acquires_the_lease_once_Redis_is_up(int servers)
    {
        await using var world = await LeaseWorld.Start(servers, callLimit: Limit);
        await Task.WhenAll(world.Servers.Select(s => s.Process.Kill()));
        var a = world.Unconnected("a");
        Assert.IsType<Unknown>(await a.Acquire());
        await Task.WhenAll(world.Servers.Select(s => s.Start()));
        await Eventually.Holds(async () => await a.Acquire() is Granted);
    }

    [Fact]
    public async Task A_Redis_server_is_found_through_a_Sentinel_that_starts_after_the_node()
    {
        await using var world = await LeaseWorld.Start(1);
        var (port, file) = (Ports.Free(), Path.GetTempFileName());
        await File.WriteAllTextAsync(file, $"port {port}\nbind 127.0.0.1\nsentinel monitor main 127.0.0.1 {world.Servers[0].Port} 1\n", Cancelled);
        await using var lease = new RedisLease(
            world.Options with { Redis = [$"127.0.0.1:{port},serviceName=main"] }, LeaseWorld.Key, new("a"), LeaseWorld.Clock, () => null, _ => { }, (_, _) => { }, new RecordingLogger());
        Assert.IsType<Unknown>(await lease.Acquire());

        await using var sentinel = new ChildProcess("redis-server", [file, "--sentinel"]);
        await world.WaitUntilGrantedOnAllServers(await LeaseWorld.Acquire(lease));
        File.Delete(file);
    }

    [Fact]
    public async Task A_broken_Redis_subscription_is_restored()
    {
        await using var world = await LeaseWorld.Start(1, callLimit: Limit);
        var (a, _) = await world.Pair();
        Assert.Equal("2", await world.Servers[0].Execute("CLIENT KILL TYPE pubsub"));
        await Eventually.Holds(
            async () =>
            {
                var granted = await a.Acquire() as Granted;
                await a.Release(granted?.Token ?? "");
                return world.NotifiedNodes.Contains("b");
            });
    }

    [Fact]
    public async Task The_Redis_password_is_used_and_never_logged()
    {
        const string Secret = "correct-horse";
        await using var server = await RedisProcess.StartNew("--requirepass", Secret);
        var log = new RecordingLogger();
        foreach (var (password, works) in new[] { (Secret, true), ("wrong-" + Secret, false) })
        {
            var options = new LeaseOptions { Redis = [$"{server.Address},password={password}"], CallLimit = TimeSpan.FromSeconds(works ? 20 : 1) };
            string? warning = null;
            await using var lease = new RedisLease(
                options, "c:lease", new("a"), LeaseWorld.Clock, () => null, _ => { }, (topic, diagnostic) => warning = topic == Topics.Lease ? diagnostic?.Detail : warning, log);
            await Eventually.Holds(() => works ? lease.Connected == 1 : warning is not null);
            Assert.Equal(works, await lease.Acquire() is Granted);
            Assert.DoesNotContain(Secret, warning ?? "");
        }

        Assert.Contains(server.Address, log.Text);
        Assert.DoesNotContain(Secret, log.Text);
    }

    private static void Thaw(LeaseWorld world) => Array.ForEach(world.Servers, server => server.Process.Thaw());
}
