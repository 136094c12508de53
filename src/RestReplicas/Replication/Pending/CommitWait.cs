namespace RestReplicas.Replication.Pending;

/// <summary>
/// Holds a proposal behind an uncommitted one while the round trip to a majority is shorter than a save. The followers are then still
/// saving, so the writes would wait there, and fewer, larger batches take less processor time.
/// </summary>
internal sealed class CommitWait
{
    /// <summary>
    /// The number of writes in progress from which proposals wait. With fewer writes, processors are not the limit, and a wait would only
    /// add latency.
    /// </summary>
    public const int ManyWrites = 16;

    /// <summary>One short round trip counts for this long, because busy processors lengthen most other round trips.</summary>
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(5);

    /// <summary>The longest wait for a commit. A slower commit is not just waiting for a quick save.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(20);

    private TimeSpan _nearUntil;
    private TimeSpan _waitUntil;

    public bool Holds(ReplicaView view, TimeSpan now) => view.Commit < view.Last.Index && now < _waitUntil;

    /// <param name="pendingWrites">The number of writes that are not completed yet.</param>
    public void RecordProposal(ReplicaView view, int pendingWrites, TimeSpan now)
    {
        var near = view.Followers.Count(follower => follower.Counts && follower.LastAnswerAgo < MaxWait && IsNear(follower, view));
        if (near + 1 >= view.Configuration?.Majority)
        {
            _nearUntil = now + Memory;
        }

        _waitUntil = now < _nearUntil && pendingWrites >= ManyWrites ? now + MaxWait : now;
    }

    private static bool IsNear(FollowerView follower, ReplicaView view) =>
        follower.RoundTrip > TimeSpan.Zero && follower.RoundTrip < view.Machine.Disk;
}
