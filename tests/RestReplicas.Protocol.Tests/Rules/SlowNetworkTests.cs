namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Slow machines: a leader notices that writes wait for the network, and only that.</summary>
[Tier(Tier.Full)]
public sealed class SlowNetworkTests : ReplicaTestBase
{
    /// <param name="roundTrips">Of n2, n3, …, in milliseconds; -1: the node does not answer.</param>
    [Theory]
    [InlineData(true, 300, 300)]
    [InlineData(true, 110, 110)]
    [InlineData(false, 80, 80)]
    [InlineData(false, 300, 0)]
    [InlineData(true, 300, -1)]
    [InlineData(false, 0, -1)]
    [InlineData(true, 300, 300, 300, 0)]
    [InlineData(false, 300, 300, 0, 0)]
    public void A_leader_reports_a_slow_network_if_no_majority_replies_quickly(bool isSlow, params int[] roundTrips)
    {
        BecomeLeader(roundTrips);

        Assert.DoesNotContain(Driver.RunFor(12_000), effect => effect is HandsOver);
        Assert.True(Driver.View.Serving);
        Assert.Equal(isSlow, Driver.View.IsNetworkSlow);
    }

    [Fact]
    public void A_slow_network_is_reported_after_ten_seconds_and_cleared_when_replies_are_quick_again()
    {
        BecomeLeader(300, 300);
        Driver.RunFor(9000);
        Assert.False(Driver.View.IsNetworkSlow);
        Driver.RunFor(2000);
        Assert.True(Driver.View.IsNetworkSlow);

        Driver.RoundTrips.Clear();
        Driver.RunFor(1000);
        Assert.False(Driver.View.IsNetworkSlow);
    }

    [Fact]
    public void A_deposed_leader_stops_reporting_a_slow_network()
    {
        BecomeLeader(300, 300);
        Driver.RunFor(12_000);
        Driver.Receive(Peers.Heartbeat(2, Driver.View.Term.Value + 1));

        Assert.False(Driver.View.IsNetworkSlow);
    }

    [Fact]
    public void CPU_delays_are_not_reported_as_a_slow_network()
    {
        BecomeLeader(300, 300);
        Driver.TickDelay = TimeSpan.FromMilliseconds(120);
        Driver.Machines[2] = Driver.Machines[3] = new(Disk: default, Processor: Driver.TickDelay);
        Driver.RunFor(15_000);

        Assert.True(Driver.View.IsSlow);
        Assert.False(Driver.View.IsNetworkSlow);
    }

    [Fact]
    public void The_network_is_not_reported_as_slow_if_round_trips_are_occasionally_fast()
    {
        BecomeLeader(300, 300);
        for (var round = 0; round < 4; round++)
        {
            Driver.RoundTrips[2] = 300;
            Driver.RunFor(8000);
            Assert.False(Driver.View.IsNetworkSlow);
            Driver.RoundTrips[2] = 0;
            Driver.RunFor(800);
        }
    }

    private void BecomeLeader(params int[] roundTrips)
    {
        Driver = new(terms: [1], voters: roundTrips.Length + 1, with: options => options with { Lease = null });
        Driver.ElectAndServe();
        Driver.RunFor(500);
        for (var i = 0; i < roundTrips.Length; i++)
        {
            Driver.RoundTrips[i + 2] = roundTrips[i];
            if (roundTrips[i] < 0)
            {
                Driver.Unresponsive.Add(i + 2);
            }
        }
    }
}
