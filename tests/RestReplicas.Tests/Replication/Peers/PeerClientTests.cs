using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Headers;
using RestReplicas.Replication.Peers.Wire;
using RestReplicas.Replication.Status;

namespace RestReplicas.Tests.Replication.Peers;

public sealed partial class PeerClientTests : IDisposable
{
    private static readonly NodeName Peer = new("n2");

    private readonly Wire _wire = new();
    private readonly BlockingCollection<Input> _inputs = [];
    private readonly ConcurrentQueue<string> _diagnostic = new();
    private readonly RecordingLogger _log = new();
    private PeerClient _client;
    private long _sequence;

    public PeerClientTests() => _client = Client(limit: TimeSpan.FromSeconds(60));

    public void Dispose()
    {
        _client.Dispose();
        _inputs.Dispose();
        _log.Dispose();
    }

    [Fact]
    public void A_request_is_sent_to_its_peer_route_with_the_cluster_secret_and_returns_the_response()
    {
        _wire.Answer = _ => Ok(Messages.Responses["matched"]);

        Assert.Equal(new ResponseReceived(Peer, 1, Messages.Responses["matched"]), Send(Heartbeat));

        var sent = Assert.Single(_wire.Sent);
        Assert.Equal("http://n2:2/peer/append", sent.RequestUri!.ToString());
        Assert.True(new PeerSecret("a secret of this cluster").Matches(sent.Headers.GetValues("Replica-Secret").ToArray()));
    }

    [Fact]
    public void A_failed_batch_of_entries_is_retried()
    {
        _wire.Answer = attempt => attempt < 3 ? throw new HttpRequestException("cut") : Ok(Messages.Responses["matched"]);

        Assert.IsType<ResponseReceived>(SendBatch());

        Assert.Equal(3, _wire.Sent.Count);
    }

    [Fact]
    public void A_batch_that_is_refused_as_too_large_causes_a_warning_until_a_batch_passes()
    {
        var warnings = new NodeWarnings(NullLogger.Instance);
        _client.WarningChanged += warnings.Set;
        _wire.Answer = attempt => attempt == 1 ? new(HttpStatusCode.RequestEntityTooLarge) : Ok(Messages.Responses["matched"]);

        Assert.IsType<RequestFailed>(SendBatch());
        Send(Heartbeat);
        Assert.StartsWith("n2 receives no writes, because http://n2:2 refuses", Assert.Single(warnings.Messages), StringComparison.Ordinal);

        SendBatch();
        Assert.Empty(warnings.Messages);
    }

    [Theory]
    [InlineData(true, 3)]
    [InlineData(false, 1)]
    public void A_failing_batch_is_tried_three_times_and_a_failing_heartbeat_once(bool isBatch, int attempts)
    {
        _wire.Answer = _ => throw new HttpRequestException("cut");

        Assert.Equal(new RequestFailed(Peer, 1), isBatch ? SendBatch() : Send(Heartbeat));

        Assert.Equal(attempts, _wire.Sent.Count);
    }

    [Fact]
    public void Heartbeats_and_batches_to_a_hanging_peer_time_out()
    {
        _client.Dispose();
        _client = Client(limit: TimeSpan.FromMilliseconds(100));
        _wire.Answer = _ => null;

        Assert.Equal(new RequestFailed(Peer, 1), Send(Heartbeat));
        Assert.Equal(new RequestFailed(Peer, 2), SendBatch());
    }

    [Fact]
    public void Failing_batches_open_the_circuit_breaker_and_heartbeats_bypass_it()
    {
        _wire.Answer = _ => throw new HttpRequestException("cut");
        SendBatch();
        SendBatch();
        var sent = _wire.Sent.Count;

        SendBatch();
        Assert.Equal(sent, _wire.Sent.Count);

        Send(Heartbeat);
        Assert.Equal(sent + 1, _wire.Sent.Count);
    }

    [Fact]
    public async Task A_successful_heartbeat_after_failures_closes_the_circuit_breaker()
    {
        _wire.Answer = _ => throw new HttpRequestException("cut");
        for (var i = 0; i < 4; i++)
        {
            Send(Heartbeat);
            SendBatch();
        }

        _wire.Answer = _ => Ok(Messages.Responses["matched"]);
        Send(Heartbeat);

        await Eventually.Holds(() => SendBatch() is ResponseReceived);
    }

    [Fact]
    public void A_batch_whose_entries_are_no_longer_in_the_log_fails_without_being_sent()
    {
        _client.Send(new(Peer, 1, Heartbeat, Through: 9), _ => null, _inputs.Add);

        Assert.Equal(new RequestFailed(Peer, 1), Next());
        Assert.Empty(_wire.Sent);
    }

