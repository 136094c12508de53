using RestReplicas.Peers;
using RestReplicas.Replication.Identity;
using RestReplicas.Replication.Pending;
using RestReplicas.Replication.Snapshots;
using RestReplicas.Replication.Status;
using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Replication;

/// <summary>
/// One node: the loop that passes inputs to its replica and executes the effects that the replica returns. The loop owns all
/// mutable state. Public members may be called from any thread.
/// </summary>
[LogCategory("RestReplicas.Replication.Node")]
public sealed partial class Node : IHostedService, IDisposable
{
    /// <summary>The longest time for which a relay repeats a request.</summary>
    private static readonly TimeSpan MaxRelayRetryTime = TimeSpan.FromMinutes(1);

    private readonly NodeName _name;
    private readonly NodeAddress _address;
    private readonly IReadOnlyList<NodeName> _configuredVoters;
    private readonly ClusterOptions _cluster;
    private readonly ReplicationOptions _options;
    private readonly StorageOptions _storage;
    private readonly LeaseOptions _leaseOptions;
    private readonly DataDirectory _directory;
    private readonly ConstraintTracker _constraints = new();
    private readonly SnapshotCreator _snapshots;
    private readonly SnapshotFetcher _fetcher;
    private readonly PeerClient _peers;
    private readonly IHostApplicationLifetime _lifetime;
    private readonly ILoggerFactory _logs;
    private readonly ILogger<Node> _log;
    private readonly Inbox<Action> _inbox = new();
    private readonly StatusWaiters _waiters;
    private readonly PendingPeerRequests _peerRequests;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Thread _thread;
    private volatile NodeStatus? _status;

    public Node(
        NodeOptions node,
        ClusterOptions cluster,
        ReplicationOptions replication,
        StorageOptions storage,
        LeaseOptions lease,
        DataDirectory directory,
        SnapshotCreator snapshots,
        SnapshotFetcher fetcher,
        PeerClient peers,
        IHostApplicationLifetime lifetime,
        ILoggerFactory logs)
    {
        _name = new NodeName(node.Name);
        _address = new NodeAddress(node.PublicUrl, node.PeerUrl);
        _cluster = cluster;
        _options = replication;
        _storage = storage;
        _leaseOptions = lease;
        _configuredVoters = _cluster.VoterNames;
        _snapshots = snapshots;
        _fetcher = fetcher;
        _directory = directory;
        _peers = peers;
        _lifetime = lifetime;
        _logs = logs;
        _log = new CategoryLogger<Node>(logs);

        Warnings = new NodeWarnings(_log);
        Warnings.Changed = PublishWarnings;
        _related = new RelatedClusters(directory, peers, _cluster, _name);
        _majority = new MajorityCheck(peers, directory.Root);
        _diskName = new DiskNameChecker(peers, _cluster, node);
        _reads = new PendingReads(_options.Heartbeat, _options.ReadQueue);
        _peerRequests = new PendingPeerRequests(_options.PeerQueue);
        _tickEvery = TimeSpan.FromMilliseconds(Math.Clamp(_options.Heartbeat.TotalMilliseconds / 4, 1, 25));
        _groupCommit = new GroupCommit(_tickEvery);
        _waiters = new StatusWaiters(_options.ReadQueue + _options.WriteQueue);

        _peers.ErrorReported = ReportError;
        _peers.WarningChanged = Warnings.Set;
        _peers.OtherClusterReported = _related.ReportOtherCluster;
        _snapshots.EntryDamaged = RepairEntry;
        _thread = new Thread(Run) { Name = "replica", IsBackground = true };
    }

    /// <summary>
    /// The status after the latest iteration of the loop. If that is older than <c>QuorumTimeout</c>, this process was suspended,
    /// so the status no longer claims a leader. Throws <see cref="InvalidOperationException"/> before the node has started.
    /// </summary>
    public NodeStatus Status
    {
        get
        {
            var status = _status ?? throw new InvalidOperationException("The node has not started yet.");
            return NodeClock.Elapsed - status.At < _options.QuorumTimeout
                ? status
                : status with { View = status.View with { LeaderHeard = false, Serving = false } };
        }
    }

