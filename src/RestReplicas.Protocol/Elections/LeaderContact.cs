namespace RestReplicas.Protocol;

/// <summary>
/// A follower's record of a leader's last message, and of whether that leader may have failed since (PROTOCOL.md, Becoming leader). The
/// next message replaces it.
/// </summary>
internal sealed class LeaderContact(LocalState local, AppendRequest message)
{
    /// <summary>After this many intervals of silence, the follower probes the leader's port.</summary>
    private const double MissedHeartbeats = 2.5;

    /// <summary>The heartbeat interval that the leader has announced.</summary>
    private readonly TimeSpan _heartbeat = message.Quiet ? local.Options.QuietHeartbeat : local.Options.Heartbeat;
    private Liveness _liveness;

    /// <summary>Null until the first probe.</summary>
    private TimeSpan? _nextProbeAt;

    private enum Liveness
    {
        Alive,

        /// <summary>A connection to it has closed. Its process has probably ended, but the port can stay open a little longer.</summary>
        Suspect,

        /// <summary>Its port has refused a connection.</summary>
        Gone,
    }

    /// <summary>The sender; null once its term has ended here, or this node campaigns. The time of its message still counts then.</summary>
    public LeaderIdentity? Leader { get; private set; } = new(message.Header.From, message.Header.Disk, message.Leader);

    /// <summary>The level of its log.</summary>
    public int Level { get; } = message.Header.Level;

    public TimeSpan HeardAt { get; } = local.Clock;

    /// <summary>The time since the message; the maximum value if the leader's process is known to have ended.</summary>
    public TimeSpan Silence => _liveness == Liveness.Gone ? TimeSpan.MaxValue : local.Clock - HeardAt;

    public bool IsOverdue => Silence > MaxGap;

    /// <summary>The time before which nothing has to be checked; null if the leader may have failed.</summary>
    public TimeSpan? QuietUntil => _liveness == Liveness.Alive && !IsOverdue ? HeardAt + MaxGap : null;

    private TimeSpan MaxGap => _heartbeat * MissedHeartbeats;

    private ReplicaOptions Options => local.Options;

    public void ForgetLeader() => Leader = null;

    /// <summary>When heartbeats are missing, checks whether the leader's process still listens; more often if it is suspect.</summary>
    public void ProbeIfSilent()
    {
        // Step 1 of PROTOCOL.md, The life of a failover: a follower notices that its leader is gone.
        if (Leader is not null && local.Clock >= (_nextProbeAt ?? HeardAt + MaxGap) && Silence < Options.ElectionSilence)
        {
            _nextProbeAt = local.Clock + (_liveness == Liveness.Suspect ? Options.Heartbeat / 4 : Options.Heartbeat);
            local.Emit(new Probe(Leader.Name));
        }
    }

    /// <summary>Probes the leader: connections of a killed process close immediately, before heartbeats are missing.</summary>
    public void OnConnectionEnded(NodeName peer)
    {
        if (peer == Leader?.Name && _liveness != Liveness.Gone)
        {
            _liveness = Liveness.Suspect;
            _nextProbeAt = local.Clock;
            ProbeIfSilent();
        }
    }

    /// <summary>Returns whether the refusal shows that the leader is gone.</summary>
    public bool OnConnectionRefused(NodeName peer)
    {
        var isGone = peer == Leader?.Name && (_liveness == Liveness.Suspect || Silence >= _heartbeat * 2);
        if (isGone)
        {
            _liveness = Liveness.Gone;
        }

        return isGone;
    }

    /// <summary>
    /// How long a candidate should wait that is refused because of this leader. If a heartbeat is overdue: until a probe can show that the
    /// leader's process has ended. Otherwise: the rest of <see cref="ReplicaOptions.ElectionSilence"/>.
    /// </summary>
    public TimeSpan TimeUntilMayBeGone()
    {
        var soon = Options.Heartbeat / 2;
        if (_liveness == Liveness.Suspect)
        {
            return soon;
        }

        var overdue = Silence - (_heartbeat * 1.5);
        if (overdue <= TimeSpan.Zero || overdue > _heartbeat * 4)
        {
            return Options.ElectionSilence - Silence;
        }

        var probed = (_heartbeat * (MissedHeartbeats + 0.5)) - Silence;
        return probed > soon ? probed : soon;
    }
}

internal sealed record LeaderIdentity(NodeName Name, DiskId Disk, NodeAddress Address);