    [Fact]
    public void A_new_batch_cancels_the_previous_batch_to_the_same_peer()
    {
        _wire.Answer = attempt => attempt == 1 ? null : Ok(Messages.Responses["matched"]);
        _client.Send(new(Peer, 1, Heartbeat, Through: 9), append => append, _inputs.Add);
        Assert.True(SpinWait.SpinUntil(() => _wire.Sent.Count == 1, Eventually.Limit));

        _client.Send(new(Peer, 2, Heartbeat, Through: 9), append => append, _inputs.Add);

        Input[] inputs = [Next(), Next()];
        Assert.Contains(new RequestFailed(Peer, 1), inputs);
        Assert.Contains(new ResponseReceived(Peer, 2, Messages.Responses["matched"]), inputs);
    }

    [Fact]
    public void A_response_of_the_wrong_type_fails_the_request()
    {
        _wire.Answer = _ => Ok(Messages.Responses["granted"]);

        Assert.IsType<RequestFailed>(Send(Heartbeat));
    }

    [Fact]
    public void Malformed_responses_from_a_peer_fail_the_requests_and_are_reported_once()
    {
        _wire.Answer = _ => new(HttpStatusCode.OK) { Content = new StringContent("<html>hello</html>") };

        Assert.IsType<RequestFailed>(Send(Heartbeat));
        Assert.IsType<RequestFailed>(Send(Heartbeat));

        Assert.Matches("n2.*response", Assert.Single(_diagnostic));
    }

    [Fact]
    public void A_peers_refusal_of_the_cluster_secret_is_reported_once_and_the_request_is_not_retried()
    {
        _wire.Answer = _ => new(HttpStatusCode.Unauthorized);

        Assert.IsType<RequestFailed>(Send(Heartbeat));
        Assert.IsType<RequestFailed>(SendBatch());

        Assert.Matches("n2.*Cluster:Secret", Assert.Single(_diagnostic));
        Assert.Equal(2, _wire.Sent.Count);
    }

    [Fact]
    public void A_refusal_from_a_peer_of_another_cluster_is_passed_to_the_caller_and_reported_once()
    {
        _wire.Answer = _ => Ok(Messages.Responses["refused"]);

        Assert.IsType<ResponseReceived>(Send(Heartbeat));
        Assert.IsType<ResponseReceived>(Send(Heartbeat));

        Assert.Matches("n2.*another cluster", Assert.Single(_diagnostic));
    }

    [Fact]
    public void A_request_to_an_unknown_peer_fails()
    {
        _client.Send(new(new("n9"), 1, Heartbeat), append => append, _inputs.Add);

        Assert.Equal(new RequestFailed(new("n9"), 1), Next());
    }

    [Fact]
    public void Requests_go_to_the_most_recently_set_URL_of_a_peer()
    {
        _wire.Answer = _ => Ok(Messages.Responses["matched"]);
        _client.SetReported(Peer, "http://elsewhere:5");

        Send(Heartbeat);

        Assert.Equal("http://elsewhere:5/peer/append", Assert.Single(_wire.Sent).RequestUri!.ToString());
    }

    private static Request Heartbeat => Messages.Requests["heartbeat"];

    private static HttpResponseMessage Ok(Response response) =>
        new(HttpStatusCode.OK) { Content = new ReadOnlyMemoryContent(WireFormat.Encode(response)) };

    private PeerClient Client(TimeSpan limit)
    {
        var client = new PeerClient(
            new() { Name = "n1" },
            new() { Voters = { ["n1"] = "http://n1:1", ["n2"] = "http://n2:2" }, Secret = "a secret of this cluster", MinLevel = 1 },
            new() { QuorumTimeout = limit, BatchLimit = limit },
            new StoppedClock(), // a breaker that is open stays open until it is closed, however slow the machine is
            new LoggerFactory([_log]).CreateLogger<PeerClient>(),
            () => _wire);
        client.ErrorReported += _diagnostic.Enqueue;
        return client;
    }

    private Input Send(Request request)
    {
        _client.Send(new(Peer, ++_sequence, request), append => append, _inputs.Add);
        return Next();
    }

    private Input SendBatch()
    {
        _client.Send(
            new(Peer, ++_sequence, Heartbeat, Through: 9), append => append with { Entries = [Messages.Entry(8, [])] }, _inputs.Add);
        return Next();
    }

    private Input Next() => _inputs.TryTake(out var input, Eventually.Limit) ? input : throw new TimeoutException();

    /// <summary>What the network does.</summary>
    private sealed class Wire : HttpMessageHandler
    {
        /// <summary>By the number of the attempt; null: no answer, ever.</summary>
        public Func<int, HttpResponseMessage?> Answer { get; set; } = _ => null;

        public ConcurrentQueue<HttpRequestMessage> Sent { get; } = new();

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Sent.Enqueue(request);
            if (Answer(Sent.Count) is { } response)
            {
                return response;
            }

            await Task.Delay(Timeout.Infinite, cancellationToken);
            throw new InvalidOperationException();
        }
    }
}
