using RestReplicas.Common.Tracing;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Constraints;

namespace RestReplicas.Tests.Replication.Pending;

/// <summary>When writes wait for each other. No follower answers in these tests.</summary>
public sealed class ProposerTests
{
    private const int Window = 3;

    private readonly List<int> _proposals = [];
    private readonly List<Action> _behindBacklog = [];
    private readonly Proposer _proposer;
    private bool _hasBacklog;
    private long _term = 2;
    private long _last;
    private long _saved;
    private long _applied;
    private TimeSpan _now;
    private TimeSpan _roundTrip = TimeSpan.FromMilliseconds(2);

    public ProposerTests()
    {
        var options = new ReplicaOptions { Name = Views.Self, Address = new("", ""), Voters = [], WindowBatches = Window };
        _proposer = new(options, batchBytes: 100, new BacklogGate(() => _hasBacklog, _behindBacklog.Add), new TracedWrites(), Append);
    }

    [Fact]
    public void A_write_does_not_wait_until_earlier_ones_are_committed()
    {
        WriteAndSave();
        WriteAndSave();

        Assert.Equal([1, 1], _proposals);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void With_a_round_trip_shorter_than_a_save_many_writes_wait_briefly_for_the_last_commit(bool isCommitted)
    {
        _roundTrip = TimeSpan.FromMilliseconds(0.5);
        for (var i = 0; i < CommitWait.ManyWrites; i++)
        {
            Write();
        }

        Save();
        Save();
        WriteAndSave();
        WriteAndSave();
        Assert.Equal([1, 15], _proposals);

        _applied += isCommitted ? _last : 0;
        _now += TimeSpan.FromMilliseconds(isCommitted ? 0 : 20);
        Iterate();

        Assert.Equal([1, 15, 2], _proposals);
    }

    [Fact]
    public void Writes_that_arrive_during_a_save_share_the_next_proposal()
    {
        Write();
        Write();
        Write();
        Assert.Equal([1], _proposals);

        Save();

        Assert.Equal([1, 2], _proposals);
    }

    [Fact]
    public void Writes_that_wait_for_a_processor_share_a_proposal()
    {
        WriteAndSave();
        _hasBacklog = true;
        Write();
        Write();

        Assert.Single(_behindBacklog).Invoke();
        Iterate();

        Assert.Equal([1, 2], _proposals);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_full_window_holds_writes_back_until_a_proposal_is_applied_or_the_term_changes(bool isApplied)
    {
        for (var i = 0; i < Window + 2; i++)
        {
            WriteAndSave();
        }

        Assert.Equal([1, 1, 1], _proposals);
        _applied += isApplied ? 1 : 0;
        _term += isApplied ? 0 : 1;
        Iterate();

        Assert.Equal([1, 1, 1, 2], _proposals);
    }

    [Fact]
    public void Writes_stay_in_the_queue_while_a_proposal_is_overdue()
    {
        WriteAndSave();
        _now += TimeSpan.FromMilliseconds(201);
        WriteAndSave();
        Assert.Equal([1], _proposals);

        _applied++;
        Iterate();

        Assert.Equal([1, 1], _proposals);
    }

    [Fact]
    public void Writes_that_do_not_fit_into_a_batch_are_proposed_after_its_save()
    {
        Write();
        Write(bytes: 60);
        Write(bytes: 60);

        Save();
        Save();

        Assert.Equal([1, 1, 1], _proposals);
    }

    private Proposed Append(Propose proposal)
    {
        _proposals.Add(proposal.Payloads.Count);
        var first = new Position(new(_term), _last + 1);
        _last += proposal.Payloads.Count;
        return new(first, proposal.Payloads.Count);
    }

    private void WriteAndSave()
    {
        Write();
        Save();
    }

    /// <summary>Like the node, runs an iteration only if the proposer asks for one.</summary>
    private void Write(int bytes = 1)
    {
        _proposer.Inbox.Post(new PendingWrite(new byte[bytes], Acks.Majority, TimeSpan.MaxValue));
        if (_proposer.AreDue)
        {
            Iterate();
        }
    }

    private void Save()
    {
        _saved = _last;
        Iterate();
    }

    private void Iterate()
    {
        var view = Views.Leading(_term, _saved, 0) with { Last = new(new(_term), _last), Commit = _applied, Applied = _applied };
        view = view with
        {
            Machine = new MachineReport(Disk: TimeSpan.FromMilliseconds(1), Processor: default),
            Followers = [.. view.Followers.Select(follower => follower with { RoundTrip = _roundTrip })],
        };
        _proposer.QueueArrived();
        _proposer.ProposeQueued(view, ConstraintSet.None, _now);
    }
}
