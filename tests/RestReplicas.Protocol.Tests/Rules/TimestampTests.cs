namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, The life of a write: time enters the state only as the entry's timestamp, which no single wrong clock can set.</summary>
public sealed class TimestampTests : BenchTest
{
    private const long Hour = 3_600_000;

    [Theory]
    [InlineData(Hour, 0L, 0)] // one wrong clock among three
    [InlineData(-Hour, 0L, 0)]
    [InlineData(-Hour, -Hour, -Hour)] // the leader's own is no better than the others
    [InlineData(Hour, null, 0)] // of two, the earlier one
    [InlineData(-Hour, null, -Hour)]
    public void An_entrys_timestamp_is_the_lower_median_of_the_voters_wall_clocks(long second, long? third, long expected)
    {
        Lead(second, third);
        Assert.Equal(Bench.Now.Wall + expected, Dated());
    }

    [Fact]
    public void A_leader_advances_reported_wall_clocks_by_the_time_elapsed_since_the_report()
    {
        Lead(-Hour, -Hour);
        var wall = Bench.Now.Wall;
        Bench.Sleep(90);
        Assert.Equal(wall - Hour + 90, Dated());
    }

    [Theory]
    [InlineData(-40, 0)] // the replies were under way for that long
    [InlineData(-60, -60)] // they cannot have been
    public void A_reported_clock_that_lags_by_less_than_the_round_trip_does_not_lower_entry_timestamps(long error, long expected)
    {
        Lead(0, 0);
        Bench.Propose();
        Bench.Save();
        Bench.Sleep(50);
        Bench.SetWall(Bench.Now.Wall + Hour); // far from the last entry, which no later one precedes
        Tell(2, error);
        Tell(3, error);
        Assert.Equal(Bench.Now.Wall + expected, Dated());
    }

    [Fact]
    public void A_clock_report_older_than_QuorumTimeout_does_not_affect_entry_timestamps()
    {
        Lead(0, Hour);
        Bench.Silent.Add(3);
        Bench.Live((int)Bench.Options.QuorumTimeout.TotalMilliseconds);
        Bench.SetWall(Bench.Now.Wall + Hour);
        Assert.Equal(Bench.Now.Wall - Hour, Dated());
    }

    [Fact]
    public void A_leader_without_recent_clock_reports_ignores_a_jump_of_its_own_wall_clock_in_entry_timestamps()
    {
        Lead(0, 0);
        var last = Dated();
        Bench.Pass((int)Bench.Options.QuorumTimeout.TotalMilliseconds - 10);
        Bench.SetWall(Bench.Now.Wall + Hour);
        Bench.Sleep(10); // it steps down with the next tick
        Assert.Equal(last + 784, Dated());
    }

    [Fact]
    public void Timestamps_advance_2_percent_slower_after_clocks_are_set_back_until_the_clocks_catch_up()
    {
        Lead(0, 0);
        var first = Dated();
        Bench.SetWall(Bench.Now.Wall - Hour);
        Tell(2, 0);
        Tell(3, 0);
        Assert.Equal(first, Dated());

        Bench.Live(90_000);
        Assert.InRange(Bench.View.Ahead.TotalMilliseconds, Hour - 2000, Hour - 1600);
        Assert.Equal(first + 88_200, Bench.View.Time.At(Bench.Now.Clock), 1.0);
        Assert.Equal(first + 88_200, Dated());
        Bench.SetWall(Bench.Now.Wall + Hour);
        Bench.Live(200);
        Assert.Equal((0, Bench.Now.Wall), (Bench.View.Ahead.TotalMilliseconds, Dated()));
    }

    [Fact]
    public void Log_time_equals_the_wall_clock_after_all_clocks_are_set_forward()
    {
        Lead(0, 0);
        Bench.Propose();
        Bench.Save();
        Bench.SetWall(Bench.Now.Wall + Hour);
        Tell(2, 0);
        Tell(3, 0);

        Assert.Equal(Bench.Now.Wall, Dated());
        Assert.Equal(Bench.Now.Wall, Bench.View.Time.At(Bench.Now.Clock));
    }

    [Fact]
    public void A_new_leader_continues_from_the_last_entrys_timestamp_if_the_log_is_ahead_of_the_clocks()
    {
        var (heard, ahead) = (Bench.Now.Clock, Bench.Now.Wall + Hour);
        Bench.Ask(Peers.Append(2, 1, Peers.At(1, 1), []) with { Entries = [Peers.Entry(1, 2, ahead)] });
        Bench.Save();
        Bench.AskForVotes();
        var noop = Bench.Grant(2, Bench.Now.Wall).OfType<Save>().Single().Entries.Single();
        Assert.Equal(ahead + ((Bench.Now.Clock - heard).TotalMilliseconds * 0.98), noop.Timestamp, 1.0);
    }

    [Fact]
    public void Clocks_of_nodes_whose_disk_ids_are_not_in_the_configuration_do_not_affect_entry_timestamps()
    {
        Lead(0, 0);
        foreach (var follower in (int[])[2, 3])
        {
            var answer = Peers.Matched(follower, Bench.LastBatch(follower), Bench.Now, disk: follower * 11);
            Bench.Propose();
            Bench.Answer(Bench.LastBatch(follower), answer with { Wall = Bench.Now.Wall - Hour, Matched = false, Acknowledged = Position.Zero });
        }

        Assert.Equal(Bench.Now.Wall, Dated());
    }

    [Fact]
    public void A_new_leader_timestamps_its_noop_using_the_clocks_in_the_vote_responses()
    {
        Bench.Stand();
        Bench.AllGrant(g => g with { Wall = Bench.Now.Wall - Hour });
        Bench.Save();
        var effects = Bench.Grant(2, Bench.Now.Wall - Hour);
        Assert.Equal(Bench.Now.Wall - Hour, effects.OfType<Save>().Single().Entries.Single().Timestamp);
    }

    /// <summary>n1 leads; n2's and n3's wall clocks are off by so much, or n3 has not been heard.</summary>
    private void Lead(long second, long? third)
    {
        Bench.AskForVotes();
        Bench.Grant(2, Bench.Now.Wall - (10 * Hour));
        Bench.Save();
        Tell(2, second);
        Bench.Apply(2);
        if (third is { } told)
        {
            Tell(3, told);
        }
    }

    private void Tell(int follower, long error)
    {
        var batch = Bench.LastBatch(follower);
        Bench.Answer(batch, Peers.Matched(follower, batch, Bench.Now) with { Wall = Bench.Now.Wall + error });
    }

    private long Dated()
    {
        Bench.Propose();
        return Bench.Effects.OfType<Save>().Single().Entries.Single().Timestamp;
    }
}