    /// <summary>Problems that an operator should fix.</summary>
    public NodeWarnings Warnings { get; }

    /// <summary>Called with the duration of each synced transaction, on the store's thread. Must not block.</summary>
    public Action<TimeSpan>? SaveCompleted { get; set; }

    /// <summary>
    /// Called with the successor and the reason when this leader transfers leadership without being asked. Must not block.
    /// </summary>
    public Action<NodeName, string>? HandoverStarted { get; set; }

    /// <summary>The number of writes that wait for their result.</summary>
    public int PendingWriteCount => _writeInbox.PendingCount;

    /// <summary>The current time of this node's two clocks.</summary>
    public ClockReading Now
    {
        get
        {
            var (clock, wall) = NodeClock.Now;
            return new ClockReading(clock, wall + WallOffset);
        }
    }

    /// <summary>Whether the cluster's time stands still, so that no document expires. Set before the start.</summary>
    internal bool StopsTime { get; set; }

    /// <summary>Milliseconds that are added to the wall clock, for tests.</summary>
    internal long WallOffset { get; set; }

    /// <summary>
    /// Replicates a command. Returns <see cref="WriteResult.NotLeader"/> immediately if this node does not lead. Waits if it leads but does
    /// not serve yet. Throws only if <paramref name="cancellationToken"/> is canceled; the write may still happen then.
    /// </summary>
    public ValueTask<WriteResult> Write(Command command, Acks acks, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var (write, refusal) = Queue(command, acks, timeout, earlier: null);
        return write is null ? new(refusal!) : new(write.Answer.WaitAsync(cancellationToken));
    }

    /// <summary>Like <see cref="Write"/>, but returns the queued write, or else the reason why nothing was queued.</summary>
    /// <param name="earlier">The write from whose document the command was computed (<see cref="WriteBasis"/>); null if none.</param>
    /// <param name="untilApplied">See <see cref="PendingWrite.UntilApplied"/>.</param>
    internal (PendingWrite? Write, WriteResult? Refusal) Queue(
        Command command, Acks acks, TimeSpan timeout, PendingWrite? earlier, IDisposable? untilApplied = null)
    {
        if (Refuse(command) is { } refusal)
        {
            return (null, refusal);
        }

        if (command.Key is { Hash.IsRelays: true } key && Status.View is { } view && view.Ahead >= MaxAhead)
        {
            if (!view.Serving)
            {
                // A leader knows the stored keys only once it serves. The relay repeats the request then.
                return (null, new WriteResult.NotLeader());
            }

            if (OnlySeemsOld(key, view))
            {
                command = command with { Key = new IdempotencyKey(key.Hash.AsClients) };
            }
        }

        var hashesKey = Volatile.Read(ref _store)?.HashesKeys == true;
        var basis = earlier is null ? null : new WriteBasis(earlier, command, hashesKey);
        var payload = basis?.EncodeStale() ?? CommandCodec.Encode(command, hashesKey);
        if (payload.Length > _options.MaxEntryBytes)
        {
            return (null, new WriteResult.TooLarge(payload.Length, _options.MaxEntryBytes));
        }

        // Step 2: queued. From here on the loop always completes the write.
        var write = new PendingWrite(payload, acks, NodeClock.Elapsed + timeout)
        {
            Basis = basis,
            Changes = command.Changes,
            UntilApplied = untilApplied,
        };
        return Post(write) ? (write, null) : (null, new WriteResult.NotLeader());
    }

    /// <summary>Whether a relay's key must count as a client's: it is new, but seems old because the cluster's time is ahead.</summary>
    private bool OnlySeemsOld(IdempotencyKey key, ReplicaView view)
    {
        var timeOfClocks = view.Time.At(NodeClock.Elapsed) - view.Ahead.TotalMilliseconds;
        var isNew = timeOfClocks - key.Hash.MadeAt < MaxRelayRetryTime.TotalMilliseconds;
        return isNew && Volatile.Read(ref _store)?.OnlySeemsForgotten(key) == true;
    }

