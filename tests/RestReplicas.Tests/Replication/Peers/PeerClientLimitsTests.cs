using Microsoft.Extensions.Logging.Abstractions;
using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Transport;
using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Tests.Replication.Peers;

/// <summary>What a node has under way to a peer is bounded, and whatever ends it makes room for more.</summary>
public sealed class PeerClientLimitsTests : IDisposable
{
    /// <summary>More than may be under way at once.</summary>
    private const int Crowd = 200;

    private static readonly NodeName Peer = new("n2");
    private static readonly TimeSpan Limit = Eventually.Limit;

    private readonly Wire _wire = new();
    private readonly BlockingCollection<Input> _inputs = [];
    private readonly PeerClient _client;

    public PeerClientLimitsTests() => _client = new(
        new() { Name = "n1" },
        new() { Voters = { ["n2"] = "http://n2:2", ["n3"] = "http://n3:3", ["n4"] = "http://n4:4" }, MinLevel = ClusterLevel.First },
        new() { QuorumTimeout = Limit, BatchLimit = Limit },
        new StoppedClock(),
        NullLogger<PeerClient>.Instance,
        () => _wire);

    public void Dispose()
    {
        _client.Dispose();
        _inputs.Dispose();
    }

    [Fact]
    public void Every_peer_request_frees_its_in_flight_slot_after_a_response_or_a_failure()
    {
        var most = 0;
        foreach (var answer in (Func<HttpResponseMessage>[])[Ok, () => throw new HttpRequestException("cut"), () => new(HttpStatusCode.ServiceUnavailable), Ok])
        {
            _wire.Hold();
            for (var i = 1; i <= Crowd; i++)
            {
                _client.Send(new(Peer, i, Messages.Requests["heartbeat"]), append => append, _inputs.Add);
            }

            var left = _wire.Held;
            Assert.InRange(left, 1, Crowd - 1);
            Assert.Equal(most == 0 ? left : most, left);
            most = left;
            _wire.Release(answer);
            Assert.All(Enumerable.Range(0, Crowd), _ => Assert.True(_inputs.TryTake(out var _, Limit)));
        }
    }

    [Fact]
    public void CancelBatches_fails_the_batch_that_is_in_flight()
    {
        _wire.Hold();
        _client.Send(new(Peer, 1, Messages.Requests["heartbeat"], Through: 9), append => append, _inputs.Add);
        Assert.True(SpinWait.SpinUntil(() => _wire.Held == 1, Limit));

        _client.CancelBatches();

        Assert.True(_inputs.TryTake(out var ended, Limit));
        Assert.Equal(new RequestFailed(Peer, 1), ended);
    }

    [Fact]
    public async Task FetchEntry_tries_each_peer_and_accepts_only_the_entry_at_the_requested_position()
    {
        var (entry, asked) = (Messages.Entry(8, "{}"u8.ToArray()), 0);
        _wire.Release(() => ++asked == 1 ? new(HttpStatusCode.NotFound)
            : asked == 2 ? throw new HttpRequestException("cut")
            : new(HttpStatusCode.OK) { Content = new ReadOnlyMemoryContent(WireFormat.Encode(entry)) });

        Assert.Equal(entry.Position, (await _client.FetchEntry(entry.Position))?.Position);
        Assert.Null(await _client.FetchEntry(entry.Position with { Index = 9 }));
    }

    [Fact]
    public void A_peer_is_reported_as_unresponsive_after_three_consecutive_unanswered_requests()
    {
        var link = new PeerLink(Peer, configured: null, new ReplicationOptions(), TimeProvider.System, NullLogger.Instance);
        Assert.True(link.Notice(PeerState.Answers));
        foreach (var (standing, isNews) in ((PeerState, bool)[])
        [
            (PeerState.Silent, false), (PeerState.Silent, false), (PeerState.Answers, false),
            (PeerState.Silent, false), (PeerState.Silent, false), (PeerState.Silent, true), (PeerState.Silent, false),
            (PeerState.Answers, true),
        ])
        {
            Assert.Equal(isNews, link.Notice(standing));
        }
    }

    /// <summary>Who probes does so again only once this has ended.</summary>
    [Fact]
    public async Task Probing_an_invalid_host_name_completes_without_reporting_ConnectionRefused()
    {
        var host = string.Join('.', Enumerable.Repeat(new string('a', 60), 5)); // longer than any name may be, so that nobody is asked for it
        Assert.NotEqual(SocketError.ConnectionRefused, await PeerProbe.Connect(new($"http://{host}:1"), Limit));
    }

    private static HttpResponseMessage Ok() => new(HttpStatusCode.OK) { Content = new ReadOnlyMemoryContent(WireFormat.Encode(Messages.Responses["matched"])) };

    /// <summary>Holds what is sent until it is told how that ends.</summary>
    private sealed class Wire : HttpMessageHandler
    {
        private TaskCompletionSource<Func<HttpResponseMessage>> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _held;

        public int Held => Volatile.Read(ref _held);

        public void Hold() => (_answer, _held) = (new(TaskCreationOptions.RunContinuationsAsynchronously), 0);

        public void Release(Func<HttpResponseMessage> answer) => _answer.TrySetResult(answer);

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Interlocked.Increment(ref _held);
            return (await _answer.Task.WaitAsync(cancellationToken))();
        }
    }
}
