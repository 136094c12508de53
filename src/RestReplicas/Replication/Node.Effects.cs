using RestReplicas.Replication.Peers.Transport;
using RestReplicas.Storage;
using RestReplicas.Storage.State;
using RestReplicas.Storage.Writer;

namespace RestReplicas.Replication;

/// <summary>Executes the effects of the replica, in order. Nothing here blocks.</summary>
public sealed partial class Node
{
    /// <summary>The maximum number of peers of other clusters that are remembered, so that each is logged only once.</summary>
    private const int MaxOtherClusterPeers = 64;

    private readonly HashSet<NodeName> _otherClusterPeers = [];
    private LogTail _tail = null!;
    private AppendBatchSource _batches = null!;
    private DiskId _disk;
    private int _leaseResponsesDue;
    private volatile bool _probing;

    private void Execute(Effect effect)
    {
        switch (effect)
        {
            case Save save:
                StartSave(save);
                break;
            case Apply(var through):
                _storage.Apply(through, isFollower: _replica?.IsLeader != true);
                break;
            case Trim(var through):
                _store!.Trim(through);
                break;
            case TakeSnapshot:
                _snapshots.Take(PostForIncarnation(_incarnation));
                break;
            case DropSnapshot:
                _snapshots.Drop();
                break;
            case FetchSnapshot fetch:
                _fetcher.Fetch(fetch, PostForIncarnation(_incarnation));
                break;
            case DropFetch:
                _fetcher.Drop();
                break;
            case InstallSnapshot install:
                Install(install);
                break;
            case QuarantineDisk(var why):
                SwitchDatabase(why, () => _directory.Quarantine(why));
                break;
            case MarkDamaged damage:
                OnDamaged(damage);
                break;
            case Send send:
                SendToPeer(send);
                break;
            case Reply(var correlation, var response):
                ReplyToPeer(correlation, response);
                break;
            case ReadConfirmed(var id, var index):
                _reads.Confirmed(id, index, _applied.Index);
                break;
            case ReadFailed(var id):
                _reads.Failed(id, _now.Clock);
                break;
            case LeaseCall call:
                CallLease(call);
                break;
            case HandsOver(var to, var why):
                _log.HandsOver(_name, to, why);
                HandoverStarted?.Invoke(to, why);
                break;
            case Probe(var peer):
                TryProbe(peer);
                break;
            default:
                throw new InvariantBrokenException($"effect {effect.GetType().Name} is known");
        }
    }

    private void StartSave(Save save)
    {
        // Step 4: the write goes to this node's disk.
        _peers.Traces.Logged();
        _tail.Take(save);

        // Votes and clients' writes do not wait for space. The restart after a failed save drops the entries in their way.
        _storage.Enqueue(save, waitsForSpace: save.Hard is null && !View.Serving);
    }

    private void OnDamaged(MarkDamaged damage)
    {
        _status.LastError = $"The state here is damaged: {damage.Why}";
        _log.StateDamaged(damage.Why);
        _store!.Repairs.MarkDamaged(damage);
    }

    private void SendToPeer(Send send)
    {
        if (send is { Request: AppendRequest heartbeat, IsBatch: false } && Status.Leads)
        {
            var time = Status.View.Time.At(NodeClock.Elapsed);
            ExpiryClock.RecordHeartbeat(time);
            send = send with { Request = heartbeat with { Time = time } };
        }

        // Step 5: the write goes to the followers.
        var batches = _batches;
        var era = batches.Era;
        _peers.Send(
            send,
            fill: append => Fill(batches, append, send.Through, era),
            answer: PostForIncarnation(_incarnation),
            fillOnThreadPool: !batches.IsInMemory(send));
    }

    /// <summary>Runs on the sending task. Returns null if the entries cannot be read here, which is no failure of the follower.</summary>
    private AppendRequest? Fill(AppendBatchSource batches, AppendRequest append, long through, int era)
    {
        try
        {
            return batches.Fill(append, through, era);
        }
        catch (Exception e)
        {
            if (e is DamagedEntryException damaged)
            {
                RepairEntry(damaged.Index);
            }

            _log.BatchUnreadable(append.Previous, e);
            ReportError($"The entries after {append.Previous} cannot be read: {e.Message}");
            return null;
        }
    }

    private Action<Input> PostForIncarnation(int incarnation) => input => PostTo(incarnation, () => Step(input));

    private void OnPeerRequest(RequestReceived received)
    {
        if (_replica is null || (received.Request is VoteRequest && _identity.Related.IsReplaced(View.Configuration?.Cluster)))
        {
            ReplyToPeer(received.Correlation, null);
        }
        else
        {
            Step(received);
            JoinCheckpoint(isLimited: received.Request is AppendRequest { Header.Machine.Load.LimitsClients: true });
        }
    }

    /// <summary>Step 7: entries were applied, and are visible to readers.</summary>
    private void OnApplied(IReadOnlyList<AppliedEntry> entries, IReadOnlyList<StateDigest> digests)
    {
        _applied = entries[^1].Position;
        _digest = digests[^1];
        Step(new Applied(_applied.Index, digests));
        foreach (var entry in entries)
        {
            Writes.Applied(entry, View);
        }
    }

    private void ReplyToPeer(long correlation, Response? response)
    {
        if (_peerRequests.Reply(correlation, response) is not { } peer)
        {
            return;
        }

        if (response is not RefusedResponse { Why: RequestRefusal.OtherCluster })
        {
            _otherClusterPeers.Remove(peer);
        }
        else if (_otherClusterPeers.Count < MaxOtherClusterPeers && _otherClusterPeers.Add(peer))
        {
            _log.OtherClusterRefused(peer);
            _status.LastError = $"{peer} belongs to another cluster.";
        }
    }

    private void CallLease(LeaseCall call)
    {
        if (call is LeaseCall.Release(var token))
        {
            _lease!.Release(token);
            return;
        }

        _leaseResponsesDue++;
        var incarnation = _incarnation;
        _lease!.Enqueue(call, answer => Post(() => HandleLeaseResponse(incarnation, answer)));
    }

    private void HandleLeaseResponse(int incarnation, LeaseResponse answer)
    {
        _leaseResponsesDue--;
        if (incarnation == _incarnation)
        {
            Step(answer);
        }
        else if (answer is LeaseResponse.Granted(var token, _))
        {
            // The replica that requested the lease has stopped.
            _lease!.Release(token);
        }
    }

    /// <summary>
    /// Tells the replica if a peer refuses connections. Runs one probe at a time; the replica asks again at the next heartbeat.
    /// </summary>
    private void TryProbe(NodeName peer)
    {
        if (!_probing && _peers.UrlOf(peer) is { } url)
        {
            _probing = true;
            var limit = _options.Heartbeat * 2;
            var answer = PostForIncarnation(_incarnation);
            _ = Task.Run(async () =>
            {
                if (await PeerProbe.Connect(url, limit) == SocketError.ConnectionRefused)
                {
                    answer(new ConnectionRefused(peer));
                }

                _probing = false;
            });
        }
    }
}
