using RestReplicas.Replication.Pending;

namespace RestReplicas.Tests.Replication.Pending;

public sealed class PendingReadsTests
{
    private static readonly TimeSpan Start = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan Retry = TimeSpan.FromMilliseconds(100);

    private readonly PendingReads _reads = new(Retry, most: 4);

    [Fact]
    public async Task A_confirmed_read_waits_until_its_index_is_applied()
    {
        var read = Post();
        _reads.Confirmed(Ask(), index: 9, applied: 8);
        Assert.False(read.IsSettled);

        _reads.Applied(9);
        _reads.Notify();

        Assert.Equal(9, await read.Answer);
    }

    [Fact]
    public async Task A_read_joins_no_question_that_is_under_way()
    {
        PendingRead[] first = [Post(), Post()];
        Assert.True(_reads.AreDue);
        var question = Ask();

        var late = Post();
        Assert.False(_reads.AreDue); // the turn that ends the question takes it
        Assert.Null(_reads.Ask(statusChanged: true, Start));
        _reads.Confirmed(question, index: 1, applied: 1);
        _reads.Notify();

        Assert.All(await Task.WhenAll(first.Select(read => read.Answer)), result => Assert.Equal(1, result));
        Assert.False(late.IsSettled);
        Assert.True(_reads.AreDue);
        _reads.Confirmed(Ask(), index: 1, applied: 1);
        Assert.True(late.IsSettled);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_failed_confirmation_is_asked_for_again_when_the_status_changes_or_after_a_moment(bool statusChanged)
    {
        Post();
        _reads.Failed(Ask(), Start);

        Assert.Null(_reads.Ask(statusChanged: false, Start));
        Assert.NotNull(_reads.Ask(statusChanged, statusChanged ? Start : Start + Retry));
    }

    [Fact]
    public async Task A_time_limit_ends_a_read_wherever_it_waits()
    {
        var confirmed = Post();
        _reads.Confirmed(Ask(), index: 9, applied: 8);
        var asked = Post();
        Ask();
        var waiting = Post();

        _reads.Expire(Limit);
        _reads.Notify();

        var results = await Task.WhenAll(confirmed.Answer, asked.Answer, waiting.Answer);
        Assert.All(results, result => Assert.Null(result));
        Assert.True(_reads.IsEmpty);
    }

    [Fact]
    public void A_question_that_nobody_waits_for_any_more_holds_up_no_other()
    {
        Post();
        var old = Ask();
        _reads.Expire(Limit);

        var read = Post(Limit * 2);
        var question = Ask();
        _reads.Confirmed(old, index: 1, applied: 1);
        Assert.False(read.IsSettled);
        _reads.Confirmed(question, index: 1, applied: 1);
        Assert.True(read.IsSettled);
    }

    [Fact]
    public void A_replica_that_starts_again_has_to_be_asked_again()
    {
        var read = Post();
        var old = Ask();

        _reads.Restarted(Start);

        var question = _reads.Ask(statusChanged: true, Start);
        _reads.Confirmed(old, index: 1, applied: 1);
        Assert.False(read.IsSettled);
        _reads.Confirmed(question!.Value, index: 1, applied: 1);
        Assert.True(read.IsSettled);
    }

    [Fact]
    public void However_reads_end_as_many_may_wait_again()
    {
        Action[] ends =
        [
            () => _reads.Confirmed(Ask(), index: 1, applied: 1),
            () => _reads.Expire(Limit), // before anybody was asked
            () =>
            {
                Ask();
                _reads.Expire(Limit);
            },
            () =>
            {
                _reads.Confirmed(Ask(), index: 9, applied: 8);
                _reads.Expire(Limit);
            },
        ];
        foreach (var end in (Action[])[.. ends, .. ends])
        {
            for (var i = 0; i < 4; i++)
            {
                Post();
            }

            for (var i = 0; i < 10; i++)
            {
                Assert.False(_reads.Post(new(Limit)));
            }

            end();
            _reads.Notify();
        }
    }

    [Fact]
    public void Once_a_leader_has_answered_again_the_next_is_asked_at_once()
    {
        Post();
        _reads.Failed(Ask(), Start);
        _reads.Confirmed(Assert.NotNull(_reads.Ask(statusChanged: true, Start)), index: 1, applied: 1);

        Post();
        Assert.NotNull(_reads.Ask(statusChanged: false, Start));
    }

    private PendingRead Post(TimeSpan? deadline = null)
    {
        var read = new PendingRead(deadline ?? Limit);
        Assert.True(_reads.Post(read));
        return read;
    }

    private long Ask() => Assert.NotNull(_reads.Ask(statusChanged: false, Start));
}
