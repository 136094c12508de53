using RestReplicas.Protocol.Tests.Simulation.Checks;

namespace RestReplicas.Protocol.Tests.Simulation;

/// <summary>What the service's loop, its storage, its peers and its lease do with effects, here against a simulated cluster.</summary>
internal sealed partial class SimNode
{
    private void Execute(Effect effect)
    {
        switch (effect)
        {
            case Save save: QueueSave(save); break;
            case Send send: Exchange(send); break;
            case Reply reply when _pendingRequests.Remove(reply.Correlation, out var answer): answer(reply.Response); break;
            case Apply when _replica is null: throw new InvalidOperationException("a replica that has ended applies nothing");
            case Apply apply: _applyThrough = apply.Through; ApplySome(); break;
            case Proposed proposed: _writes[proposed.First.Index] = (proposed.First, _proposing!); cluster.Positions.Add(proposed.First); break;
            case NotProposed: _proposing!(WriteOutcome.NotLeader, default); break;
            case ReadConfirmed read: WhenApplied(read.Index, TakeRead(read.Id)); break;
            case ReadFailed read: TakeRead(read.Id)(-1); break;
            case TransferRefused or ConfigurationRefused: break;
            case HandsOver(_, var why): HandoverReason = why; cluster.Observer.Count(Observer.DegradedLeaders); break;
            case ConfigurationChanged: cluster.Observer.Count("changes of voters"); break;
            case LeaseCall call: CallRedis(call); break;
            case Trim trim: _log.Trim(trim.Through); Disk.Trim(trim.Through); cluster.Observer.Count("trims"); break;
            case Protocol.TakeSnapshot: TakeSnapshot(); break;
            case DropSnapshot: _snapshot = null; break;
            case FetchSnapshot fetch: Fetch(fetch); break;
            case DropFetch: _fetch = null; break;
            case InstallSnapshot install: Install(install); break;
            case MarkDamaged: Disk.IsMarkedDamaged = true; cluster.Observer.Count("damages noticed"); break;
            case QuarantineDisk: Stop(); Wipe(replacement: true); StartSoon(); cluster.Observer.Count("disks set aside"); break;
            case Probe probe: cluster.Probe(this, probe.Peer, () => Later(cluster.Random.Delay(1), () => Step(new ConnectionRefused(probe.Peer)))); break;
            default: throw new InvalidOperationException($"unexpected effect {effect}");
        }
    }

    private Action<long> TakeRead(long id) =>
        _reads.Remove(id, out var done) ? done : throw new InvalidOperationException("answered twice");

    private void WhenApplied(long index, Action<long> done)
    {
        if (_state.Applied >= index)
        {
            done(_state.Applied);
        }
        else
        {
            _whenApplied.Add((index, () => done(_state.Applied)));
        }
    }

    private void QueueSave(Save save)
    {
        _log.Write(save with { Entries = [] });
        foreach (var entry in save.Entries)
        {
            cluster.Observer.Appended(this, entry, PositionAt(_log.Last));
            Releases.Saving(this, entry);
            _log.Write(new(0, null, null, [entry]));
            if (entry.Kind == EntryKind.Configuration && View.Role == Role.Leader)
            {
                cluster.Releases.Configured(_log.Configurations.Count > 1 ? _log.Configurations[^2].Configuration : null, _log.Configurations[^1].Configuration);
            }
        }

        Disk.QueuedSaves.Enqueue(save);
        SaveSome();
    }

    /// <summary>Group commit: everything asked for by now goes in one sync.</summary>
    private void SaveSome()
    {
        if (Disk.Busy || Disk.QueuedSaves.Count == 0)
        {
            return;
        }

        Disk.Busy = true;
        var group = Disk.QueuedSaves.Count;
        var applied = Disk.Applied;
        var fails = cluster.SaveFails();
        Later(cluster.SaveTime() + SyncDelay, () =>
        {
            if (fails)
            {
                Stop();
                Start(saveFailed: true);
                return;
            }

            var ticket = 0L;
            for (var i = 0; i < group; i++)
            {
                var save = Disk.QueuedSaves.Dequeue();
                Disk.Write(save, cluster.Observer);
                ticket = save.Ticket;
            }

            Disk.Busy = false;
            Disk.Synced(applied);
            Step(new Saved(ticket));
            SaveSome();
        });
    }

