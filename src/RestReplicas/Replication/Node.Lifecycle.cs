using RestReplicas.Replication.Lease;
using RestReplicas.Storage;
using RestReplicas.Storage.Writer;

namespace RestReplicas.Replication;

/// <summary>Starts and stops the node.</summary>
public sealed partial class Node
{
    /// <summary>The bytes that may be under way to a follower, as a multiple of <c>Replication:BatchBytes</c>.</summary>
    private const int FullBatchesInWindow = 8;

    /// <summary>How long a stopping node waits for pending writes.</summary>
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>How long a stopping node waits for its disk, which may hang.</summary>
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(3);

    private readonly CancellationTokenSource _stopping = new();
    private DatabaseWriter? _store;
    private LeaseClient? _lease;
    private Task _watching = Task.CompletedTask;
    private CancellationTokenRegistration _drainsOnStopping;
    private int _incarnation;

    /// <summary>Whether the node has stopped waiting for pending writes, so that its loop ends after the current iteration.</summary>
    internal bool IsStopping => _stopping.IsCancellationRequested;

    /// <summary>Throws <see cref="StartupException"/>, with a message for the operator, if the node cannot start.</summary>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        lock (_loopLock)
        {
            OpenOrReplace();
            ReadStoredAddresses();
            RefuseCopy();
            SetLeaseName(_identity.LeaseName);
            Publish();
        }

