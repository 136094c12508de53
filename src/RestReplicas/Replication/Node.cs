using RestReplicas.Replication.Addresses;
using RestReplicas.Replication.Identity;
using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Pending;
using RestReplicas.Replication.Snapshots;
using RestReplicas.Replication.Status;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Pacing;
using RestReplicas.Storage.Writer;

namespace RestReplicas.Replication;

/// <summary>
/// One node: the loop that passes inputs to its replica and executes the effects that the replica returns. The loop owns all
/// mutable state. Public members may be called from any thread.
/// </summary>
public sealed partial class Node : INodeView, IHostedService, IDisposable
{
    private readonly NodeName _name;
    private readonly NodeMode _mode;
    private readonly TimeProvider _time;
    private readonly ClusterOptions _cluster;
    private readonly ReplicationOptions _options;
    private readonly StorageOptions _storageOptions;
    private readonly StorageThread _storage;
    private readonly LeaseOptions _leaseOptions;
    private readonly ReplicaOptions _replicaOptions;
    private readonly DataDirectory _directory;
    private readonly SnapshotCreator _snapshots;
    private readonly SnapshotFetcher _fetcher;
    private readonly PeerClient _peers;
    private readonly IHostApplicationLifetime _lifetime;
    private readonly ILoggerFactory _logs;
    private readonly ILogger<Node> _log;
    private readonly Proposer _proposer;
    private readonly PendingReads _reads;
    private readonly PendingPeerRequests _peerRequests;
    private readonly PeerAddresses _addresses;
    private readonly NodeIdentity _identity;
    private readonly StatusPublisher _status;
    private readonly EntryRepair _repair;
    private readonly LeaderFinder _leaderFinder;

    public Node(
        NodeMode mode,
        NodeOptions node,
        ClusterOptions cluster,
        ReplicationOptions replication,
        StorageOptions storage,
        LeaseOptions lease,
        DataDirectory directory,
        SnapshotCreator snapshots,
        SnapshotFetcher fetcher,
        PeerClient peers,
        NodeWarnings warnings,
        TimeProvider time,
        IHostApplicationLifetime lifetime,
        ILoggerFactory logs)
    {
        _name = new NodeName(node.Name);
        _mode = mode;
        _time = time;
        _now = Now;
        _cluster = cluster;
        _options = replication;
        _storageOptions = storage;
        var storeLog = logs.CreateLogger<DatabaseWriter>();
        _storage = new StorageThread(new StoreSetup(directory, storage, TimeProvider.System, storeLog) { Bootstraps = cluster.Found });
        _leaseOptions = lease;
        _replicaOptions = ReplicaOptionsOf(node);
        _snapshots = snapshots;
        _fetcher = fetcher;
        _directory = directory;
        _peers = peers;
        _lifetime = lifetime;
        _logs = logs;
        _log = logs.CreateLogger<Node>();

        Warnings = warnings;
        Warnings.Changed += PublishWarnings;
        _tickEvery = TimeSpan.FromMilliseconds(Math.Clamp(_options.Heartbeat.TotalMilliseconds / 4, 1, 25));
        _writeGate = BacklogGate.ForThreadPool(Post);
        _readGate = BacklogGate.ForThreadPool(Post);
        _proposer = new Proposer(_replicaOptions, _options.BatchBytes, _writeGate, peers.Traces, Step);
        _reads = new PendingReads(_options.Heartbeat, _options.ReadQueue, _replicaOptions.ReadRounds, _readGate);
        _peerRequests = new PendingPeerRequests(_options.PeerQueue);
        _addresses = new PeerAddresses(peers, _options.QuorumTimeout);
        AddressFile = new AddressFile(directory.Root, node, cluster);
        _identity = new NodeIdentity(node, cluster, directory, peers, Warnings);
        var viewWarnings = new ViewWarnings(Warnings, cluster, storage, directory.Root, _replicaOptions.SlowRoundTrip);
        _status = new StatusPublisher(node, cluster, replication, Warnings, viewWarnings, _log);
        _repair = new EntryRepair(peers, _log);
        _leaderFinder = new LeaderFinder(() => AskPeers(_options.ElectionSilence, CancellationToken.None), Post);

        _peers.ErrorReported += ReportError;
        _peers.WarningChanged += Warnings.Set;
        _peers.OtherClusterReported += _identity.Related.ReportOtherCluster;
        _snapshots.EntryDamaged += RepairEntry;
        _snapshots.ErrorReported += ReportError;
        _fetcher.ErrorReported += ReportError;
        _thread = new Thread(Run) { Name = "replica", IsBackground = true };
    }

