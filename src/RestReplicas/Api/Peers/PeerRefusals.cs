namespace RestReplicas.Api.Peers;

/// <summary>Remembers which peers are refused and why, so that each refusal is reported once and not with every request.</summary>
internal sealed class PeerRefusals
{
    /// <summary>Limits the memory that unauthenticated clients can fill.</summary>
    private const int MaxPeers = 64;

    private readonly ConcurrentDictionary<string, string> _reasons = new();

    /// <summary>
    /// Records a refusal. Returns false if this peer was refused for the same reason before, or if too many peers are refused.
    /// </summary>
    public bool Add(string peer, string reason)
    {
        if (_reasons.TryGetValue(peer, out var last) ? last == reason : _reasons.Count >= MaxPeers)
        {
            return false;
        }

        _reasons[peer] = reason;
        return true;
    }

    /// <summary>Forgets the refusal of a peer. Returns whether there was one.</summary>
    public bool Remove(string peer) => !_reasons.IsEmpty && _reasons.TryRemove(peer, out _);
}