    private void ApplySome()
    {
        if (_applying || _outOfSpace || _state.Applied >= _applyThrough)
        {
            return;
        }

        _applying = true;
        Later(cluster.Random.Delay(0.5), () =>
        {
            _applying = false;
            var through = Math.Min(_applyThrough, _state.Applied + 1 + cluster.Random.Next(8));
            List<StateDigest> digests = [];
            while (_state.Applied < through)
            {
                ApplyNext();
                if (_state.Applied == through || _state.Applied % cluster.DigestEvery == 0)
                {
                    digests.Add(_state.StateDigest);
                }
            }

            Disk.Applied = _state.Applied;
            Step(new Applied(_state.Applied, digests));
            if (IsRunning)
            {
                Step(cluster.BoundsAt(_state.Applied));
            }

            foreach (var (_, act) in _whenApplied.Where(w => w.Index <= _state.Applied).ToList())
            {
                act();
            }

            _whenApplied.RemoveAll(w => w.Index <= _state.Applied);
            ApplySome();
        });
    }

    private void ApplyNext()
    {
        // Read from the disk, not from memory, because an applied entry must be saved.
        var entry = Disk.Log[_state.Applied + 1];
        var effect = _state.Apply(entry);
        cluster.Observer.Applied(this, entry, effect, _state);
        if (_writes.Remove(entry.Index, out var write))
        {
            write.Done(write.Position == entry.Position ? WriteOutcome.Applied : WriteOutcome.Lost, write.Position);
        }
    }

    private void Exchange(Send send)
    {
        if (send.IsBatch)
        {
            SendBatch(send);
        }
        else
        {
            Exchange(send, send.Request, isStreamed: false);
        }
    }

    /// <summary>Unlike a real stream, this one may also lose, repeat or reorder single batches, and report them late.</summary>
    private void SendBatch(Send send)
    {
        var append = (AppendRequest)send.Request;
        var entries = send.HasEntries ? Batch(append.Previous.Index, send.Through) : [];
        var bytes = entries.Sum(entry => entry.Payload.Length + 1);
        if (_window.Sent(send, bytes) > 2)
        {
            cluster.Observer.Count(Observer.PipelinedBatches);
        }

        if (entries.Count == 0)
        {
            cluster.Observer.Count(Observer.EmptyBatches);
        }

        var isStreamed = send.Follows || cluster.HasStream();
        Exchange(send, append with { Entries = entries }, isStreamed);
        if (isStreamed)
        {
            Later(cluster.Random.Delay(0.2), () =>
            {
                _window.Streamed(send);
                Step(new BatchStreamed(send.To, send.Sequence, append.Previous.Index + entries.Count, bytes));
            });
        }
    }

    private void Exchange(Send send, Request request, bool isStreamed)
    {
        var process = Process;
        cluster.Exchange(this, send.To, request, isStreamed, response => IfSameProcess(process, () =>
        {
            _window.Ended(send);
            var isLost = response is null || cluster.Releases.Drops(this, response.Header);
            Step(isLost ? new RequestFailed(send.To, send.Sequence) : new ResponseReceived(send.To, send.Sequence, response!));
        }));
    }

    private List<Entry> Batch(long after, long through) =>
        _log.Range(after, Math.Min((int)(through - after), 1 + cluster.Random.Next(cluster.MaxBatchEntries)));

    public void ReceiveRequest(Request request, Action<Response> answer)
    {
        if (cluster.Releases.Drops(this, request.Header))
        {
            return;
        }

        _pendingRequests.Add(++_numbers, answer);
        Step(new RequestReceived(_numbers, request));
    }

    private void CallRedis(LeaseCall call)
    {
        var started = Now.Clock;
        Later(cluster.Random.Delay(1), () =>
        {
            if (cluster.Redis.Execute(call, name.Value, started) is { } answer)
            {
                Later(answer is LeaseResponse.Unknown ? cluster.Random.Milliseconds(200, 400) : cluster.Random.Delay(1), () => Step(answer));
            }
        });
    }
}
