using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Log;

namespace RestReplicas.Tests.Replication.Pending;

public sealed class PendingWritesTests
{
    private static readonly Outcome Done = new Outcome.Done([ChangeResult.Created], ["a"]);
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Later = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TellingLimit = Eventually.Limit;

    private readonly WriteInbox _inbox = new();
    private readonly PendingWrites _writes;

    public PendingWritesTests() => _writes = new(Views.Self, Views.Disk, _inbox);

    [Fact]
    public void A_pending_write_is_reported_as_Applied_only_once_its_own_log_entry_is_applied()
    {
        var write = Proposed(Acks.Majority, At(2, 7));

        _writes.Applied(new(At(2, 6), EntryKind.Command, Done), Views.Leading(2, 7, 7));
        Assert.Null(Answer(write));

        _writes.Applied(new(At(2, 7), EntryKind.Command, Done), Views.Leading(2, 7, 7));
        Assert.Equal(new WriteResult.Applied(At(2, 7), Done, 2, 3), Answer(write));
    }

    [Fact]
    public void A_deposed_leader_still_reports_success_for_a_write_that_was_committed()
    {
        var write = Proposed(Acks.Majority, At(2, 7));

        _writes.Applied(new(At(2, 7), EntryKind.Command, Done), Views.Following(3, 7));

        Assert.Equal(new WriteResult.Applied(At(2, 7), Done, 2, 3), Answer(write));
    }

    [Fact]
    public void A_write_is_Lost_when_an_entry_of_another_term_is_applied_at_its_index()
    {
        var write = Proposed(Acks.Majority, At(2, 7));

        _writes.Applied(new(At(3, 7), EntryKind.Noop, null), Views.Following(3, 7));

        Assert.Equal(new WriteResult.Lost(At(2, 7)), Answer(write));
    }

    [Fact]
    public void A_write_is_Lost_when_an_entry_of_a_later_term_is_applied_at_a_lower_index()
    {
        var lost = Proposed(Acks.Majority, At(2, 9));
        var open = Proposed(Acks.Majority, At(3, 9));

        _writes.Applied(new(At(3, 7), EntryKind.Noop, null), Views.Leading(3, 9, 7));

        Assert.Equal(new WriteResult.Lost(At(2, 9)), Answer(lost));
        Assert.Null(Answer(open));
    }

    [Fact]
    public void When_two_pending_writes_share_a_log_index_the_committed_write_succeeds_and_the_other_is_lost()
    {
        var first = Proposed(Acks.Majority, At(2, 7));
        var second = Proposed(Acks.Majority, At(4, 7));

        _writes.Applied(new(At(4, 7), EntryKind.Command, Done), Views.Leading(4, 7, 7));

        Assert.Equal(new WriteResult.Lost(At(2, 7)), Answer(first));
        Assert.IsType<WriteResult.Applied>(Answer(second));
        Assert.True(_writes.IsEmpty);
    }

    [Fact]
    public void A_write_that_times_out_after_being_appended_to_the_log_is_answered_with_Unknown()
    {
        var write = Proposed(Acks.Majority, At(2, 7));
        var other = Proposed(Acks.Majority, At(2, 8), Later);

        _writes.Expire(Views.Following(3, 6), Soon);

        Assert.Equal(new WriteResult.Unknown(At(2, 7)), Answer(write));
        Assert.Null(Answer(other));
    }

    [Fact]
    public void The_timeout_of_an_older_write_does_not_affect_a_newer_write_at_the_same_index()
    {
        var first = Proposed(Acks.Majority, At(2, 7), Soon);
        var second = Proposed(Acks.Majority, At(4, 7), Later);

        _writes.Expire(Views.Leading(4, 7), Soon);
        _writes.Applied(new(At(4, 7), EntryKind.Command, Done), Views.Leading(4, 7, 7));

        Assert.Equal(new WriteResult.Unknown(At(2, 7)), Answer(first));
        Assert.IsType<WriteResult.Applied>(Answer(second));
    }

    [Fact]
    public void A_write_that_times_out_in_the_queue_is_answered_with_TooSlow()
    {
        var write = Queued(Acks.Majority);
        var other = Queued(Acks.Majority, Later);

        _writes.Expire(Views.Leading(2, 6), Soon);

        Assert.IsType<WriteResult.TooSlow>(Answer(write)); // the leader is known: it is this node
        Assert.Equal([other], _writes.DequeueBatch(1000, Soon));
    }

    [Fact]
    public void A_timed_out_write_is_not_proposed()
    {
        var write = Queued(Acks.Majority);

        Assert.Empty(_writes.DequeueBatch(1000, Soon));

        Assert.IsType<WriteResult.TooSlow>(Answer(write));
    }

