using RestReplicas.Replication.Pending;

namespace RestReplicas.Tests.Replication.Pending;

public sealed class PendingReadsTests
{
    private static readonly TimeSpan Start = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan Retry = TimeSpan.FromMilliseconds(100);

    private readonly PendingReads _reads = new(Retry, most: 4, maxRequests: 2, new BacklogGate(() => false, _ => { }));

    [Fact]
    public async Task A_confirmed_read_waits_until_its_read_index_is_applied()
    {
        var read = Post();
        _reads.Confirmed(Ask(), index: 9, applied: 8);
        Assert.False(read.IsSettled);

        _reads.Applied(9);
        _reads.Notify();

        Assert.Equal(9, await read.Answer);
    }

    [Fact]
    public async Task A_read_that_arrives_during_a_read_index_request_gets_its_own_request_and_index()
    {
        PendingRead[] first = [Post(), Post()];
        var earlier = Ask();

        var late = Post();
        Assert.True(_reads.AreDue);
        var later = Ask();
        _reads.Confirmed(earlier, index: 1, applied: 2);
        Assert.False(late.IsSettled);
        _reads.Confirmed(later, index: 2, applied: 2);
        _reads.Notify();

        Assert.All(await Task.WhenAll(first.Select(read => read.Answer)), result => Assert.Equal(1, result));
        Assert.Equal(2, await late.Answer);
    }

    [Fact]
    public void A_read_waits_while_the_maximum_number_of_requests_is_in_progress()
    {
        Post();
        var oldest = Ask();
        Post();
        Ask();

        var late = Post();
        Assert.False(_reads.AreDue);
        Assert.Null(_reads.Ask(statusChanged: true, Start));
        _reads.Confirmed(oldest, index: 1, applied: 1);

        Assert.False(late.IsSettled);
        _reads.Confirmed(Ask(), index: 1, applied: 1);
        Assert.True(late.IsSettled);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_failed_read_index_request_is_retried_after_a_status_change_or_a_delay(bool statusChanged)
    {
        Post();
        _reads.Failed(Ask(), Start);

        Assert.Null(_reads.Ask(statusChanged: false, Start));
        Assert.NotNull(_reads.Ask(statusChanged, statusChanged ? Start : Start + Retry));
    }

    [Fact]
    public async Task A_pending_read_times_out_whether_it_is_queued_or_awaits_its_read_index_or_waits_for_that_index_to_be_applied()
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
    public void A_read_index_request_whose_reads_timed_out_neither_blocks_nor_confirms_later_reads()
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
    public void After_a_replica_restart_a_pending_read_needs_a_new_read_index_request()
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
    public void Confirmed_and_timed_out_reads_free_their_slots_in_the_read_queue()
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
    public void A_successful_read_index_request_clears_the_retry_delay()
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
