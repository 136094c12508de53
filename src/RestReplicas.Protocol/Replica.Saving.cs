namespace RestReplicas.Protocol;

/// <summary>
/// Saves entries, term and vote, delays replies until they are on disk, and applies committed entries (PROTOCOL.md, What is on
/// disk). Saves are asynchronous and complete in order.
/// </summary>
public sealed partial class Replica
{
    private readonly PendingSaves _saves;
    private readonly List<DelayedReply> _delayedReplies = [];
    private long _termTicket;
    private long _applyRequested;
    private bool _saveFailed;

    private void RaiseTerm(Term term, DiskId? votedFor)
    {
        (_term, _votedFor) = (term, votedFor);
        _termTicket = RequestSave(hard: true, removeFrom: null, []);
    }

    private long RequestSave(bool hard, long? removeFrom, IReadOnlyList<Entry> entries)
    {
        var ticket = _saves.Request(removeFrom, _log.LastIndex, _now.Clock);
        Emit(new Save(ticket, hard ? new(_term, _votedFor) : null, removeFrom, entries));
        return ticket;
    }

    private void AppendToLog(Entry entry)
    {
        _log.Append(entry.Position);
        if (entry.Timestamp > _time.At(_now.Clock))
        {
            _time = new(entry.Timestamp, _now.Clock);
        }

        if (entry.Kind == EntryKind.Configuration)
        {
            var configuration = ClusterConfiguration.Decode(entry.Payload.Span, _options.MaxLevel);
            Ensure.That(configuration.Level >= (_configurations.InForce?.Level ?? 0), "the level never falls along a log");
            _configurations.Append(entry.Index, configuration);
            _cluster ??= configuration.Cluster;
            Ensure.That(_cluster == configuration.Cluster, "a log belongs to one cluster");
        }
    }

    private void OnSaved(long ticket)
    {
        _diskDelay.Add(_now.Clock - (_saves.OldestSince ?? _now.Clock), _now.Clock);
        _saves.Complete(ticket);
        _saveFailed = false;
        for (var i = 0; i < _delayedReplies.Count; i++)
        {
            if (_delayedReplies[i].Ticket <= _saves.CompletedTicket)
            {
                SendReply(_delayedReplies[i]);
            }
        }

        _delayedReplies.RemoveAll(d => d.Ticket <= _saves.CompletedTicket);
        OnVoteSaved();
    }

    /// <summary>Sends a reply once the save that it depends on is complete, or refuses the request if the term has changed.</summary>
    private void ReplyWhenSaved(DelayedReply delayed)
    {
        if (delayed.Ticket <= _saves.CompletedTicket)
        {
            SendReply(delayed);
        }
        else
        {
            _delayedReplies.Add(delayed);
        }
    }

    private void SendReply(DelayedReply delayed) => Emit(new Reply(
        delayed.Correlation,
        delayed.Term == _term
            ? delayed.CreateResponse()
            : new RefusedResponse(Header, _now.Wall, RequestRefusal.OlderTerm)));

    private void OnApplied(long index, IReadOnlyList<StateDigest> digests)
    {
        Ensure.That(index >= _applied && index <= _applyRequested, "the applied index never decreases, and stays within what was requested");
        _applied = index;
        _staleness.Advance(index);
        RecordDigests(digests);
    }

    /// <summary>Applies only entries that are committed and also on this disk, so that state never has to be undone.</summary>
    private void RequestApply()
    {
        var through = Math.Min(_commit, _saves.SavedIndex);
        if (through > _applyRequested && _damaged is null)
        {
            _applyRequested = through;
            Emit(new Apply(through));
        }
    }

    private readonly record struct DelayedReply(long Ticket, Term Term, long Correlation, Func<Response> CreateResponse);
}
