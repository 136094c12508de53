using RestReplicas.Replication.Status;

namespace RestReplicas.Tests.Replication.Status;

public sealed class ViewLogTests
{
    [Fact]
    public void Each_series_of_failed_campaigns_is_logged_once_for_each_reason()
    {
        var following = Views.Following(term: 1, saved: 1) with { Lease = new LeaseView(LeaseState.None, Token: null) };
        List<ReplicaView> series = [following, following with { LeaderHeard = false }];
        for (var i = 0; i < 50; i++)
        {
            series.Add(series[^1] with { Lease = new LeaseView(LeaseState.Held, "token") });
            series.Add(series[1] with { Refusal = $"reason {i % 2}" });
        }

        var lines = new RecordingLogger();
        var log = new ViewLog(Views.Self, lines);
        ReplicaView[] views = [.. series, .. series];
        foreach (var (before, view) in views.Zip(views.Skip(1)))
        {
            log.Write(before, view, hasReplica: true);
        }

        string[] once = ["Lease: None → Held", "Lease: Held → None", "n1 was not elected: reason 0", "n1 was not elected: reason 1"];
        Assert.Equal([.. once, .. once], lines.Text.Split('\n', StringSplitOptions.TrimEntries));
    }

    [Theory]
    [InlineData(1, true, true)]
    [InlineData(2, true, false)] // a handover
    [InlineData(1, false, false)] // this node stops
    public void A_leader_is_called_silent_only_while_its_term_lasts_and_this_node_runs(long term, bool hasReplica, bool warns)
    {
        var before = Views.Following(term: 1, saved: 1) with { Leader = new NodeName("n2"), LeaderHeard = true };
        var lines = new RecordingLogger();

        new ViewLog(Views.Self, lines).Write(before, before with { LeaderHeard = false, Term = new(term) }, hasReplica);

        Assert.Equal(warns, lines.Text.Contains("no longer receives messages from n2", StringComparison.Ordinal));
    }
}
