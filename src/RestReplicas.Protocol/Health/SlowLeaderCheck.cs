using System.Diagnostics.CodeAnalysis;

namespace RestReplicas.Protocol;

/// <summary>A leader's judgement of whether writes wait for its machine, its disk or the network (PROTOCOL.md, Slow machines).</summary>
internal sealed class SlowLeaderCheck(LocalState local, Followers followers)
{
    /// <summary>The factor by which writes must be quicker under the next leader, so that leadership does not go back and forth.</summary>
    private const int MinImprovement = 3;

    /// <summary>The factor by which the disks of a majority must be faster. Equal disks differ by less, with what they write.</summary>
    private const int MinPaceImprovement = 2;

    /// <summary>The time to stand back, divided by this, is the longest wait before a handover: five seconds for ten minutes.</summary>
    private const int StandBackPerWait = 120;

    /// <summary>
    /// How long another voter must be much better off before a handover. If all machines become slow or full for the same reason, some do
    /// so a little later, and would be better off only until then.
    /// </summary>
    private static readonly TimeSpan MinSickness = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Each follower's last pace; 0 unless it was much higher than this disk's at that time. Otherwise an old pace would look high as
    /// soon as this disk slows down, although the disks of a cloud may all have used up their burst credits.
    /// </summary>
    private readonly Dictionary<NodeName, int> _paces = [];
    private TimeSpan? _sickSince;
    private TimeSpan? _networkSlowSince;

    /// <summary>
    /// Whether no round of heartbeats has reached a majority quickly for a long time. A busy machine delays many messages, but only a
    /// slow network delays all of them.
    /// </summary>
    public bool IsNetworkSlow => local.Clock - _networkSlowSince >= MachineHealth.LongSlowness;

    private MachineHealth Machine => local.Machine;

    private bool IsSick => Machine.IsStorageLow || (Machine.UnexcusedDelay >= Machine.TolerableDelay && !local.Options.KeepsSlowLeader);

    /// <summary>How long a write waits for this leader's machine; the maximum value if its disk is low on space.</summary>
    private TimeSpan OwnDelay => Machine.IsStorageLow ? TimeSpan.MaxValue : Machine.Report.Delay;

    /// <summary>Whether a follower can succeed, and is quick.</summary>
    public bool IsQuick(Progress follower) => CanSucceed(follower) && !(follower.Machine?.Delay >= Machine.TolerableDelay);

    /// <summary>Whether a follower is a good successor.</summary>
    public bool IsWell(Progress follower) => IsQuick(follower) && !StandsBack(follower);

    /// <summary>Whether this node's disk is much slower than the follower's. False if either pace is unknown.</summary>
    public bool HasMuchSlowerDisk(Progress follower) =>
        follower.Load.Pace > 0 && follower.Load.Pace <= Machine.DiskPace / MinPaceImprovement;

    /// <summary>Returns the follower that should take over; null if this node should keep leading.</summary>
    public Progress? FindBetterLeader() => local.Clock < Machine.NextHandoverAt ? null : FindQuickerMachine() ?? FindFasterDisk();

    /// <summary>Records the pace of each follower's disk. Runs with heartbeats.</summary>
    public void RecordPaces()
    {
        if (!Machine.IsDiskLimit || local.Options.KeepsSlowLeader)
        {
            _paces.Clear();
            return;
        }

        foreach (var follower in followers.All.Where(follower => follower.Load.Pace > 0))
        {
            _paces[follower.Name] = IsMuchFaster(follower.Load.Pace) ? follower.Load.Pace : 0;
        }
    }

    /// <summary>Records whether there is a better leader now, and returns whether there has been one for long enough.</summary>
    public bool IsHandoverDue([NotNullWhen(true)] Progress? successor)
    {
        _sickSince = successor is null ? null : _sickSince ?? local.Clock;
        return successor is not null && local.Clock - _sickSince >= WaitBeforeHandover(successor);
    }

    /// <summary>The reason for a handover, for operators.</summary>
    public string Describe(Progress successor)
    {
        if (Machine.IsStorageLow)
        {
            return $"The disk of {local.Name} is nearly full.";
        }

        if (!IsSick)
        {
            return $"The disk of {local.Name} limits writes. It takes {Machine.DiskPace} operations a second, "
                + $"and that of {successor.Name} takes {_paces.GetValueOrDefault(successor.Name)}.";
        }

        var own = Machine.Report;
        var part = own.Processor > own.Disk / 2 ? "processor" : "disk"; // an overloaded processor delays syncs, too
        return $"Writes wait {own.Delay.TotalMilliseconds:0} ms for the {part} of {local.Name}, "
            + $"and {DelayOf(successor).TotalMilliseconds:0} ms for {successor.Name}.";
    }

