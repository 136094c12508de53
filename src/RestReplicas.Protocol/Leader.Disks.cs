namespace RestReplicas.Protocol;

/// <summary>Tells which writes must wait for the voters' disks before they are proposed (PROTOCOL.md, Slow disks).</summary>
internal sealed partial class Leader
{
    private static readonly DiskWork[] KindsOfWrites = [DiskWork.SmallWrites, DiskWork.LargeWrites, DiskWork.BackgroundWrites];

    /// <summary>Writes wait for this disk and for those of a majority. Background writes also wait for any voter's long query.</summary>
    public DiskWork HeldWork
    {
        get
        {
            var held = _local.Machine.Report.Load.Overdrawn;
            foreach (var follower in Followers.All)
            {
                if (follower.Load.Overdrawn != DiskWork.None && Followers.IsHealthy(follower))
                {
                    held |= HeldFor(follower.Load);
                }
            }

            return held;
        }
    }

    private DiskWork HeldFor(DiskLoad load)
    {
        var held = load.SparesQuery ? DiskWork.BackgroundWrites : DiskWork.None;
        foreach (var kind in KindsOfWrites)
        {
            if (load.Overdrawn.HasFlag(kind) && Followers.All.Count(follower => CanTake(follower, kind)) < Followers.Required)
            {
                held |= kind;
            }
        }

        return held;
    }

    /// <summary>A follower that is catching up has a budget, but would not acknowledge a new write soon.</summary>
    private bool CanTake(Progress follower, DiskWork kind)
    {
        var isCurrent = follower.Match >= _local.Commit || _local.Clock - follower.HasLogOf < Options.Heartbeat * 2;
        return isCurrent && Followers.IsHealthy(follower) && !follower.Load.Overdrawn.HasFlag(kind);
    }
}
