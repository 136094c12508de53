namespace RestReplicas.Protocol;

/// <summary>A leader's followers and learners, and what a majority of the voters has reached.</summary>
internal sealed class Followers(LocalState local)
{
    /// <summary>A node counts as caught up if it lacks at most this many entries.</summary>
    private const long MaxCatchUpGap = 1024;

    private readonly Dictionary<NodeName, Progress> _byName = [];

    public Dictionary<NodeName, Progress>.ValueCollection All => _byName.Values;

    /// <summary>The number of followers that the leader needs for a majority.</summary>
    public int Required => Configuration.Majority - (local.IsVoter ? 1 : 0);

    /// <summary>When this leader sent the newest messages that a majority has answered; null if none has answered in this term.</summary>
    public ClockReading? QuorumReading
    {
        get
        {
            var clock = ReachedByMajority(local.Clock, TimeSpan.MinValue, f => f.AnsweredSentAt?.Clock ?? TimeSpan.MinValue);
            if (clock == TimeSpan.MinValue)
            {
                return null;
            }

            return clock == local.Clock ? local.Now : All.First(f => f.AnsweredSentAt?.Clock == clock).AnsweredSentAt;
        }
    }

    private ClusterConfiguration Configuration => local.Configurations.InForce!;

    /// <summary>The damaged follower to repair now. There is one at a time.</summary>
    private Progress? ToRepair => All.FirstOrDefault(f => f.Report.Damaged && IsRecent(f));

    public Progress? Find(NodeName name) => _byName.GetValueOrDefault(name);

    /// <summary>The follower that has a voter's disk; null for this node, or if another disk or none has answered.</summary>
    public Progress? Find(Voter voter) => Find(voter.Name) is { } follower && follower.Disk == voter.Disk ? follower : null;

    /// <param name="next">The first index of the follower's first batch.</param>
    public Progress Add(NodeName name, long next, int maxLevel)
    {
        var follower = new Progress(name, local.Log, next, local.Clock, local.Options) { MaxLevel = maxLevel };
        _byName.Add(name, follower);
        return follower;
    }

    public void Remove(NodeName name) => _byName.Remove(name);

    /// <summary>Whether the follower counts for majorities.</summary>
    public bool Counts(Progress follower) =>
        follower.TrustedDisk is { } disk && (local.Configurations.InForce?.Names(follower.Name, disk) ?? true);

    public bool IsAlive(Progress follower) => local.Clock - follower.AnsweredAt < local.Options.QuorumTimeout;

    /// <summary>Whether the follower can take over: it counts for majorities, is alive, and its state is not damaged.</summary>
    public bool IsHealthy(Progress follower) =>
        Counts(follower) && IsAlive(follower) && !follower.Report.Damaged && follower.DigestMismatch is null;

    /// <summary>Whether the follower was heard so recently that the log and snapshots are kept for it.</summary>
    public bool IsRecent(Progress follower) => local.Clock - follower.HeardAt < local.Options.SnapshotPin;

    /// <summary>
    /// Whether the follower has nearly all of the log. Under load, a distant follower always lacks many entries. It is enough that it has
    /// the whole log of a moment ago.
    /// </summary>
    public bool HasNearlyAll(Progress follower) =>
        local.Log.LastIndex - follower.Match <= MaxCatchUpGap || local.Clock - follower.LastCaughtUpTime < local.Options.Heartbeat * 2;

    /// <summary>Whether the follower would serve soon if it led. A new leader first applies its whole log.</summary>
    public bool IsNearlyCurrent(Progress follower) => HasNearlyAll(follower) && follower.Unapplied <= MaxCatchUpGap;

    public bool NeedsSnapshot(Progress follower) => follower.State == ProgressState.Snapshot || follower == ToRepair;

    /// <summary>Whether the follower can read this log, as far as this leader knows.</summary>
    public bool CanRead(Progress follower) => follower.MaxLevel >= local.Level;

    /// <summary>The highest value that a majority of the voters has reached.</summary>
    /// <param name="own">This node's value.</param>
    /// <param name="nothing">The value of voters that do not count, or are unknown.</param>
    /// <param name="reached">The value of a follower.</param>
    public T ReachedByMajority<T>(T own, T nothing, Func<Progress, T> reached)
        where T : IComparable<T>
    {
        return Configuration.ReachedByMajority(voter => local.IsSelf(voter) ? own : ValueOfFollower(voter));

        T ValueOfFollower(Voter voter) => Find(voter) is { LostEntries: false } follower ? reached(follower) : nothing;
    }

    /// <summary>Whether this node and the followers that meet a condition are a majority of a configuration's voters.</summary>
    public bool HasMajority(ClusterConfiguration configuration, Func<Progress, bool> condition) =>
        configuration.Voters.Count(voter => local.IsSelf(voter) || (Find(voter) is { } f && condition(f))) >= configuration.Majority;
}