    /// <summary>Raised with the duration of each synced transaction, on the store's thread. Handlers must not block.</summary>
    internal event Action<TimeSpan>? SaveCompleted;

    /// <summary>
    /// Raised with the successor and the reason when this leader transfers leadership without being asked. Handlers must not block.
    /// </summary>
    internal event Action<NodeName, string>? HandoverStarted;

    /// <summary>Raised on the loop when the leader or the configuration has changed. Handlers must not block.</summary>
    internal event Action? MembersChanged;

    /// <inheritdoc/>
    public NodeStatus Status => _status.Current;

    /// <summary>Problems that an operator should fix.</summary>
    internal NodeWarnings Warnings { get; }

    /// <inheritdoc/>
    public TimeSpan TimeWithoutLeader => NodeClock.Elapsed - Status.LeaderLostAt ?? TimeSpan.Zero;

    /// <inheritdoc/>
    public bool AwaitsData => AwaitsDataIn(Status);

    /// <inheritdoc/>
    public bool AwaitsDataIn(NodeStatus status) =>
        status.Applied.Index == 0 || status.View.AwaitsRaise || (_directory.RevokedKeys.MayBeIncomplete && !status.HasCaughtUp);

    /// <summary>The number of writes that wait for their result.</summary>
    public int PendingWriteCount => _proposer.Inbox.PendingCount;

    /// <summary>The disk's measurements; null while the store is closed.</summary>
    internal IoGauge? IoGauge => Store?.Flow.Gauge;

    /// <inheritdoc/>
    public ClockReading Now => new(NodeClock.Elapsed, _time.GetUtcNow().ToUnixTimeMilliseconds());

    /// <inheritdoc cref="ExpiryClock.Read"/>
    internal long ExpiryTime => StopsTime ? 0 : ExpiryClock.Read(Status, Now);

    internal ExpiryClock ExpiryClock { get; } = new();

    /// <inheritdoc/>
    public bool StopsTime => _mode.StopsTime;

    /// <summary>
    /// Replicates a command. Returns <see cref="WriteResult.NotLeader"/> immediately if this node does not lead. Waits if it leads but does
    /// not serve yet. Throws only if <paramref name="cancellationToken"/> is canceled; the write may still happen then.
    /// </summary>
    public ValueTask<WriteResult> Write(Command command, Acks acks, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var (write, refusal) = Queue(command, acks, timeout, earlier: null, revoked: CancellationToken.None);
        return write is null ? new(refusal!) : new(write.Answer.WaitAsync(cancellationToken));
    }

