namespace RestReplicas.Replication.Status;

/// <summary>Counts the voters that may still fail before writes stop.</summary>
internal static class FaultTolerance
{
    /// <summary>
    /// Writes need a majority with free disk space, and one voter with an intact state to lead. A damaged voter can still vote and store
    /// the log.
    /// </summary>
    /// <param name="withSpace">The number of responding voters that have free disk space.</param>
    /// <param name="intact">The number of responding voters whose state is not damaged.</param>
    public static int Count(int majority, int withSpace, int intact) => Math.Max(0, Math.Min(withSpace - majority, intact - 1));

    /// <summary>Lowers a count until, whichever voters fail, one of the rest has connections to a majority, in both directions.</summary>
    /// <param name="isBlocked">Whether the first voter cannot reach the second.</param>
    public static int CountConnected<T>(int count, int majority, IReadOnlyList<T> voters, Func<T, T, bool> isBlocked)
    {
        while (count > 0 && !Survives(voters, count))
        {
            count--;
        }

        return count;

        bool Survives(IReadOnlyList<T> rest, int failures) =>
            rest.All(voter => Connections(voter, rest) - failures >= majority)
            || (failures == 0
                ? rest.Any(voter => Connections(voter, rest) >= majority)
                : rest.All(failed => Survives([.. rest.Except([failed])], failures - 1)));

        int Connections(T voter, IReadOnlyList<T> rest) => rest.Count(other => !isBlocked(voter, other) && !isBlocked(other, voter));
    }

    /// <summary>Counts by the followers' last responses. Returns null if the node does not lead.</summary>
    /// <param name="timeout">The silence after which a follower counts as failed.</param>
    public static int? CountOnLeader(NodeStatus status, TimeSpan timeout)
    {
        if (status is not { Leads: true, View.Configuration: { } configuration })
        {
            return null;
        }

        var responding = status.View.Followers
            .Where(follower => follower.Counts && follower.CanRead && follower.LastAnswerAgo < timeout)
            .Select(follower => (follower.Low, follower.Damaged))
            .Append((Low: status.StorageLow, Damaged: status.Damage is not null))
            .ToList();
        return Count(configuration.Majority, responding.Count(voter => !voter.Low), responding.Count(voter => !voter.Damaged));
    }
}
