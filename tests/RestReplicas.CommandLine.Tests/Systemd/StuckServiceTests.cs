using RestReplicas.Api.Cluster;
using RestReplicas.Operations.Connections;
using RestReplicas.Operations.Systemd;

namespace RestReplicas.CommandLine.Tests.Systemd;

public sealed class StuckServiceTests
{
    /// <param name="looks">One look every ten seconds: nobody leads, a leader, a voter is down, or no status.</param>
    [Theory]
    [InlineData("nnn", false)]
    [InlineData("nnnn", true)]
    [InlineData("nnnnl", false)]
    [InlineData("nnlnn", false)]
    [InlineData("nndnn", true)]
    [InlineData("nnnnd", false)]
    [InlineData("dddnn", false)]
    [InlineData("nn?nn", false)]
    public void A_cluster_counts_as_leaderless_after_30_seconds_if_all_voters_respond(string looks, bool expected)
    {
        var clock = new Clock();
        var watch = new LeaderlessWatch(clock);
        foreach (var look in looks)
        {
            clock.Seconds += 10;
            var voter = new ClusterNode("n2") { Voter = true, Reachable = look != 'd' };
            var state = ClusterStatuses.Of("n1", [voter]) with { Quorum = true, Leader = look == 'l' ? "n2" : null };
            watch.Record(look == '?' ? null : state);
        }

        Assert.Equal(expected, watch.HasLasted);
    }

    [Fact]
    public void The_reason_of_a_crash_is_shown_once_and_without_its_stack()
    {
        var frames = string.Concat(Enumerable.Range(0, 30).Select(number => $"   at Frame{number}()\n"));
        var start = $"Started restreplicas.service.\nUnhandled exception. The reason.\n{frames}restreplicas.service: Failed.\n";

        Assert.Equal("Unhandled exception. The reason.\nrestreplicas.service: Failed.", ReadinessWaiter.ReasonIn(start + start));
    }

    private sealed class Clock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
