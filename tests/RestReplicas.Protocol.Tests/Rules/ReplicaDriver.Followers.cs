namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>
/// Others that answer by themselves, for rules that take their time. A disk remembers how far it holds the log of n1;
/// the voters' first disks hold all of it from the start.
/// </summary>
internal sealed partial class ReplicaDriver
{
    private readonly Dictionary<int, long> _lastIndexByDisk = [];
    private readonly PriorityQueue<Send, TimeSpan> _inFlight = new();

    /// <summary>The new disks of the nodes that have lost their first disk.</summary>
    public Dictionary<int, int> Disks { get; } = [];

    /// <summary>The newest level that each peer reads, unless that is the first level.</summary>
    public Dictionary<int, int> MaxLevel { get; } = [];

    /// <summary>The machine speeds that the peers report.</summary>
    public Dictionary<int, MachineReport> Machines { get; } = [];

    /// <summary>The others whose disks are low on space.</summary>
    public HashSet<int> LowOnSpace { get; } = [];

    /// <summary>Whether followers report the committed entries as applied.</summary>
    public bool FollowersApply { get; set; }

    /// <summary>How many milliseconds the others' answers take, if they do not come immediately.</summary>
    public Dictionary<int, int> RoundTrips { get; } = [];

    /// <summary>How late this node's ticks run.</summary>
    public TimeSpan TickDelay { get; set; }

    /// <summary>This node's disk saves nothing until a test says so.</summary>
    public bool IsDiskBlocked { get; set; }

    /// <summary>The peers that never respond.</summary>
    public HashSet<int> Unresponsive { get; } = [];

    /// <summary>The peers that respond to heartbeats, but fail every batch.</summary>
    public HashSet<int> FailingBatches { get; } = [];

    /// <summary>
    /// Time passes while everything that the last step or one from now on asks for is done at once: by the others, by
    /// Redis and by the disk. Returns all effects but those of that last step.
    /// </summary>
    public List<Effect> RunFor(int milliseconds)
    {
        var all = ExecuteAll(Effects);
        for (var passed = 0; passed < milliseconds; passed += 10)
        {
            AdvanceClock(10);
            var ticked = Step(new Tick(TickDelay));
            all.AddRange([.. ticked, .. ExecuteAll(ticked)]);
            while (_inFlight.TryPeek(out _, out var due) && due <= Now.Clock)
            {
                var answered = RespondToAppend(_inFlight.Dequeue());
                all.AddRange([.. answered, .. ExecuteAll(answered)]);
            }
        }

        return all;
    }

    /// <summary>A new node says where it is, and is fed until it has everything.</summary>
    public void Join(int number, int? disk = null)
    {
        if (disk is { } other)
        {
            Disks[number] = other;
        }

        Receive(Peers.Announce(number, disk: disk));
        RunFor(200);
    }

    /// <summary>A disk loses all that it has acknowledged.</summary>
    public void LoseEntries(int disk) => _lastIndexByDisk[disk] = 0;

    public FollowerView? Follower(int number) => View.Followers.SingleOrDefault(f => f.Name == Peers.Name(number));

    /// <summary>Executes the effects recursively, and returns the effects that result.</summary>
    private List<Effect> ExecuteAll(List<Effect> effects)
    {
        List<Effect> all = [];
        var open = new Queue<Effect>(effects);
        while (open.TryDequeue(out var effect))
        {
            var more = Execute(effect) ?? [];
            all.AddRange(more);
            more.ForEach(open.Enqueue);
        }

        return all;
    }

    private List<Effect>? Execute(Effect effect) => effect switch
    {
        Save save when !IsDiskBlocked => Step(new Saved(save.Ticket)),
        Apply apply when apply.Through > View.Applied => Apply(apply.Through),
        LeaseCall.Renew => Step(GrantLease()),
        Send { Request: AppendRequest } send when !Unresponsive.Contains(Peers.Number(send.To)) => Deliver(send),
        _ => null,
    };

    private List<Effect> Deliver(Send send)
    {
        var roundTrip = RoundTrips.GetValueOrDefault(Peers.Number(send.To));
        if (roundTrip == 0)
        {
            return RespondToAppend(send);
        }

        _inFlight.Enqueue(send, Now.Clock + TimeSpan.FromMilliseconds(roundTrip));
        return [];
    }

    private List<Effect> RespondToAppend(Send send)
    {
        var number = Peers.Number(send.To);
        var disk = Disks.GetValueOrDefault(number, number);
        var lastIndex = _lastIndexByDisk.GetValueOrDefault(disk, Configuration.Names(send.To, Peers.Disk(disk)) ? long.MaxValue : 0);
        if (send.IsBatch && FailingBatches.Contains(number))
        {
            return Step(new RequestFailed(send.To, send.Sequence));
        }

        if (((AppendRequest)send.Request).Previous.Index > lastIndex)
        {
            return Respond(send, Peers.Mismatch(number, send, Now, Position.Zero, disk));
        }

        _lastIndexByDisk[disk] = Math.Max(lastIndex, send.Through);
        var matched = Peers.Matched(number, send, Now, disk);
        var applied = Math.Min(View.Commit, matched.Acknowledged.Index);
        return Respond(send, matched with
        {
            Header = matched.Header with
            {
                MaxLevel = MaxLevel.GetValueOrDefault(number, ClusterLevel.First),
                Machine = Machines.TryGetValue(number, out var machine) ? machine : null,
            },
            State = StateReport.Nothing with { Low = LowOnSpace.Contains(number), Applied = FollowersApply ? applied : 0 },
        });
    }
}