    /// <summary>Records the time since which the network is slow. Runs with heartbeats.</summary>
    public void CheckNetwork()
    {
        var isQuick = followers.All.Count(RepliesQuickly) >= followers.Required;
        _networkSlowSince = isQuick ? null : _networkSlowSince ?? local.Clock;
    }

    private static bool StandsBack(Progress follower) => follower.Machine is { StandsBack: true };

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;

    /// <summary>
    /// Finds the voter under which writes are quickest, if this machine is sick and writes are much quicker there. A voter that stands back
    /// is chosen only if there is no other. A write waits for the leader and for the quickest majority. So if no majority is quick,
    /// leadership stays.
    /// </summary>
    private Progress? FindQuickerMachine()
    {
        if (!IsSick)
        {
            return null;
        }

        var configuration = local.Configurations.InForce!;
        var majority = configuration.Voters.Select(DelayOf).Order().ElementAt(configuration.Majority - 1);
        var muchQuicker = Longer(OwnDelay, majority) / MinImprovement;
        return followers.All
            .Where(follower => CanSucceed(follower) && Longer(DelayOf(follower), majority) <= muchQuicker)
            .MinBy(follower => (StandsBack(follower), DelayOf(follower)));
    }

    /// <summary>
    /// Finds the healthy voter with the fastest disk, if this disk limits writes, and the disks of a majority are much faster.
    /// </summary>
    private Progress? FindFasterDisk()
    {
        if (_paces.Count == 0)
        {
            return null;
        }

        var faster = followers.All.Where(follower => followers.IsHealthy(follower) && IsMuchFaster(PaceOf(follower))).ToList();
        return faster.Count >= local.Configurations.InForce!.Majority ? faster.Where(IsWell).MaxBy(PaceOf) : null;

        int PaceOf(Progress follower) => _paces.GetValueOrDefault(follower.Name);
    }

    private bool IsMuchFaster(int pace) => Machine.DiskPace > 0 && pace / MinPaceImprovement >= Machine.DiskPace;

    /// <summary>Whether a follower has nearly all of the log, will soon have applied it, and has room for more.</summary>
    private bool CanSucceed(Progress follower) =>
        followers.IsHealthy(follower)
        && !follower.Report.Low
        && !follower.Load.IsBehind
        && !followers.NeedsSnapshot(follower)
        && followers.IsNearlyCurrent(follower);

    private TimeSpan DelayOf(Voter voter) =>
        local.IsSelf(voter) ? OwnDelay
        : followers.Find(voter.Name) is { } follower ? DelayOf(follower)
        : TimeSpan.MaxValue;

    /// <summary>
    /// How long a write would wait for a follower's machine; the maximum value if the follower is not healthy or its disk is low on space.
    /// A node that has not reported it counts as slow here.
    /// </summary>
    private TimeSpan DelayOf(Progress follower) =>
        !followers.IsHealthy(follower) || follower.Report.Low ? TimeSpan.MaxValue : follower.Machine?.Delay ?? TimeSpan.FromHours(1);

    /// <summary>
    /// Returns the wait before a handover. If both nodes stand back, each may be slow only while it leads. Then the wait doubles with the
    /// time to stand back, so that leadership goes round more and more slowly.
    /// </summary>
    private TimeSpan WaitBeforeHandover(Progress successor) => !Machine.IsStorageLow && Machine.Report.StandsBack && StandsBack(successor)
        ? Longer(MinSickness, Machine.LastStandBack / StandBackPerWait)
        : MinSickness;

    /// <summary>
    /// Whether a live voter's round trip is short. Waits for the processors do not count, because they have their own warning.
    /// </summary>
    private bool RepliesQuickly(Progress follower)
    {
        var processors = Machine.Report.Processor + (follower.Machine?.Processor ?? TimeSpan.Zero);
        return followers.Counts(follower) && followers.IsAlive(follower) && follower.RoundTrip - processors < local.Options.SlowRoundTrip;
    }
}
