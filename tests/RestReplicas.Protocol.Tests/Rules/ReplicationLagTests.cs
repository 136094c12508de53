namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>
/// PROTOCOL.md, Replicating: at ordinary rates, every follower gets each entry and its commit immediately. That needs no tick.
/// n2 and n3 vote, and n4 is a learner.
/// </summary>
public sealed class ReplicationLagTests : ReplicaTestBase
{
    private static readonly int[] All = [2, 3, 4];

    public ReplicationLagTests()
    {
        Driver = new(terms: [1]);
        Driver.ElectAndServe();
        Driver.Join(4);
    }

    private long Last => Driver.View.Last.Index;

    [Fact]
    public void After_a_lone_write_every_follower_gets_the_entry_and_then_its_commit_on_the_stream()
    {
        var batches = WriteAndStream();
        Assert.Equal(All, Receivers(batches));
        Assert.All(batches, batch => Assert.Equal(Last, batch.Through));

        var commits = Driver.Ack(2, batches[0]).OfType<Send>().ToList();

        Assert.Equal(All, Receivers(commits));
        Assert.All(commits, commit => Assert.True(commit is { IsBatch: true, HasEntries: false }));
        Assert.All(commits, commit => Assert.Equal((Last, Last), (Append(commit).Previous.Index, Append(commit).Commit)));
        Assert.Empty(Driver.Ack(3, batches[1]).OfType<Send>());
    }

    [Fact]
    public void A_follower_without_a_stream_gets_the_commit_in_a_heartbeat_as_soon_as_it_has_acknowledged_the_entry()
    {
        Driver.Propose();
        var batches = Driver.Effects.OfType<Send>().ToList();
        Driver.Save();
        foreach (var batch in batches)
        {
            var heartbeat = Assert.Single(Driver.Ack(Peers.Number(batch.To), batch).OfType<Send>());

            Assert.Equal((batch.To, false), (heartbeat.To, heartbeat.IsBatch));
            Assert.Equal((Last, Last), (Append(heartbeat).Previous.Index, Append(heartbeat).Commit));
        }
    }

    [Fact]
    public void An_empty_batch_tells_voters_which_entries_to_keep_as_a_heartbeat_does()
    {
        var batches = WriteAndStream();

        var commits = Driver.Ack(2, batches[0]).OfType<Send>().ToList();

        Assert.NotNull(Append(commits[0]).KeepAfter);
        Assert.Equal(All.Select(n => Append(Driver.LastHeartbeat(n)).KeepAfter), commits.Select(commit => Append(commit).KeepAfter));
        Assert.All(batches, batch => Assert.Null(Append(batch).KeepAfter));
    }

    [Fact]
    public void No_message_is_delayed_at_200_writes_a_second_that_come_at_random_times()
    {
        var random = new Random(1);
        for (var write = 0; write < 10_000; write++)
        {
            Driver.AdvanceClock((int)Math.Round(-5 * Math.Log(1 - random.NextDouble())));
            Assert.True(WriteReachesAll(), $"write {write} was delayed");
        }
    }

    [Fact]
    public void Messages_are_delayed_after_a_burst_of_100_writes_and_only_until_the_writes_slow_down()
    {
        var prompt = Enumerable.Range(0, 1000).Select(_ => WriteReachesAll()).ToList();
        Assert.Equal(Enumerable.Range(0, 1000).Select(write => write < 100), prompt);

        Driver.AdvanceClock(8);
        Driver.Tick();
        Driver.RunFor(0);

        Assert.True(WriteReachesAll());
    }

    private static AppendRequest Append(Send send) => (AppendRequest)send.Request;

    private static IEnumerable<int> Receivers(IEnumerable<Send> sends) => sends.Select(send => Peers.Number(send.To)).Distinct().Order();

    /// <summary>Writes while all nodes respond immediately. Returns whether all got the entry and its commit.</summary>
    private bool WriteReachesAll()
    {
        Driver.Propose();
        var sends = Driver.RunFor(0).OfType<Send>();
        return Receivers(sends.Where(send => Append(send).Previous.Index == Last && Append(send).Commit == Last)).SequenceEqual(All);
    }

    private List<Send> WriteAndStream()
    {
        Driver.Propose();
        var batches = Driver.Effects.OfType<Send>().ToList();
        Driver.Save();
        batches.ForEach(batch => Driver.Step(new BatchStreamed(batch.To, batch.Sequence, batch.Through, Bytes: 1)));
        return batches;
    }
}
