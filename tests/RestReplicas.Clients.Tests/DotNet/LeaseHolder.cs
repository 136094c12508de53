using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>The counterpart of <c>lead</c> in <c>javascript/leading.mjs</c>, which this assembly runs as a process of its own.</summary>
internal static class LeaseHolder
{
    public const string Command = "hold-lease";

    public static ChildProcess Start(string nodes) => new(Programs.DotNet, [typeof(LeaseHolder).Assembly.Location, Command, nodes]);

    /// <summary>
    /// Writes for as long as the fence lets it, and then waits for the lease again. It ignores <see cref="ReplicaLease.Lost"/>, as a
    /// process does that is frozen between a look at the token and its write.
    /// </summary>
    public static async Task Lead(string nodes)
    {
        using var store = new ReplicaStore(new ReplicaStoreOptions { Nodes = nodes, Timeout = Eventually.Limit });
        var work = store.Collection<Work>("work");
        while (true)
        {
            await using var lease = await store.AcquireLeaseAsync("leader", TimeSpan.FromSeconds(2));
            var tenure = lease.Token.Split('.')[1];
            try
            {
                while (true)
                {
                    await store.CreateBatch().Check(lease).Put(work, "latest", new(lease.Token)).ExecuteAsync();
                    Console.WriteLine($"wrote {tenure}");
                    await Task.Delay(50);
                }
            }
            catch (ReplicaStoreException error)
                when (error is { Lease: "leader", Outcome: WriteOutcome.NotApplied } && lease.Lost.IsCancellationRequested)
            {
                Console.WriteLine($"fenced {tenure}");
            }
        }
    }

    private sealed record Work(string Token);
}
