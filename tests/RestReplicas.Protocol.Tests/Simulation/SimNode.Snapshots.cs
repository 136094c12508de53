namespace RestReplicas.Protocol.Tests.Simulation;

/// <summary>Snapshots, and damage that calls for them.</summary>
internal sealed partial class SimNode
{
    private SimSnapshot? _snapshot;
    private FetchSnapshot? _fetch;
    private SimSnapshot? _fetched;
    private bool _evident;
    private bool _offerAgrees;
    private bool _fetchAgrees;

    /// <summary>Damages the applied state. If the damage is evident, a row does not match its hash.</summary>
    public void Damage(bool evident)
    {
        Disk.IsCorrupt = true;
        _evident = evident;
        if (IsRunning)
        {
            _state.Corrupt();
            if (evident)
            {
                NoticeDamage();
            }
        }
    }

    private void NoticeDamage() => Later(cluster.Random.Delay(500), () =>
    {
        if (Disk.IsCorrupt)
        {
            Step(new StateDamaged("a row does not match its hash"));
        }
    });

    private void TakeSnapshot() => Later(cluster.Random.Delay(50), () =>
    {
        _snapshot = null;
        if (Disk.IsCorrupt && _evident)
        {
            // Every row is checked as it is copied.
            Step(new StateDamaged("a row does not match its hash"));
            Step(new SnapshotNotTaken());
            return;
        }

        if (cluster.SnapshotFails())
        {
            Step(new SnapshotNotTaken());
            return;
        }

        cluster.Observer.Count("snapshots taken");
        var at = PositionAt(_state.Applied);
        var info = new Snapshot(cluster.Random.Id(), at, 1000, "", _state.StateDigest.Digest);
        _snapshot = new(info, Disk.Log.CopyThrough(at.Index, at.Index), _state.Copy());
        Step(new SnapshotTaken(info));
    });

    /// <summary>Fetches a snapshot. The transfer fails if the link is cut or the sender is gone when the last part is due.</summary>
    private void Fetch(FetchSnapshot fetch)
    {
        _fetch = fetch;
        _fetchAgrees = _offerAgrees;
        Later(cluster.Random.Delay(100), () =>
        {
            if (_fetch == fetch)
            {
                _fetched = cluster.FindSnapshot(fetch.From, this, fetch.Snapshot.Id);
                Step(_fetched is null ? new SnapshotNotFetched(fetch.Snapshot.Id) : new SnapshotFetched(fetch.Snapshot));
            }
        });
    }

    public SimSnapshot? SnapshotOf(Guid id) => _snapshot is { } snapshot && snapshot.Info.Id == id ? snapshot : null;

    private void Install(InstallSnapshot install)
    {
        var fetched = _fetched!;
        cluster.Observer.Installing(this, fetched, View, repairs: Disk.IsMarkedDamaged, _fetchAgrees);
        cluster.Observer.Count(View.Leader == _fetch!.From ? "snapshots of the leader" : "snapshots of an earlier leader");
        Stop();
        if (!cluster.SnapshotFails())
        {
            Disk.Install(fetched, install.Hard, install.KeepsLog, cluster.Observer);
        }

        // Else the power went before the pointer to the new generation was written.
        StartSoon();
    }

    private void StartSoon() => cluster.Schedule.In(cluster.Random.Delay(50), () =>
    {
        if (!IsRunning)
        {
            Start();
        }
    });
}
