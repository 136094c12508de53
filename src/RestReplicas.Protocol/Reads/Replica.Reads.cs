namespace RestReplicas.Protocol;

/// <summary>Linearizable reads: a leader confirms them, and a follower asks its leader for their index (PROTOCOL.md, Reading).</summary>
public sealed partial class Replica
{
    private void OnRead(long id)
    {
        var read = new WaitingRead(id, Remote: false);
        if (_leader is { Serving: true })
        {
            _leader.Read(read, isConfirmed: false);
        }
        else if (KnownLeader is not null && HasRecentLeader)
        {
            _reads.Add(read);
            RequestReadIndex();
        }
        else
        {
            _reads.Complete(read, index: null);
        }
    }

    private void OnReadIndexRequest(long correlation, Header sender)
    {
        var read = new WaitingRead(correlation, Remote: true);
        _leader?.Followers.Find(sender.From)?.EndDelay(Clock); // its readers wait for the entries and their commit
        if (_leader is { Serving: true })
        {
            // The terms may differ: it is enough that this node is confirmed as leader after the request arrived. If the terms are equal,
            // the request itself is the sender's confirmation, because the sender sent it after its reads had arrived.
            _leader.Read(read, isConfirmed: sender.Term == _local.Term && _leader.IsMajorityWith(sender));
        }
        else
        {
            _reads.Complete(read, index: null);
        }
    }

    private void RequestReadIndex()
    {
        if (KnownLeader is { } leader && _reads.CanStart)
        {
            _reads.Start();
            _local.Send(leader.Name, new ReadIndexRequest(_local.Header));
        }
    }

    /// <summary>A leader's rounds do not end with one message, because any later one can confirm them.</summary>
    private void OnReadIndexResponse(long sequence, long? index)
    {
        if (_leader is null)
        {
            _reads.EndRequest(sequence, index);
            RequestReadIndex();
        }
    }
}
