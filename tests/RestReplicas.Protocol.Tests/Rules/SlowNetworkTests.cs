namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Slow machines: a leader notices that writes wait for the network, and only that.</summary>
public sealed class SlowNetworkTests : BenchTest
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
    public void The_network_is_slow_if_no_majority_replies_quickly(bool isSlow, params int[] roundTrips)
    {
        Lead(roundTrips);

        Assert.DoesNotContain(Bench.Live(12_000), effect => effect is HandsOver);
        Assert.True(Bench.View.Serving);
        Assert.Equal(isSlow, Bench.View.IsNetworkSlow);
    }

    [Fact]
    public void The_network_counts_as_slow_after_ten_seconds_and_until_it_is_quick_again()
    {
        Lead(300, 300);
        Bench.Live(9000);
        Assert.False(Bench.View.IsNetworkSlow);
        Bench.Live(2000);
        Assert.True(Bench.View.IsNetworkSlow);

        Bench.RoundTrips.Clear();
        Bench.Live(1000);
        Assert.False(Bench.View.IsNetworkSlow);
    }

    [Fact]
    public void A_deposed_leader_stops_reporting_a_slow_network()
    {
        Lead(300, 300);
        Bench.Live(12_000);
        Bench.Ask(Peers.Heartbeat(2, Bench.View.Term.Value + 1));

        Assert.False(Bench.View.IsNetworkSlow);
    }

    [Fact]
    public void CPU_delays_are_not_reported_as_a_slow_network()
    {
        Lead(300, 300);
        Bench.Late = TimeSpan.FromMilliseconds(120);
        Bench.Machines[2] = Bench.Machines[3] = new(Disk: default, Processor: Bench.Late);
        Bench.Live(15_000);

        Assert.True(Bench.View.IsSlow);
        Assert.False(Bench.View.IsNetworkSlow);
    }

    [Fact]
    public void The_network_is_not_reported_as_slow_if_round_trips_are_occasionally_fast()
    {
        Lead(300, 300);
        for (var round = 0; round < 4; round++)
        {
            Bench.RoundTrips[2] = 300;
            Bench.Live(8000);
            Assert.False(Bench.View.IsNetworkSlow);
            Bench.RoundTrips[2] = 0;
            Bench.Live(800);
        }
    }

    private void Lead(params int[] roundTrips)
    {
        Bench = new(terms: [1], voters: roundTrips.Length + 1, with: options => options with { Lease = null });
        Bench.Serve();
        Bench.Live(500);
        for (var i = 0; i < roundTrips.Length; i++)
        {
            Bench.RoundTrips[i + 2] = roundTrips[i];
            if (roundTrips[i] < 0)
            {
                Bench.Silent.Add(i + 2);
            }
        }
    }
}