    [Fact]
    public void Stepping_down_refuses_queued_writes_and_keeps_appended_writes_pending()
    {
        var logged = Proposed(Acks.Majority, At(2, 7));
        var queued = Queued(Acks.Majority);

        _writes.RefuseQueued();
        _writes.CompleteReady(Views.Following(3, 7));

        Assert.IsType<WriteResult.NotLeader>(Answer(queued));
        Assert.Null(Answer(logged));
    }

    [Fact]
    public void A_write_requiring_only_the_leaders_acknowledgement_is_answered_once_the_leader_has_saved_it_to_disk()
    {
        var write = Proposed(Acks.Leader, At(2, 7));

        _writes.CompleteReady(Views.Leading(2, saved: 6, second: 7, third: 7));
        Assert.Null(Answer(write));

        _writes.CompleteReady(Views.Leading(2, saved: 7));
        Assert.Equal(new WriteResult.Accepted(At(2, 7), 1, 3), Answer(write));
        Assert.True(_writes.IsEmpty);
    }

    [Fact]
    public void A_write_requiring_only_the_leaders_acknowledgement_is_reported_as_Lost_if_a_later_term_overwrites_its_entry()
    {
        var write = Proposed(Acks.Leader, At(2, 7));

        _writes.CompleteReady(Views.Following(3, saved: 9));
        _writes.CompleteReady(Views.Leading(4, saved: 9));
        Assert.Null(Answer(write));

        _writes.Applied(new(At(3, 7), EntryKind.Command, Done), Views.Leading(4, 9));
        Assert.Equal(new WriteResult.Lost(At(2, 7)), Answer(write));
    }

    [Fact]
    public void A_write_requiring_acknowledgement_by_all_voters_is_answered_only_once_every_voter_has_its_entry()
    {
        var write = Proposed(Acks.All, At(2, 7));
        _writes.Applied(new(At(2, 7), EntryKind.Command, Done), Views.Leading(2, 7, second: 7, third: 6));
        _writes.CompleteReady(Views.Leading(2, 7, second: 7, third: 6));
        Assert.Null(Answer(write));

        _writes.CompleteReady(Views.Leading(2, 7, second: 7, third: 7));
        Assert.Equal(new WriteResult.Applied(At(2, 7), Done, 3, 3), Answer(write));
    }

    [Fact]
    public void A_committed_write_that_times_out_waiting_for_all_voters_to_acknowledge_is_answered_with_AcksIncomplete()
    {
        var write = Proposed(Acks.All, At(2, 7));
        var view = Views.Leading(2, 7, second: 7, third: 6);
        _writes.Applied(new(At(2, 7), EntryKind.Command, Done), view);

        _writes.Expire(view, Soon);

        Assert.Equal(new WriteResult.AcksIncomplete(At(2, 7), Done, 2, 3), Answer(write));
        _writes.CompleteReady(view with { Role = Role.Follower });
        Assert.True(_writes.IsEmpty);
    }

    [Fact]
    public void A_deposed_leader_answers_a_committed_write_still_waiting_for_all_voters_to_acknowledge_with_AcksIncomplete()
    {
        var write = Proposed(Acks.All, At(2, 7));
        _writes.Applied(new(At(2, 7), EntryKind.Command, Done), Views.Leading(2, 7, 7));

        _writes.CompleteReady(Views.Following(3, 7));

        Assert.Equal(new WriteResult.AcksIncomplete(At(2, 7), Done, 2, 3), Answer(write));
    }

    [Fact]
    public void A_write_batch_takes_as_many_queued_writes_as_fit_the_byte_limit_but_at_least_one_write()
    {
        Queued(Acks.Majority, Soon, 600);
        Queued(Acks.Majority, Soon, 100);
        Queued(Acks.Majority, Soon, 200);

        Assert.Single(_writes.DequeueBatch(500, TimeSpan.Zero));
        Assert.Equal(2, _writes.DequeueBatch(500, TimeSpan.Zero).Count);
    }

    [Fact]
    public void CompleteAll_resets_the_pending_write_count_to_zero()
    {
        Proposed(Acks.All, At(2, 7));
        Proposed(Acks.Majority, At(2, 8));
        Queued(Acks.Majority);
        _writes.Applied(new(At(2, 7), EntryKind.Command, Done), Views.Leading(2, 8, 8));
        Assert.Equal(3, _inbox.PendingCount);

        _writes.CompleteAll(Views.Following(3, 8));

        Assert.Equal(0, _inbox.PendingCount);
    }

