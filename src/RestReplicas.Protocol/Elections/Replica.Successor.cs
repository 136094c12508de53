namespace RestReplicas.Protocol;

/// <summary>The successor's part of a leadership transfer. <c>Leader.Transfer.cs</c> has the leader's part.</summary>
public sealed partial class Replica
{
    /// <summary>The last term in which this node obeyed an order to campaign.</summary>
    private Term _orderObeyedIn;

    /// <summary>Campaigns without a lease and without pre-votes, if the order is recent and comes from this node's leader.</summary>
    private void OnTransferRequest(long correlation, TransferRequest order)
    {
        var obeys = order.Header.Term == _local.Term
            && KnownLeader?.Name == order.Header.From
            && KnownLeader.Disk == order.Header.Disk
            && _orderObeyedIn != _local.Term
            && Log.Last >= order.Last
            && order.Stamp.Nonce == _local.Nonce
            && Clock - order.Stamp.At.Clock <= order.Within
            && CanCampaign
            && !_local.Integrity.IsDamaged;
        Emit(new Reply(correlation, new TransferResponse(Header, Wall, obeys)));
        if (obeys)
        {
            _orderObeyedIn = _local.Term;
            _lease.Inherit();
            VoteForSelf(BecomeCandidate(leaseToReplace: null, ordered: true));
        }
    }
}
