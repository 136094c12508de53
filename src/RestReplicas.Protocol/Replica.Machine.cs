namespace RestReplicas.Protocol;

/// <summary>A leader on a slow machine or a full disk hands over to a voter that is much better off (PROTOCOL.md, Slow machines).</summary>
public sealed partial class Replica
{
    /// <summary>The factor by which writes must be quicker under the next leader, so that leadership does not go back and forth.</summary>
    private const int MinImprovement = 3;

    /// <summary>
    /// How long another voter must be much better off before a handover. If all machines become slow or full for the same reason, some do so a little
    /// later, and would be better off only until then.
    /// </summary>
    private static readonly TimeSpan MinSickness = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan LongSickness = TimeSpan.FromSeconds(10);

    /// <summary>The longest time to stand back, as a multiple of <see cref="ReplicaOptions.StandBack"/>: a day, if that is ten minutes.</summary>
    private const int LongestStandBack = 144;

    /// <summary>The time to stand back, divided by this, is the longest wait before a handover: five seconds for ten minutes.</summary>
    private const int StandBackPerWait = 120;

    private readonly MedianDelay _diskDelay = new();
    private readonly MedianDelay _processorDelay = new();
    private TimeSpan? _slowSince;
    private TimeSpan _standBack;
    private TimeSpan _standsBackUntil;
    private TimeSpan? _sickSince;
    private TimeSpan _nextHandoverAt;

    /// <summary>If writes wait for a machine for less than this, it does not count as slow. With the default settings, it is 40 ms.</summary>
    private TimeSpan TolerableDelay => _options.ElectionSilence / 25;

    private MachineReport Machine => new(_diskDelay.Value, _processorDelay.Value, _now.Clock < _standsBackUntil);

    /// <summary>Whether a follower has nearly all of the log, and room for more.</summary>
    private bool CanSucceed(Progress follower) =>
        IsHealthy(follower) && !follower.StorageLow && !NeedsSnapshot(follower) && _log.LastIndex - follower.Match <= MaxCatchUpGap;

    /// <summary>Whether a follower can succeed, and is quick. Earlier releases do not report their speed, and count as quick.</summary>
    private bool IsQuick(Progress follower) => CanSucceed(follower) && !(follower.Machine?.Delay >= TolerableDelay);

    /// <summary>Whether a follower is a good successor.</summary>
    private bool IsWell(Progress follower) => IsQuick(follower) && !StandsBack(follower);

    /// <summary>How long a write waits for this leader's machine; the maximum value if its disk is low on space.</summary>
    private TimeSpan OwnDelay => StorageLow ? TimeSpan.MaxValue : Machine.Delay;

    /// <summary>
    /// How long a write would wait for a follower's machine; the maximum value if the follower is not healthy or its disk is low on space. A node of
    /// an earlier release does not report it, and counts as slow here.
    /// </summary>
    private TimeSpan DelayOf(Progress follower) =>
        !IsHealthy(follower) || follower.StorageLow ? TimeSpan.MaxValue : follower.Machine?.Delay ?? TimeSpan.FromHours(1);

    /// <summary>
    /// Whether this machine has been slow for so long that operators should look at it. A few slow seconds are normal, such as during a start on a
    /// busy machine.
    /// </summary>
    private bool IsSlow => _slowSince is { } since && _now.Clock - since >= LongSickness;

    /// <summary>Records the time since which this machine is slow. Runs with every tick.</summary>
    private void CheckMachine()
    {
        _diskDelay.Expire(_now.Clock);
        _slowSince = Machine.Delay < (IsSlow ? TolerableDelay / 2 : TolerableDelay) ? null : _slowSince ?? _now.Clock;
    }

    private bool IsSick => StorageLow || (Machine.Delay >= TolerableDelay && !_options.KeepsSlowLeader);

    /// <summary>The voter that this leader is going to hand over to; null if its machine is well, or no voter is much better off.</summary>
    private Progress? Successor => IsSick && Serving && _transfer is null && _now.Clock >= _nextHandoverAt ? FindQuickerLeader() : null;

    /// <summary>Hands over if this machine is slow or its disk full, and another voter is much better off. Runs with heartbeats.</summary>
    private void HandOverIfSick()
    {
        var successor = Successor;
        _sickSince = successor is null ? null : _sickSince ?? _now.Clock;
        if (successor is null || _now.Clock - _sickSince < WaitBeforeHandover(successor))
        {
            return;
        }

        var isProcessor = Machine.Processor > Machine.Disk / 2; // an overloaded processor delays syncs, too
        var why = (StorageLow
            ? $"The disk of {_options.Name} is nearly full."
            : $"Writes wait {Machine.Delay.TotalMilliseconds:0} ms for the {(isProcessor ? "processor" : "disk")} of {_options.Name}, and {DelayOf(successor).TotalMilliseconds:0} ms for {successor.Name}.")
            + (_campaignOrdered ? $" Leadership had been transferred to {_options.Name}." : "");
        _nextHandoverAt = _now.Clock + (_options.ElectionSilence * 10);
        StartTransfer(successor, why);
        Emit(new HandsOver(successor.Name, why));
    }

    /// <summary>
    /// If both nodes stand back, each may be slow only while it leads. Then the wait doubles with the time to stand back, so that
    /// leadership goes round more and more slowly.
    /// </summary>
    private TimeSpan WaitBeforeHandover(Progress successor) =>
        !StorageLow && Machine.StandsBack && StandsBack(successor) ? Longer(MinSickness, _standBack / StandBackPerWait) : MinSickness;

    /// <summary>
    /// Finds the voter under which writes are quickest, if they are much quicker than here; one that stands back only if there is no
    /// other. A write waits for the leader and for the quickest majority. So if no majority is quick, leadership stays.
    /// </summary>
    private Progress? FindQuickerLeader()
    {
        var configuration = _configurations.InForce!;
        var majority = configuration.Voters
            .Select(voter => IsSelf(voter) ? OwnDelay : _followers.TryGetValue(voter.Name, out var follower) ? DelayOf(follower) : TimeSpan.MaxValue)
            .Order().ElementAt(configuration.Majority - 1);
        var muchQuicker = Longer(OwnDelay, majority) / MinImprovement;
        return _followers.Values
            .Where(follower => CanSucceed(follower) && Longer(DelayOf(follower), majority) <= muchQuicker)
            .MinBy(follower => (StandsBack(follower), DelayOf(follower)));
    }

    /// <summary>
    /// Makes this node let others lead for a while after it has handed over because of its machine, longer each time. A container over its limit
    /// recovers once another node leads, and would become slow again if it led.
    /// </summary>
    private void StandBack()
    {
        _standBack = _standBack == TimeSpan.Zero ? _options.StandBack : TimeSpan.FromTicks(Math.Min(_standBack.Ticks * 2, _options.StandBack.Ticks * LongestStandBack));
        _standsBackUntil = _now.Clock + _standBack;
    }

    private static bool StandsBack(Progress follower) => follower.Machine is { StandsBack: true };

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
