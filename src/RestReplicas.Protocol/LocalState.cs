namespace RestReplicas.Protocol;

/// <summary>The state that a node has in every role: its term, vote, log and commit index, and the step's effects.</summary>
internal sealed class LocalState
{
    private readonly bool _isReplacement;

    public LocalState(ReplicaOptions options, StartState start, ClockReading now)
    {
        Options = options;
        Now = now;
        StartedAt = now.Clock;
        Disk = start.Disk;
        Nonce = start.Nonce;
        Jitter = new(start.Seed);
        Cluster = start.Cluster;
        NewClusterId = start.NewClusterId;
        Term = start.Term;
        VotedFor = start.VotedFor;
        Log = start.Log;
        Configurations = new(start.Configurations);
        Saves = new(start.Log.LastIndex);
        Commit = start.Applied.Index;
        Applied = start.Applied.Index;
        Time = new(start.LastTimestamp, now.Clock);
        Machine = new(this);
        Integrity = new(this, start);
        _isReplacement = start.Replacement;
        Ensure.That(Applied <= Log.LastIndex && Applied >= Log.Base, "the applied index is within the log");
    }

    public ReplicaOptions Options { get; }

    public NodeName Name => Options.Name;

    public DiskId Disk { get; }

    /// <summary>A number that tells this process from earlier ones on the same disk.</summary>
    public ulong Nonce { get; }

    public Jitter Jitter { get; }

    /// <summary>The clocks at the current step.</summary>
    public ClockReading Now { get; set; }

    public TimeSpan Clock => Now.Clock;

    public TimeSpan StartedAt { get; }

    public ClusterId? Cluster { get; private set; }

    /// <summary>The id that the cluster gets if this node bootstraps it.</summary>
    public ClusterId NewClusterId { get; }

    public Term Term { get; private set; }

    public DiskId? VotedFor { get; private set; }

    /// <summary>The ticket of the last save of the term and vote that replies must wait for.</summary>
    public long TermTicket { get; private set; }

    public LogTerms Log { get; }

    public LogBounds Bounds { get; set; } = new(0, 0, 0);

    /// <summary>The index after which the last leader, perhaps this node, has kept its log; null if none is known.</summary>
    public long? KeptAfter { get; set; }

    public LoggedConfigurations Configurations { get; }

    public PendingSaves Saves { get; }

    public long Commit { get; private set; }

    public long Applied { get; set; }

    /// <summary>The time since which a requested apply has made no progress; null if all requested entries are applied.</summary>
    public TimeSpan? ApplyStalledSince { get; set; }

    /// <summary>The latest timestamp in the log, extrapolated since it was appended here. It keeps timestamps from decreasing.</summary>
    public ClusterTime Time { get; private set; }

    public MachineHealth Machine { get; }

    public StateIntegrity Integrity { get; }

    /// <summary>The effects of the current step.</summary>
    public List<Effect> Effects { get; } = [];

    /// <summary>The sequence number of the last message that was sent.</summary>
    public long Sequence { get; private set; }

    /// <summary>The level of the configuration in force.</summary>
    public int Level => Configurations.InForce?.Level ?? ClusterLevel.First;

    /// <summary>Whether this disk has nothing except perhaps a vote, so that it may help to bootstrap a cluster.</summary>
    public bool IsEmpty => Log.LastIndex == 0 && Applied == 0 && Cluster is null && !_isReplacement;

    /// <summary>
    /// Whether the configuration in force contains this disk. A leader can be a non-voter: it may have campaigned before the change that
    /// removed it was committed.
    /// </summary>
    public bool IsVoter => Configurations.InForce?.Names(Name, Disk) ?? false;

    /// <summary>Whether a save takes so long that it counts as failed.</summary>
    public bool SaveHangs => Clock - Saves.OldestSince > Options.SaveLimit;

    /// <summary>
    /// Whether applying has made no progress for as long as a save may take. False for a damaged state, to which no entries are applied.
    /// </summary>
    public bool ApplyHangs => Clock - ApplyStalledSince > Options.SaveLimit && !Integrity.IsDamaged;

    /// <summary>Whether writes have waited for a checkpoint without progress for as long as a save may take.</summary>
    public bool CheckpointHangs => Clock - Machine.CheckpointStalledSince > Options.SaveLimit;

    /// <summary>Whether this node cannot answer writes, and so neither leads nor campaigns.</summary>
    public bool StoreHangs => SaveHangs || ApplyHangs || CheckpointHangs;

    public Header Header => new(Name, Disk, Cluster, Term) { MaxLevel = Options.MaxLevel, Level = Level, Machine = Machine.Report };

    /// <summary>Compares name and disk, so that a node with a copied data directory does not count as the original.</summary>
    public bool IsSelf(Voter voter) => voter.Disk == Disk && voter.Name == Name;

    public Position PositionAt(long index) => new(Log.TermAt(index) ?? Term.Zero, index);

    public void CommitThrough(long index) => Commit = Math.Max(Commit, index);

    public void RaiseTerm(Term term, DiskId? votedFor)
    {
        Term = term;
        VotedFor = votedFor;
        TermTicket = SaveTerm();
    }

    /// <summary>Saves the term and vote as they are. Returns the save's ticket.</summary>
    public long SaveTerm()
    {
        var ticket = Saves.Request(removeFrom: null, Log.LastIndex, Clock);
        Emit(new Save(ticket, new(Term, VotedFor), null, []));
        return ticket;
    }

    /// <summary>Appends entries to the log, and saves them. They replace the entries that the log has from the first one on.</summary>
    public void Append(IReadOnlyList<Entry> entries)
    {
        long? removeFrom = entries is [var first, ..] && first.Index <= Log.LastIndex ? first.Index : null;
        if (removeFrom is { } index)
        {
            Ensure.That(index > Commit, "nothing committed is ever removed");
            Log.RemoveFrom(index);
            Configurations.RemoveFrom(index);
        }

        foreach (var entry in entries)
        {
            AppendToLog(entry);
        }

        Emit(new Save(Saves.Request(removeFrom, Log.LastIndex, Clock), null, removeFrom, entries));
    }

    /// <summary>Returns the message's sequence number.</summary>
    /// <param name="through">The last index that a batch may contain; 0 for other messages.</param>
    /// <param name="follows">See <see cref="Protocol.Send.Follows"/>.</param>
    public long Send(NodeName to, Request request, long through = 0, bool follows = false)
    {
        Sequence++;
        Emit(new Send(to, Sequence, request, through, follows));
        return Sequence;
    }

    public void Emit(Effect effect) => Effects.Add(effect);

    private void AppendToLog(Entry entry)
    {
        Log.Append(entry.Position);
        if (entry.Timestamp > Time.At(Clock))
        {
            Time = new(entry.Timestamp, Clock);
        }

        if (entry.Kind == EntryKind.Configuration)
        {
            var configuration = ClusterConfiguration.Decode(entry.Payload.Span, Options.MaxLevel);
            Ensure.That(configuration.Level >= (Configurations.InForce?.Level ?? 0), "the level never falls along a log");
            Configurations.Append(entry.Index, configuration);
            Cluster ??= configuration.Cluster;
            Ensure.That(Cluster == configuration.Cluster, "a log belongs to one cluster");
        }
    }
}
