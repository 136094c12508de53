namespace RestReplicas.Protocol;

/// <summary>Tells which writes must wait for the voters' disks before they are proposed (PROTOCOL.md, Slow disks).</summary>
internal sealed partial class Leader
{
    private static readonly IoWork[] KindsOfWrites = [IoWork.SmallWrites, IoWork.LargeWrites, IoWork.BackgroundWrites];

    public IoWork HeldWork
    {
        get
        {
            var held = _local.Machine.Load.Overdrawn;
            foreach (var follower in Followers.All)
            {
                if (follower.Load.Overdrawn != IoWork.None && Followers.IsHealthy(follower))
                {
                    held |= HeldFor(follower);
                }
            }

            return held;
        }
    }

    /// <summary>
    /// Returns the kinds of writes that wait for this follower's disk. All writes wait for a majority. Large and background writes also
    /// wait for a voter that can keep up. Otherwise that voter would fall behind for good, although its disk is like the others, and writes
    /// would stop if the cluster needed it.
    /// </summary>
    private IoWork HeldFor(Progress follower)
    {
        var overdrawn = follower.Load.Overdrawn;
        var canKeepUp = KeepsUp(follower) && !Slowness.HasMuchSlowerDisk(follower);
        var held = canKeepUp ? overdrawn & ~IoWork.SmallWrites : IoWork.None;
        foreach (var kind in KindsOfWrites)
        {
            if (overdrawn.HasFlag(kind) && !HasMajorityFor(kind))
            {
                held |= kind;
            }
        }

        return held;
    }

    /// <summary>A follower that is behind gets entries only if a majority needs it.</summary>
    private bool IsSpared(Progress follower) => follower.Load.IsBehind && Followers.All.Count(KeepsUp) >= Followers.Required;

    private bool HasMajorityFor(IoWork kind) =>
        Followers.All.Count(follower => KeepsUp(follower) && !follower.Load.Overdrawn.HasFlag(kind)) >= Followers.Required;

    /// <summary>Whether a voter would acknowledge a new write soon. One that is catching up would not.</summary>
    private bool KeepsUp(Progress follower)
    {
        var isCurrent = follower.Match >= _local.Commit || _local.Clock - follower.LastCaughtUpTime < Options.Heartbeat * 2;
        return isCurrent && Followers.IsHealthy(follower) && !follower.Load.IsBehind && !follower.Report.Low;
    }
}
