namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>
/// Drives one replica, n1. A test gives it inputs by hand and looks at the effects; n2, n3, Redis and the disk are
/// whatever the test says they answer. Time passes only when a test lets it.
/// </summary>
internal sealed partial class ReplicaDriver
{
    public static readonly TimeSpan ElectionSilence = TimeSpan.FromMilliseconds(1000);
    public static readonly ClusterId Cluster = new(new(9, 0, 0, new byte[8]));
    public static readonly NodeName Self = Peers.Name(1);

    private readonly Replica _replica;
    private readonly List<Send> _sent = [];
    private long _correlation;
    private long _ticket;
    private LeaseCall? _lastCall;
    private int _tokens;

    /// <param name="terms">The term of every entry in the log; the first is the configuration. None: an empty disk.</param>
    /// <param name="applied">Default: everything but a configuration of its own.</param>
    /// <param name="uptime">How long ago this process started: voters that just started take over no lease.</param>
    /// <param name="configured">The configuration at index 1, if it is not simply n1, n2, … with their disks.</param>
    public ReplicaDriver(
        long[]? terms = null,
        long? term = null,
        long applied = 0,
        int? votedFor = null,
        int voters = 3,
        bool saveFailed = false,
        bool isVoter = true,
        ulong seed = 1,
        int uptime = 0,
        Func<ReplicaOptions, ReplicaOptions>? with = null,
        Func<ClusterConfiguration, ClusterConfiguration>? configured = null)
    {
        terms ??= [];
        var log = Peers.Log(terms);
        var names = Enumerable.Range(1, voters).Select(Peers.Name).ToList();
        Options = new() { Name = Self, Address = new("http://n1", "http://n1:9"), Voters = names };
        Options = with?.Invoke(Options) ?? Options;
        Configuration = new(Cluster, [.. names.Select((n, i) => new Voter(n, isVoter || i > 0 ? Peers.Disk(i + 1) : Peers.Disk(99)))]);
        Configuration = configured?.Invoke(Configuration) ?? Configuration;
        Now = new(TimeSpan.FromSeconds(100), 1_800_000_000_000);
        _replica = new(
            Options,
            new()
            {
                Disk = Peers.Disk(1),
                Cluster = terms.Length > 0 ? Cluster : null,
                Term = new(term ?? terms.LastOrDefault()),
                VotedFor = votedFor is { } vote ? Peers.Disk(vote) : null,
                Log = log,
                Configurations = terms.Length > 0 ? [(1, Configuration)] : [],
                Applied = new(log.TermAt(applied) ?? Term.Zero, applied),
                LastTimestamp = 0,
                Nonce = 77,
                Seed = seed,
                NewClusterId = new(new(7, 0, 0, new byte[8])),
                SaveFailed = saveFailed,
            },
            Now);
        AdvanceClock(uptime);
    }

    public ReplicaOptions Options { get; }

    public ClusterConfiguration Configuration { get; }

    public ClockReading Now { get; private set; }

    public ReplicaView View => _replica.View;

    public TimeSpan? DelayedUntil => _replica.DelayedUntil;

    /// <summary>What the last <see cref="Step"/> asked of the world.</summary>
    public List<Effect> Effects { get; private set; } = [];

    public List<Effect> Step(Input input)
    {
        Effects = [.. _replica.Step(input, Now)];
        _sent.AddRange(Effects.OfType<Send>());
        _lastCall = Effects.OfType<LeaseCall>().LastOrDefault(c => c is not LeaseCall.Release) ?? _lastCall;
        _ticket = Effects.OfType<Save>().LastOrDefault()?.Ticket ?? _ticket;
        return Effects;
    }

    public List<Effect> Tick() => Step(Protocol.Tick.Now);

    /// <summary>The process does not run, or finds nothing to do: only its clocks go on.</summary>
    public void AdvanceClock(int milliseconds) =>
        Now = new(Now.Clock + TimeSpan.FromMilliseconds(milliseconds), Now.Wall + milliseconds);

    public void SetWall(long wall) => Now = Now with { Wall = wall };

    /// <summary>Time passes with a tick every 10 ms; returns all effects of those ticks.</summary>
    public List<Effect> TickFor(int milliseconds)
    {
        List<Effect> all = [];
        for (var passed = 0; passed < milliseconds; passed += 10)
        {
            AdvanceClock(10);
            all.AddRange(Tick());
        }

        return all;
    }

    /// <summary>How many milliseconds pass until a tick has such an effect; fails after ten seconds.</summary>
    public int TickUntil<T>() => TickUntil(e => e is T);

    public int TickUntil(Func<Effect, bool> awaited)
    {
        for (var passed = 0; passed <= 10_000; passed += 10)
        {
            if (TickFor(10).Any(awaited))
            {
                return passed + 10;
            }
        }

        throw new InvalidOperationException("not within ten seconds");
    }

    /// <summary>A peer asks; the answer if it comes at once, else null.</summary>
    public Response? Receive(Request request) => Reply(Step(new RequestReceived(++_correlation, request)), _correlation);

    /// <summary>A peer asks, and the disk saves all that this causes; the answer that waited for the disk.</summary>
    public Response? ReceiveAndSave(Request request)
    {
        Receive(request);
        return Reply(Save(), _correlation);
    }

    /// <summary>The answer to the last question, if it is among the last step's effects.</summary>
    public Response? Reply() => Reply(Effects, _correlation);