        _thread.Start();
        _watching = Task.Run(() => _identity.Watch(() => Status, () => Report, OnYieldChanged, _stopping.Token), CancellationToken.None);
        _drainsOnStopping = _lifetime.ApplicationStopping.Register(TransferBeforeStop);
        return Task.CompletedTask;
    }

    /// <summary>Refuses to start, before anything else is done, if another node runs with the same disk id. Closes the store.</summary>
    private void RefuseCopy()
    {
        try
        {
            _identity.RefuseCopy(View.Configuration, _disk);
        }
        catch (StartupException)
        {
            CloseStore().Wait();
            throw;
        }
    }

    /// <summary>Switches to the lease of a restored cluster after this node has joined that cluster.</summary>
    private void ApplyLineage()
    {
        if (_leaseResponsesDue == 0 && _identity.UpdateLineage(View.Configuration?.Cluster))
        {
            SetLeaseName(_identity.LeaseName);
        }
    }

    private void SetLeaseName(string leaseName)
    {
        if (_leaseOptions.Redis.Count > 0 && leaseName != _lease?.Name)
        {
            _ = _lease?.DisposeAsync().AsTask();
            var lease = new RedisLease(
                _leaseOptions,
                _leaseOptions.Name ?? LeaseClient.NameFor(leaseName),
                _name,
                () => NodeClock.Elapsed,
                () => _status.Latest?.View.Configuration?.Cluster,
                input => Post(() => Step(input)),
                Warnings.Set,
                _logs.CreateLogger<LeaseClient>());
            _lease = new LeaseClient(lease, _leaseOptions.Ttl) { Name = leaseName };
        }
    }

    /// <summary>Accepts no more writes, waits a moment for pending ones, releases the lease, and closes the store.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (!_thread.IsAlive)
        {
            return;
        }

        await Task.WhenAny(Drain(), Task.Delay(DrainTimeout, CancellationToken.None));
        await _stopping.CancelAsync();
        _wake.Set();
        await Task.Run(_thread.Join, CancellationToken.None);
        await _watching;
        if (_lease is not null)
        {
            await _lease.DisposeAsync();
        }

        var closing = _storage.Stop();
        if (await Task.WhenAny(closing, Task.Delay(CloseTimeout, CancellationToken.None)) == closing)
        {
            _log.Stopped();
        }
        else
        {
            _log.CloseFailed();
        }
    }

    /// <summary>Also stops a node whose host failed to start, for example because a port is in use.</summary>
    public void Dispose()
    {
        StopAsync(CancellationToken.None).GetAwaiter().GetResult();
        _drainsOnStopping.Dispose();
        _stopping.Dispose();
        _identity.Dispose();
        _wake.Dispose();
    }

    /// <summary>Accepts no more writes from now on. Completes when none is pending.</summary>
    internal Task Drain()
    {
        var completed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(() =>
        {
            _draining = true;
            _drainWaiters.Add(completed);
        });
        return completed.Task;
    }

    /// <summary>A disk that is too damaged to start from is quarantined and replaced with an empty one.</summary>
    private void OpenOrReplace()
    {
        DatabaseWriter store;
        try
        {
            store = _storage.Open();
        }
        catch (DamagedDiskException e)
        {
            _directory.Quarantine(e.Message);
            store = _storage.Open();
        }

        UpdateDirectory(store.StartState);
        StartReplica(store, saveFailed: false);
        if (_directory.IsOpenToOthers)
        {
            _log.DirectoryOpenToOthers(_directory.Root, ShellWord.Quoted(_directory.Root));
        }

        if (_directory.QuarantineNote is { } note)
        {
            _log.DiskQuarantined(note);
            _status.LastError = note;
        }
    }

    /// <summary>Updates the files beside a database that was opened. It waits for the disk, so the loop must not call it.</summary>
    private void UpdateDirectory(StartState state)
    {
        if (state.Cluster is { } cluster)
        {
            var votes = state is { Damaged: null, Configurations: [.., var (_, inForce)] } && inForce.Names(_name, state.Disk);
            _directory.BelongsTo(cluster, votes);
        }

        if (state.Applied.Index == 0)
        {
            _directory.RevokedKeys.MarkIncomplete();
        }
    }

    /// <summary>Starts a new incarnation: a replica with what the store contains.</summary>
    private void StartReplica(DatabaseWriter store, bool saveFailed)
    {
        var state = store.StartState;
        var incarnation = ++_incarnation;
        _disk = state.Disk;
        _applied = state.Applied;
        _digest = new StateDigest(state.Applied.Index, state.Digest!.Value);
        _tail = new LogTail(_options.TailBytes, state.Log.LastIndex);
        _batches = new AppendBatchSource(_tail, store, _options.BatchBytes);
        Writes.Disk = _disk;
        _identity.UpdateLineage(state.Cluster);
        if (incarnation == 1)
        {
            _identity.YieldUntilChecked(state);
            _identity.HoldsBootstrap = _mode.HoldsBootstrap && state.Cluster is null;
        }

        var options = _replicaOptions with { StopsTime = StopsTime, MaxLevel = _cluster.MaxLevel, MinLevel = _cluster.MinLevel };
        _replica = new Replica(options, state with { SaveFailed = saveFailed, Yields = _identity.Obstacle }, Now);
        _store = store;
        store.KeepAfter(Volatile.Read(ref _keepLogAfter));
        _storage.Start(new StoreCallbacks
        {
            DigestEvery = _options.DigestEvery,
            Report = PostForIncarnation(incarnation),
            SaveTook = took => SaveCompleted?.Invoke(took),
            Applied = (entries, digests) => PostTo(incarnation, () => OnApplied(entries, digests)),
            Failed = cause => PostTo(incarnation, () => OnStoreFailed(cause)),
        });
    }

    private ReplicaOptions ReplicaOptionsOf(NodeOptions node) => new()
    {
        Name = _name,
        Address = new NodeAddress(node.PublicUrl, node.PeerUrl),
        Voters = _cluster.VoterNames,
        Heartbeat = _options.Heartbeat,
        ElectionSilence = _options.ElectionSilence,
        QuorumTimeout = _options.QuorumTimeout,
        CampaignLimit = _options.CampaignLimit,
        SaveLimit = _options.SaveLimit,
        MaxEntryBytes = _options.MaxEntryBytes,
        WindowBatches = _options.WindowBatches,
        WindowBytes = (long)_options.BatchBytes * FullBatchesInWindow,
        DigestEvery = _options.DigestEvery,
        SnapshotPin = _options.SnapshotPin,
        KeepsSlowLeader = _options.KeepSlowLeader,
        ReplaceAfter = _cluster.ReplaceDisks == DiskReplacement.Automatic ? _options.ReplaceAfter : null,
        Lease = _leaseOptions.Rules,
    };

    /// <summary>Stops the replica. Peers get no reply and ask again, and the status shows that this node does not lead.</summary>
    private void StopReplica(string why)
    {
        _incarnation++; // also without a replica, so that none starts with a store that is being opened
        if (_replica is null)
        {
            return;
        }

        if (!_draining)
        {
            _leaderFinder.Begin(_replica.View);
        }

        _lastView = _replica.View with
        {
            Role = Role.Follower,
            Leader = null,
            LeaderAddress = null,
            LeaderHeard = false,
            Serving = false,
            Freshness = null,
            Confirmation = null,
            Lease = new LeaseView(_lease is null ? LeaseState.NotConfigured : LeaseState.None, Token: null),
            Followers = [],
            Refusal = why,
        };
        if (_replica.View.Lease is { State: LeaseState.Held, Token: { } token })
        {
            _lease!.Release(token);
        }

        _replica = null;
        _snapshots.Drop();
        _peerRequests.ReplyToNobody();
    }

    /// <summary>Ends the process with an error, and writes nothing more, because a safety rule was broken or the loop hit a bug.</summary>
    private void Halt(string alarm, Exception? cause)
    {
        _log.Halted(alarm, cause);
        _status.LastError = alarm;
        _draining = true;
        StopReplica(alarm);
        _ = CloseStore();
        Environment.ExitCode = ExitCode;
        _lifetime.StopApplication();
    }

    /// <inheritdoc cref="StorageThread.Stop"/>
    private Task CloseStore()
    {
        _store = null;
        return _storage.Stop();
    }
}
