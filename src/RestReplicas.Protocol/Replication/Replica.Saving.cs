namespace RestReplicas.Protocol;

/// <summary>
/// Delays replies until what they promise is on disk, and applies committed entries (PROTOCOL.md, What is on disk and Disks that fail).
/// Saves are asynchronous and complete in order.
/// </summary>
public sealed partial class Replica
{
    private readonly List<DelayedReply> _delayedReplies = [];
    private long _applyRequested;

    /// <summary>Whether no save has succeeded since the last one failed.</summary>
    private bool _saveFailed;

    private PendingSaves Saves => _local.Saves;

    private void OnSaved(long ticket)
    {
        _local.Machine.RecordSave(Clock - (Saves.OldestSince ?? Clock));
        Saves.Complete(ticket);
        _saveFailed = false;
        foreach (var delayed in _delayedReplies)
        {
            if (delayed.Ticket <= Saves.CompletedTicket)
            {
                SendReply(delayed);
            }
        }

        _delayedReplies.RemoveAll(delayed => delayed.Ticket <= Saves.CompletedTicket);
        OnVoteSaved();
    }

    /// <summary>Sends a reply once the save that it depends on is complete, or refuses the request if the term has changed.</summary>
    private void ReplyWhenSaved(long ticket, long correlation, Func<Response> createResponse)
    {
        var delayed = new DelayedReply(ticket, _local.Term, correlation, createResponse);
        if (ticket <= Saves.CompletedTicket)
        {
            SendReply(delayed);
        }
        else
        {
            _delayedReplies.Add(delayed);
        }
    }

    private void SendReply(DelayedReply delayed)
    {
        if (delayed.Term == _local.Term)
        {
            Emit(new Reply(delayed.Correlation, delayed.CreateResponse()));
        }
        else
        {
            Refuse(delayed.Correlation, RequestRefusal.OlderTerm);
        }
    }

    private void OnApplied(long index, IReadOnlyList<StateDigest> digests)
    {
        Ensure.That(
            index >= _local.Applied && index <= _applyRequested, "the applied index never decreases, and stays within what was requested");
        _local.Applied = index;
        RecordApplyProgress();
        _staleness.Advance(index);
        _local.Integrity.Record(digests);
    }

    private void RecordApplyProgress() => _local.ApplyStalledSince = _local.Applied < _applyRequested ? Clock : null;

    /// <summary>Applies only entries that are committed and also on this disk, so that state never has to be undone.</summary>
    private void RequestApply()
    {
        var through = Math.Min(_local.Commit, Saves.SavedIndex);
        if (through > _applyRequested && !_local.Integrity.IsDamaged && !_ended)
        {
            _applyRequested = through;
            _local.ApplyStalledSince ??= Clock;
            Emit(new Apply(through));
        }
    }

    /// <summary>Finds out whether a disk that has failed works again, by saving the term and vote once more.</summary>
    private void RetryFailedSave()
    {
        if (_saveFailed && Saves.LastTicket == Saves.CompletedTicket)
        {
            _local.SaveTerm();
        }
    }

    /// <summary>
    /// Saves the term again if there is no leader and entries wait for disk space. If that save fails, the node restarts without the
    /// entries. Otherwise they would make it refuse every candidate that lacks them, while it cannot campaign itself.
    /// </summary>
    private void GiveUpEntriesWithoutSpace()
    {
        var isSavingTerm = _local.TermTicket > Saves.CompletedTicket;
        if (_local.Machine.IsOutOfSpace && !HasRecentLeader && Saves.SavedIndex < Log.LastIndex && !isSavingTerm)
        {
            _local.RaiseTerm(_local.Term, _local.VotedFor);
        }
    }

    /// <summary>
    /// Records whether the disk is full. A full disk ends leadership or a campaign, because the node cannot answer writes.
    /// </summary>
    private void OnOutOfSpace(bool isOut)
    {
        _local.Machine.IsOutOfSpace = isOut;
        if (isOut && Role != Role.Follower)
        {
            _leader?.OrderCampaign();
            BecomeFollower(_local.Term, "its disk is full");
        }
    }

    private readonly record struct DelayedReply(long Ticket, Term Term, long Correlation, Func<Response> CreateResponse);
}
