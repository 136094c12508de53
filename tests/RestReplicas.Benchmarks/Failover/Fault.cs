namespace RestReplicas.Benchmarks.Failover;

/// <summary>What happens to the leader, and how it is made good afterwards.</summary>
/// <param name="Word">On the command line.</param>
internal sealed record Fault(string Word, string Name, Func<HttpStore, Testbed, int, Task> Inject, Func<HttpStore, Testbed, int, Task> Mend)
{
    public static readonly IReadOnlyList<Fault> All =
    [
        new("kill", "kill -9", (c, _, leader) => Signal(c, leader, Posix.SigKill), Restart),
        new("sigstop", "SIGSTOP", (c, _, leader) => Signal(c, leader, Posix.SigStop), (c, _, leader) => Signal(c, leader, Posix.SigCont)),
        new("transfer", "transfer", (c, _, leader) => c.HandOver(leader), (_, _, _) => Task.CompletedTask),
        new("sigterm", "SIGTERM", (c, _, leader) => Signal(c, leader, Posix.SigTerm), Restart),
        new("cut", "cut cable", (_, g, leader) => g.Cut(leader), (_, g, leader) => g.Heal(leader)),
    ];

    /// <summary>The time that the nodes get to notice a change of Redis. It is longer than <c>Lease:GiveUpAfter</c>.</summary>
    private static readonly TimeSpan RedisSettles = TimeSpan.FromSeconds(4);

    /// <summary>Whether the leader fails, so that an election follows. Otherwise it hands over, which needs no lease.</summary>
    public bool IsFailure => Word is not ("transfer" or "sigterm");

    /// <summary>Runs before each round.</summary>
    public Func<HttpStore, CancellationToken, Task> Prepare { get; private init; } = (_, _) => Task.CompletedTask;

    /// <summary>This fault, in a cluster whose Redis has been down for some seconds.</summary>
    public Fault AfterRedis() => this with
    {
        Prepare = async (cluster, cancelled) =>
        {
            await ((Ours)cluster).KillRedis();
            await Task.Delay(RedisSettles, cancelled);
        },
    };

    /// <summary>This fault, with Redis killed at the same moment.</summary>
    public Fault WithRedis() => this with
    {
        Prepare = (_, cancelled) => Task.Delay(RedisSettles, cancelled),
        Inject = (cluster, testbed, leader) => Task.WhenAll(((Ours)cluster).KillRedis(), Inject(cluster, testbed, leader)),
        Mend = (cluster, testbed, leader) => Task.WhenAll(((Ours)cluster).StartRedis(), Mend(cluster, testbed, leader)),
    };

    private static Task Signal(HttpStore cluster, int leader, int signal)
    {
        cluster.Process(leader).Signal(signal);
        return Task.CompletedTask;
    }

    private static async Task Restart(HttpStore cluster, Testbed testbed, int member)
    {
        await cluster.Ended(member);
        cluster.Start(member);
    }
}
