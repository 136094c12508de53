namespace RestReplicas.Tests.Api.Consistency;

public sealed class FormerLeaderTests
{
    /// <summary>The wait is the only sign of the read, so the test gives it a second to begin.</summary>
    [Fact, Tier(Tier.Full)]
    public async Task A_read_that_waits_on_the_leader_goes_to_its_successor()
    {
        await using var cluster = await WebCluster.Start(3);
        var leader = await cluster.Leader();
        var unwritten = new Position(leader.Status.Applied.Term, Index: 1_000_000);
        var reading = leader.Get($"/v1/books?consistency=leader&minPosition={unwritten}&timeout=30000");
        await Task.Delay(TimeSpan.FromSeconds(1), TestContext.Current.CancellationToken);
        Assert.False(reading.IsCompleted);

        (await leader.Send("POST", "/cluster/transfer")).Is(200);

        var redirect = (await reading.WaitAsync(TimeSpan.FromSeconds(20), TestContext.Current.CancellationToken)).Is(307);
        Assert.StartsWith((await cluster.Leader()).Url, redirect["Location"], StringComparison.Ordinal);
    }
}
