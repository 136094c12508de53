namespace RestReplicas.Replication.Peers.Streams;

/// <summary>
/// A leader's stream to one follower, or its invitation to open one. The invitation is random and is used once, so a stream always leads
/// to the process at the follower's URL, and never to another one with the same name.
/// </summary>
internal sealed class StreamSlot
{
    private readonly Lock _lock = new();
    private volatile LeaderStream? _stream;
    private volatile string _invitation = NewInvitation();

    /// <summary>The open stream; null if there is none.</summary>
    public LeaderStream? Current => _stream is { IsClosed: false } open ? open : null;

    /// <summary>The invitation to send with a batch; null while a stream is open.</summary>
    public string? Invitation => Current is null ? _invitation : null;

    /// <summary>Uses the stream from now on, or closes it if the invitation has become invalid.</summary>
    public void Accept(string invitation, LeaderStream stream)
    {
        lock (_lock)
        {
            if (invitation == Invitation)
            {
                _stream = stream;
                _invitation = NewInvitation();
                return;
            }
        }

        stream.Close();
    }

    /// <summary>Closes the stream, and makes the invitation invalid.</summary>
    public void Reset()
    {
        lock (_lock)
        {
            _invitation = NewInvitation();
        }

        Current?.Close();
    }

    private static string NewInvitation() => RandomNumberGenerator.GetHexString(32);
}