    /// <summary>Their number is a metric, and tells whether a write is alone, so none may be counted for ever.</summary>
    [Fact]
    public void The_pending_count_returns_to_zero_for_every_way_a_write_can_end()
    {
        var (inbox, writes) = (_inbox, _writes);
        var index = 7L;
        Action<List<PendingWrite>>[] ends =
        [
            _ => writes.RefuseQueued(),
            _ => writes.Expire(Views.Leading(2, 6), Soon),
            _ => writes.DequeueBatch(1000, Soon),
            _ => writes.NotProposed(writes.DequeueBatch(1000, TimeSpan.Zero)),
            _ => Logged(() => writes.Expire(Views.Leading(2, 6), Soon)),
            all => Logged(() => all.ForEach(write => writes.Applied(new(write.Position!.Value, EntryKind.Command, Done), Views.Leading(2, 99, 99)))),
            all => Logged(() => all.ForEach(write => writes.Applied(new(At(3, write.Position!.Value.Index), EntryKind.Noop, null), Views.Following(3, 99)))),
            _ => Logged(() => writes.Resolve(99, _ => new PositionState.Lost(), Views.Following(3, 99))),
            _ => Logged(() => writes.CompleteAll(Views.Following(3, 99))),
        ];
        foreach (var end in ends.SelectMany(end => Enumerable.Repeat(end, 3)))
        {
            var all = Enumerable.Range(0, 3).Select(_ => new PendingWrite(new byte[10], Acks.Majority, Soon)).ToList();
            Assert.All(all, write => Assert.True(inbox.Post(write)));
            Assert.Equal(3, inbox.PendingCount);
            all.ForEach(writes.Queue);
            end(all);
            Assert.All(all, write => Assert.True(write.IsSettled));
            Assert.Equal((true, 0), (writes.IsEmpty, inbox.PendingCount));
        }

        void Logged(Action then)
        {
            writes.Proposed(writes.DequeueBatch(1000, TimeSpan.Zero), At(2, index));
            index += 3;
            then();
        }
    }

    [Fact]
    public void After_a_restart_pending_writes_are_resolved_from_the_database()
    {
        var writes = Enumerable.Range(5, 5).Select(index => Proposed(index == 5 ? Acks.All : Acks.Majority, At(2, index))).ToList();
        var view = Views.Leading(4, saved: 8, second: 8);
        PositionState[] found = [new PositionState.Committed(Done), new PositionState.Committed(Done), new PositionState.Lost(), new PositionState.Forgotten()];

        _writes.Resolve(8, position => found[position.Index - 5], view);
        _writes.Applied(new(At(2, 9), EntryKind.Command, Done), view);
        Assert.Null(Answer(writes[0])); // one voter does not have it yet
        _writes.Expire(view, Soon);

        Assert.Equal(
            [
                new WriteResult.AcksIncomplete(At(2, 5), Done, 2, 3), new WriteResult.Applied(At(2, 6), Done, 2, 3), new WriteResult.Lost(At(2, 7)),
                new WriteResult.Unknown(At(2, 8)), new WriteResult.Applied(At(2, 9), Done, 2, 3),
            ],
            writes.Select(Answer));
        Assert.True(_writes.IsEmpty);
    }

    [Fact]
    public void A_follower_that_cannot_vote_does_not_count_towards_a_write_requiring_acknowledgement_by_all_voters()
    {
        var write = Proposed(Acks.All, At(2, 7));
        var view = Views.Leading(2, 7, second: 7, third: 7);
        view = view with { Followers = [view.Followers[0], view.Followers[1] with { Counts = false }] };

        _writes.Applied(new(At(2, 7), EntryKind.Command, Done), view);
        _writes.CompleteReady(view);

        Assert.Null(Answer(write));
    }

    [Fact]
    public void HasLeaderAckWrites_is_true_only_while_a_write_requiring_only_the_leaders_acknowledgement_is_queued()
    {
        Queued(Acks.Majority);
        Queued(Acks.All);
        Assert.False(_writes.HasLeaderAckWrites);

        Queued(Acks.Leader);
        _writes.Expire(Views.Leading(2, 7, 7), TimeSpan.Zero);
        Assert.True(_writes.HasLeaderAckWrites);

        Assert.Equal(3, _writes.DequeueBatch(1000, TimeSpan.Zero).Count);
        Assert.False(_writes.HasLeaderAckWrites);

        Queued(Acks.Leader);
        _writes.RefuseQueued();
        Assert.False(_writes.HasLeaderAckWrites);
    }

    private static Position At(long term, long index) => new(new(term), index);

    private WriteResult? Answer(PendingWrite write)
    {
        _writes.Notify();
        return write.IsSettled && SpinWait.SpinUntil(() => write.Answer.IsCompleted, TellingLimit) ? write.Answer.Result : null;
    }

    private PendingWrite Queued(Acks acks, TimeSpan? deadline = null, int bytes = 10)
    {
        var write = new PendingWrite(new byte[bytes], acks, deadline ?? Soon);
        _inbox.Post(write);
        _writes.Queue(write);
        return write;
    }

    private PendingWrite Proposed(Acks acks, Position position, TimeSpan? deadline = null)
    {
        var write = Queued(acks, deadline);
        _writes.Proposed(_writes.DequeueBatch(1000, TimeSpan.Zero), position);
        return write;
    }
}