    public long LastCorrelation => _correlation;

    public static Response? Reply(IEnumerable<Effect> effects, long correlation) =>
        effects.OfType<Reply>().SingleOrDefault(r => r.Correlation == correlation)?.Response;

    /// <summary>All saves asked for so far are done.</summary>
    public List<Effect> Save() => Step(new Saved(_ticket));

    public List<Effect> Apply(long index) => Step(new Applied(index));

    public Send LastSent(int to) => _sent.FindLast(s => s.To == Peers.Name(to))
        ?? throw new InvalidOperationException($"nothing was sent to n{to}");

    public Send LastBatch(int to) => _sent.FindLast(s => s.To == Peers.Name(to) && s.IsBatch)
        ?? throw new InvalidOperationException($"no batch was sent to n{to}");

    public Send LastHeartbeat(int to) => _sent.FindLast(s => s.To == Peers.Name(to) && s is { IsBatch: false, Request: AppendRequest })
        ?? throw new InvalidOperationException($"no heartbeat was sent to n{to}");

    public List<Effect> Respond(Send send, Response response) => Step(new ResponseReceived(send.To, send.Sequence, response));

    /// <summary>The lease is there for the taking: from hearing nobody to asking for pre-votes.</summary>
    public void StartCampaign()
    {
        if (Options.Lease is null)
        {
            TickUntil(Peers.IsVoteRequest);
            return;
        }

        if (!Tick().OfType<LeaseCall.Acquire>().Any())
        {
            TickUntil<LeaseCall.Acquire>();
        }

        Step(GrantLease());
    }

    /// <summary>Redis says yes: to a renewal with the same token, else with the next one (t1, t2, …).</summary>
    public LeaseResponse.Granted GrantLease() => new(
        _lastCall is LeaseCall.Renew renew ? renew.Token : $"t{++_tokens}",
        Now.Clock + TimeSpan.FromSeconds(5));

    /// <summary>A voter grants what it was asked last.</summary>
    public List<Effect> Grant(int voter, long wall = 0) => Respond(LastSent(voter), Peers.Grant(voter, LastSent(voter), wall));

    /// <summary>n2 and n3 refuse what they were asked last.</summary>
    public void BothRefuse(VoteRefusal why, int silence = 0)
    {
        Respond(LastSent(2), Peers.Refuse(2, LastSent(2), why, silence));
        Respond(LastSent(3), Peers.Refuse(3, LastSent(3), why, silence));
    }

    /// <summary>Everybody else grants what was asked last.</summary>
    public void AllGrant(Func<VoteResponse, VoteResponse>? with = null)
    {
        foreach (var voter in Configuration.Voters.Skip(1))
        {
            var send = _sent.FindLast(s => s.To == voter.Name && s.Request is VoteRequest)!;
            var grant = Peers.Grant(Peers.Number(voter.Name), send, Now.Wall);
            Respond(send, with?.Invoke(grant) ?? grant);
        }
    }

    /// <summary>Has all pre-votes and its own vote on disk, and asks for votes.</summary>
    public void WinPreVote()
    {
        StartCampaign();
        AllGrant();
        Save();
    }

    /// <summary>Leads, and its first entry is neither saved nor sent on.</summary>
    public void Elect()
    {
        WinPreVote();
        AllGrant();
        Assert.Equal(Role.Leader, View.Role);
    }

    /// <summary>Leads, and everybody has its noop, which is applied: it takes writes.</summary>
    public void ElectAndServe()
    {
        Elect();
        Commit();
        Apply(View.Last.Index);
        Assert.True(View.Serving);
    }

    /// <summary>All disks save what was appended last: it is committed, and not applied.</summary>
    public void Commit()
    {
        Save();
        AckLastBatches();
    }

    /// <summary>Everybody else says that the last batch is on its disk.</summary>
    public void AckLastBatches()
    {
        foreach (var follower in Enumerable.Range(2, Configuration.Voters.Count - 1))
        {
            Ack(follower, LastBatch(follower));
        }
    }

    public List<Effect> Ack(int follower, Send send) => Respond(send, Peers.Matched(follower, send, Now));

    /// <summary>Time passes while everybody else answers each heartbeat at once.</summary>
    public List<Effect> TickAndAckFor(int milliseconds)
    {
        List<Effect> all = [];
        for (var passed = 0; passed < milliseconds; passed += 10)
        {
            all.AddRange(TickFor(10));
            AckHeartbeats();
        }

        return all;
    }

    /// <summary>Everybody else answers the heartbeats of the last step, if it had any.</summary>
    public void AckHeartbeats()
    {
        foreach (var send in Effects.OfType<Send>().Where(s => s is { IsBatch: false, Request: AppendRequest }).ToList())
        {
            Ack(Peers.Number(send.To), send);
        }
    }

    /// <summary>Proposes that many commands at once; where the first of them stands.</summary>
    public Position Propose(int count = 1) =>
        Step(new Propose([.. Enumerable.Repeat<ReadOnlyMemory<byte>>(new byte[] { 1 }, count)]))
            .OfType<Proposed>().Single().First;

    /// <summary>A heartbeat of n2 in this replica's term.</summary>
    public Response? ReceiveHeartbeat(string? token = null) => Receive(Peers.Heartbeat(2, View.Term.Value, token: token));
}
