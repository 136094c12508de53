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
}
