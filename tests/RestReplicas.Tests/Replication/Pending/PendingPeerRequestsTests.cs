using System.Collections.Concurrent;
using RestReplicas.Replication.Pending;
using RestReplicas.Tests.Replication.Peers;

namespace RestReplicas.Tests.Replication.Pending;

public sealed class PendingPeerRequestsTests
{
    private static readonly Request Batch = Messages.Requests["heartbeat"];
    private static readonly Response First = Messages.Responses["refused"];
    private static readonly Response Second = Messages.Responses.Values.First(response => response != First);

    private readonly PendingPeerRequests _requests = new(most: 2);

    [Fact]
    public void Replies_reach_the_waiting_thread_in_the_order_of_the_requests_without_another_thread()
    {
        // The callback runs on each thread that continues this test's work.
        var threads = new ConcurrentBag<int>();
        _ = new AsyncLocal<bool>(_ => threads.Add(Environment.CurrentManagedThreadId)) { Value = true };

        var responses = _requests.WaitOnThisThread([Batch, Batch], ReplyInReverse, Cancelled);

        Assert.Equal([First, Second], responses);
        Assert.Equal([Environment.CurrentManagedThreadId], threads);
    }

    [Fact]
    public void Requests_that_are_too_many_or_refused_or_canceled_free_their_places()
    {
        var canceled = new CancellationToken(canceled: true);

        Assert.Null(_requests.WaitOnThisThread([Batch, Batch, Batch], _ => throw new InvalidOperationException("Posted."), Cancelled));
        Assert.Null(_requests.WaitOnThisThread([Batch, Batch], _ => false, Cancelled));
        Assert.Throws<OperationCanceledException>(() => _requests.WaitOnThisThread([Batch, Batch], _ => true, canceled));

        Assert.Equal([First, Second], _requests.WaitOnThisThread([Batch, Batch], ReplyInReverse, Cancelled));
    }

    [Fact]
    public void No_response_is_returned_if_one_request_gets_none()
    {
        Assert.Null(_requests.WaitOnThisThread([Batch, Batch], ReplyOnlyToSecond, Cancelled));

        bool ReplyOnlyToSecond(RequestReceived[] received)
        {
            _requests.Reply(received[1].Correlation, Second);
            _requests.ReplyToNobody();
            return true;
        }
    }

    private bool ReplyInReverse(RequestReceived[] received)
    {
        _requests.Reply(received[1].Correlation, Second);
        _requests.Reply(received[0].Correlation, First);
        return true;
    }
}