    private static bool NeedsSpace(Change change) =>
        change is Change.Put or Change.PutIndex
            or ConstraintChange.PutUniqueIndex or ConstraintChange.CheckUniqueIndex or ConstraintChange.PutSchema;

    private WriteResult? Refuse(Command command)
    {
        var status = Status;

        // Only an early exit: the replica checks the leadership again.
        if (status is { Draining: true } or { View.Role: not Role.Leader })
        {
            return new WriteResult.NotLeader();
        }

        if (status.View.StorageFull && command.Changes.Any(NeedsSpace))
        {
            return new WriteResult.StorageFull();
        }

        if (status.View.Level < command.Level)
        {
            return new WriteResult.NeedsLevel(command.Level);
        }

        return null;
    }

    /// <summary>
    /// Gets a read index from the leader, and waits until it is applied here: then a read of local data is linearizable. Works on any node.
    /// Returns null if that takes longer than the timeout; then the read must not be served from local data.
    /// </summary>
    public Task<long?> ConfirmRead(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var now = NodeClock.Elapsed;
        var read = new PendingRead(now + timeout) { Arrived = now };
        if (!_reads.Post(read))
        {
            return Task.FromResult<long?>(null);
        }

        RunIterations();
        return read.Answer.WaitAsync(cancellationToken);
    }

    /// <summary>Waits until the index is applied here. Returns false if that takes longer than the timeout.</summary>
    public async ValueTask<bool> WaitForApplied(long index, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (Status.Applied.Index >= index)
        {
            return true;
        }

        var latest = await WaitForStatus(status => status.Applied.Index >= index, timeout, cancellationToken);
        return latest.Applied.Index >= index;
    }

    /// <summary>The first status that meets the condition, or the latest one: at the timeout, on shutdown, or if too many wait.</summary>
    /// <param name="condition">Can run on the loop, so it must be fast and have no side effects.</param>
    public ValueTask<NodeStatus> WaitForStatus(
        Func<NodeStatus, bool> condition, TimeSpan timeout, CancellationToken cancellationToken) =>
        _waiters.Wait(() => Status, condition, timeout, cancellationToken);

    /// <summary>Shows an error to operators, in the status.</summary>
    public void ReportError(string sentence) => Post(() => _lastError = sentence);

    /// <summary>Reports that a read found damage in the state.</summary>
    public void ReportDamage(string why) => Post(Volatile.Read(ref _incarnation), () => Step(new StateDamaged(why)));

    /// <summary>Reports that a read found an index that does not match the documents.</summary>
    public void ReportDamagedIndex(long number) => Volatile.Read(ref _store)?.RebuildIndex(number);

    /// <summary>Reports that a read found a damaged version of a document in the history.</summary>
    public void ReportDamagedVersion(string collection, long through) => Volatile.Read(ref _store)?.DropHistory(collection, through);

    /// <summary>Whether a request with this key was applied here, as far as keys are remembered.</summary>
    internal bool Knows(IdempotencyKey key) => Volatile.Read(ref _store)?.Knows(key) == true;

    /// <summary>Reports that the connection to the leader <paramref name="peer"/> has ended.</summary>
    internal void ConnectionEnded(NodeName peer) => Post(() => Step(new ConnectionEnded(peer)));

    /// <summary>Handles a peer's request. Returns null if too many requests wait, or if this node cannot reply now.</summary>
    internal Task<Response?> HandlePeerRequest(Request request, CancellationToken cancellationToken) =>
        _peerRequests.Wait(request, PostPeerRequest, cancellationToken);

    /// <summary>
    /// Like <see cref="HandlePeerRequest"/>, but writes the entries on this thread if the store is idle. It blocks while the disk hangs,
    /// so only the thread of a stream may call it.
    /// </summary>
    internal Response? SaveBatch(AppendRequest batch, CancellationToken cancellationToken)
    {
        return _peerRequests.Wait(batch, PostAndCommit, cancellationToken).GetAwaiter().GetResult();

        bool PostAndCommit(RequestReceived received) =>
            Volatile.Read(ref _store) is { } store && store.CommitOnThisThread(() => PostPeerRequest(received));
    }

    private bool PostPeerRequest(RequestReceived received) => Post(() => OnPeerRequest(received));
}
