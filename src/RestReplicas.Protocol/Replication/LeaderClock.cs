namespace RestReplicas.Protocol;

/// <summary>The time that a leader gives its entries (PROTOCOL.md, The life of a write).</summary>
internal sealed class LeaderClock(LocalState local, Followers followers)
{
    /// <summary>The timestamp that a new entry would get.</summary>
    public ClusterTime Time { get; private set; }

    /// <summary>How far <see cref="Time"/> is ahead of the clocks of a majority.</summary>
    public TimeSpan Ahead { get; private set; }

    /// <summary>
    /// Returns the timestamp for new entries: the median of the voters' clocks, so that one wrong clock of three cannot set it, or the
    /// log's time if that is later.
    /// </summary>
    public long Stamp()
    {
        var timestamp = local.Options.StopsTime ? local.Time.Milliseconds : Math.Max(local.Time.At(local.Clock), MedianWall() ?? 0);
        Time = new(timestamp, local.Clock);
        return timestamp;
    }

    public void CompareClocks()
    {
        var timestamp = Stamp();
        if (MedianWall() is { } wall)
        {
            Ahead = TimeSpan.FromMilliseconds(timestamp - wall);
        }
    }

    /// <summary>
    /// The lower median of the voters' wall clocks, each extrapolated from the follower's last reply. Old replies are ignored, because the
    /// clock may have been corrected since. Null without recent replies from a majority.
    /// </summary>
    private long? MedianWall()
    {
        List<long> walls = [local.Now.Wall];
        foreach (var follower in followers.All)
        {
            if (follower.Wall is { } told && local.Clock - told.ReceivedAt < local.Options.QuorumTimeout && followers.Counts(follower))
            {
                walls.Add(told.EstimateAt(local.Now));
            }
        }

        walls.Sort();
        return walls.Count < local.Configurations.InForce?.Majority ? null : walls[(walls.Count - 1) / 2];
    }
}
