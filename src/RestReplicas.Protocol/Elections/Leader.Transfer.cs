namespace RestReplicas.Protocol;

/// <summary>Leadership transfer (dissertation §3.10): for a shutdown, at an operator's request, or because of this machine.</summary>
internal sealed partial class Leader
{
    public const string NotLeading = "This node does not lead.";

    /// <summary>The transfer in progress; null if there is none.</summary>
    public Handover? Transfer { get; private set; }

    /// <summary>
    /// Whether new writes must wait for the next leader. A leader that is low on space holds them back as soon as it has a successor,
    /// because they could use up its reserve before the transfer begins.
    /// </summary>
    public bool HoldsWrites => Transfer is not null || (_local.Machine.IsStorageLow && BetterLeader is not null);

    private Progress? BetterLeader => Transfer is null && Serving ? Slowness.FindBetterLeader() : null;

    /// <summary>Returns the reason if no transfer can start, and otherwise null.</summary>
    /// <param name="to">Null for the best successor.</param>
    public string? TryStartTransfer(NodeName? to)
    {
        if (!Serving)
        {
            return NotLeading;
        }

        if (to == _local.Name)
        {
            return $"{to} leads already.";
        }

        if (Transfer is not null)
        {
            return $"Leadership is being handed to {Transfer.To} already.";
        }

        if (BestSuccessor(Followers.All.Where(f => to is null || f.Name == to)) is not { } successor)
        {
            return to is null ? "No voter answers." : $"{to} is not a voter, or does not answer.";
        }

        StartTransfer(successor, machineFault: null);
        return null;
    }

    /// <summary>Orders a healthy voter to campaign before this leader steps down, so that nobody waits for an election timeout.</summary>
    public void OrderCampaign()
    {
        if (BestSuccessor(Followers.All) is { } best)
        {
            var order = new TransferRequest(_local.Header, _local.PositionAt(best.Match), best.Stamp!.Value, Options.ElectionSilence);
            _local.Send(best.Name, order);
        }
    }

    public void OnTransferResponse(long sequence, TransferResponse response)
    {
        if (Transfer?.Order == sequence && !response.Obeyed)
        {
            Transfer = null;
        }
    }

    /// <summary>Good successors come first, then quick ones that stand back; among equals, the one with the most entries.</summary>
    private Progress? BestSuccessor(IEnumerable<Progress> candidates) =>
        candidates.Where(Followers.IsHealthy).MaxBy(f => (Slowness.IsWell(f), Slowness.IsQuick(f), f.Match));

    private void StartTransfer(Progress successor, string? machineFault)
    {
        Transfer = new(successor.Name, _local.Clock + Options.ElectionSilence, machineFault);
        successor.RequiredIndex = Log.LastIndex;
    }

    /// <summary>
    /// Orders the successor to campaign, once everything in the log is applied and the successor has all of it. If the reason is this
    /// leader's slow machine or full disk, it waits only for the successor. If that does not win in time, this leader accepts writes again.
    /// </summary>
    private void OrderTransfer()
    {
        if (Transfer is { Order: null } transfer
            && (_local.Applied == Log.LastIndex || transfer.MachineFault is not null)
            && Followers.Find(transfer.To) is { Stamp: { } stamp } successor
            && successor.Match == Log.LastIndex)
        {
            transfer.Order = _local.Send(transfer.To, new TransferRequest(_local.Header, Log.Last, stamp, transfer.Until - _local.Clock));
        }
    }

    /// <summary>Hands over if this machine is slow or its disk full, and another voter has been much better off for a while.</summary>
    private void HandOverIfSick()
    {
        var successor = BetterLeader;
        if (!Slowness.IsHandoverDue(successor))
        {
            return;
        }

        var why = Slowness.Describe(successor) + (WasOrdered ? $" Leadership had been transferred to {_local.Name}." : "");
        _local.Machine.NextHandoverAt = _local.Clock + (Options.ElectionSilence * 10);
        StartTransfer(successor, why);
        _local.Emit(new HandsOver(successor.Name, why));
    }

    /// <summary>
    /// A leader with damaged state or without a vote steps down once a healthy voter has its whole log. Until then it leads, but serves
    /// no requests, because its log may be the only complete one. Returns the reason if it steps down now.
    /// </summary>
    private string? TryLeaveUnfit()
    {
        var isFit = !_local.Integrity.IsDamaged && _local.IsVoter;
        if (isFit || !Followers.All.Any(f => Followers.IsHealthy(f) && f.Match == Log.LastIndex))
        {
            return null;
        }

        OrderCampaign();
        return _local.Integrity.Damage is { } damage ? $"its state is damaged: {damage}" : "it is no longer a voter";
    }
}

/// <param name="MachineFault">The fault of the leader's machine; null if that is not the reason for the transfer.</param>
internal sealed record Handover(NodeName To, TimeSpan Until, string? MachineFault)
{
    /// <summary>The sequence number of the order to campaign; null if it was not sent yet.</summary>
    public long? Order { get; set; }
}
