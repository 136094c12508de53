namespace RestReplicas.Protocol;

/// <summary>Leadership transfer (dissertation §3.10), for a shutdown, an upgrade or at an operator's request.</summary>
public sealed partial class Replica
{
    private Handover? _transfer;
    private Term _orderObeyedIn;

    private void OnTransfer(NodeName? to)
    {
        var successor = _followers.Values.Where(f => (to is null || f.Name == to) && IsHealthy(f)).MaxBy(RankAsSuccessor);
        var why = successor switch
        {
            _ when !Serving => "This node does not lead.",
            _ when to == _options.Name => $"{to} leads already.",
            _ when _transfer is { } under => $"Leadership is being handed to {under.To} already.",
            null => to is null ? "No voter answers." : $"{to} is not a voter, or does not answer.",
            _ => null,
        };
        if (why is not null)
        {
            Emit(new TransferRefused(why));
            return;
        }

        StartTransfer(successor!, machineTrouble: null);
    }

    private void StartTransfer(Progress successor, string? machineTrouble)
    {
        _transfer = new(successor.Name, _now.Clock + _options.ElectionSilence, machineTrouble);
        successor.RequiredIndex = _log.LastIndex;
    }

    /// <summary>
    /// A leader that is about to step down orders a healthy voter to campaign, so that nobody has to wait for an election timeout.
    /// </summary>
    private void OrderCampaign()
    {
        if (_followers.Values.Where(IsHealthy).MaxBy(RankAsSuccessor) is { } best)
        {
            SendTo(best.Name, new TransferRequest(Header, PositionAt(best.Match), best.Stamp!.Value, _options.ElectionSilence));
        }
    }

    /// <summary>Good successors come first, then quick ones that stand back; among equals, the one with the most entries.</summary>
    private (bool IsWell, bool IsQuick, long Match) RankAsSuccessor(Progress follower) =>
        (IsWell(follower), IsQuick(follower), follower.Match);

    /// <summary>A follower can take over if it counts for majorities, has replied recently, and its state is not damaged.</summary>
    private bool IsHealthy(Progress follower) =>
        Counts(follower) && !follower.Damaged && follower.DigestMismatch is null && _now.Clock - follower.AnsweredAt < _options.QuorumTimeout;

    /// <summary>
    /// Orders the successor to campaign, once everything in the log is applied and the successor has all of it. If the reason is this leader's slow
    /// machine or full disk, it waits only for the successor. If the successor does not win in time, this leader accepts writes again.
    /// </summary>
    private void OrderTransfer()
    {
        if (_transfer is { Order: null } transfer
            && (_applied == _log.LastIndex || transfer.MachineTrouble is not null)
            && _followers[transfer.To] is { Stamp: { } stamp } successor
            && successor.Match == _log.LastIndex)
        {
            transfer.Order = SendTo(transfer.To, new TransferRequest(Header, _log.Last, stamp, transfer.Until - _now.Clock));
        }
    }

    private void OnTransferResponse(long sequence, TransferResponse response)
    {
        if (_transfer?.Order == sequence && !response.Obeyed)
        {
            _transfer = null;
        }
    }

    private void OnTransferRequest(long correlation, TransferRequest order)
    {
        var obeys = _role == Role.Follower
            && order.Header.Term == _term
            && _leader == order.Header.From
            && _leaderDisk == order.Header.Disk
            && _orderObeyedIn != _term
            && _log.Last >= order.Last
            && order.Stamp.Nonce == _nonce
            && _now.Clock - order.Stamp.At.Clock <= order.Within
            && CanCampaign
            && _damaged is null;
        Emit(new Reply(correlation, new TransferResponse(Header, _now.Wall, obeys)));
        if (obeys)
        {
            _orderObeyedIn = _term;
            _predecessorsToken = _otherToken?.Token;
            BecomeCandidate(leaseToReplace: null, ordered: true);
            VoteForSelf(_campaign!);
        }
    }

    /// <param name="MachineTrouble">The fault of this leader's machine; null if that is not the reason for the transfer.</param>
    private sealed record Handover(NodeName To, TimeSpan Until, string? MachineTrouble)
    {
        /// <summary>The sequence number of the order to campaign; null if it was not sent yet.</summary>
        public long? Order { get; set; }
    }
}