    /// <summary>Like <see cref="Write"/>, but returns the queued write, or else the reason why nothing was queued.</summary>
    /// <param name="earlier">The writes from whose documents the command was computed (<see cref="WriteBasis"/>); null if none.</param>
    /// <param name="untilApplied">See <see cref="PendingWrite.UntilApplied"/>.</param>
    /// <param name="revoked">When cancelled, the write is refused as too slow if it is held for the disks.</param>
    internal (PendingWrite? Write, WriteResult? Refusal) Queue(
        Command command,
        Acks acks,
        TimeSpan timeout,
        IReadOnlyDictionary<int, PendingWrite>? earlier,
        IDisposable? untilApplied = null,
        CancellationToken revoked = default)
    {
        var status = Status;
        if (LostFile is not null)
        {
            return (null, status.IsSoleVoter ? new WriteResult.FileLost() : new WriteResult.NotLeader());
        }

        if (WriteRefusals.Find(command, status) is { } refusal)
        {
            return (null, refusal);
        }

        var store = Store;
        if (RelayKeys.Repair(command, status.View, store) is not { } repaired)
        {
            return (null, new WriteResult.NotLeader());
        }

        var hashesKey = store?.HashesKeys == true;
        var basis = earlier is null ? null : new WriteBasis(earlier, repaired, hashesKey);
        var payload = basis?.EncodeStale() ?? CommandCodec.Encode(repaired, hashesKey);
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
            Revoked = revoked,
        };
        return Submit(write) ? (write, null) : (null, new WriteResult.NotLeader());
    }

    /// <inheritdoc/>
    public Task<long?> ConfirmRead(TimeSpan timeout, CancellationToken cancellationToken) =>
        StartRead(timeout)?.Answer.WaitAsync(cancellationToken) ?? Task.FromResult<long?>(null);

    /// <summary>Like <see cref="ConfirmRead"/>, but tells a missing leader from a state that is behind.</summary>
    internal async ValueTask<ReadConfirmation> CheckIfCurrent(TimeSpan timeout)
    {
        if (StartRead(timeout) is not { } read)
        {
            return ReadConfirmation.None;
        }

        if (await read.Answer is not null)
        {
            return ReadConfirmation.Current;
        }

        return read.HasIndex ? ReadConfirmation.Behind : ReadConfirmation.None;
    }

    /// <inheritdoc/>
    public async ValueTask<bool> WaitForApplied(long index, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (Status.Applied.Index >= index)
        {
            return true;
        }

        var latest = await WaitForStatus(status => status.Applied.Index >= index, timeout, cancellationToken);
        return latest.Applied.Index >= index;
    }

    /// <inheritdoc/>
    public ValueTask<NodeStatus> WaitForStatus(
        Func<NodeStatus, bool> condition, TimeSpan timeout, CancellationToken cancellationToken) =>
        _status.WaitFor(condition, timeout, cancellationToken);

    /// <summary>Shows an error to operators, in the status.</summary>
    public void ReportError(string sentence) => Post(() => _status.LastError = sentence);

    /// <summary>Reports that a read found damage in the state.</summary>
    public void ReportDamage(StateDamaged damage) => PostTo(Volatile.Read(ref _incarnation), () => Step(damage));

    /// <summary>Reports that a read found an index that does not match the documents.</summary>
    public void ReportDamagedIndex(long number) => Store?.Repairs.RebuildIndex(number);

    /// <summary>Reports that a read found a damaged version of a document in the history.</summary>
    public void ReportDamagedVersion(string collection, long through) => Store?.Repairs.DropHistory(collection, through);

    /// <summary>Reports that a read found a damaged entry in the log. It is replaced with a copy from a peer.</summary>
    public void RepairEntry(long index)
    {
        if (Store is { } store)
        {
            _repair.Start(store, index);
        }
    }

    /// <inheritdoc/>
    public bool Knows(IdempotencyKey key) => Store?.Knows(key) == true;

    /// <summary>Reports that the connection to the leader <paramref name="peer"/> has ended.</summary>
    internal void ConnectionEnded(NodeName peer) => Post(() => Step(new ConnectionEnded(peer)));

    /// <summary>Handles a peer's request. Returns null if too many requests wait, or if this node cannot reply now.</summary>
    internal Task<Response?> HandlePeerRequest(Request request, CancellationToken cancellationToken) =>
        _peerRequests.Wait(request, PostPeerRequest, cancellationToken);

    /// <summary>
    /// Like <see cref="HandlePeerRequest"/>, but for batches that share one sync, which this thread makes if the store is idle. It blocks
    /// while the disk hangs, so only the thread of a stream may call it. Returns null unless all batches get a response.
    /// </summary>
    internal List<Response>? SaveBatches(List<AppendRequest> batches, CancellationToken cancellationToken) =>
        Store is null ? null : _peerRequests.WaitOnThisThread(batches, PostAndCommit, cancellationToken);

    private bool PostAndCommit(RequestReceived[] batches) =>
        _storage.CommitOnThisThread(() => Post(() => Array.ForEach(batches, OnPeerRequest)));

    private bool PostPeerRequest(RequestReceived received) => Post(() => OnPeerRequest(received));

    /// <summary>Queues a read for confirmation. Returns null if too many reads wait, or the node is stopping.</summary>
    private PendingRead? StartRead(TimeSpan timeout)
    {
        var now = NodeClock.Elapsed;
        var read = new PendingRead(now + timeout) { Arrived = now };
        if (!_reads.Post(read))
        {
            return null;
        }

        RunIterations();
        return read;
    }
}
