namespace RestReplicas.Benchmarks.Driving;

internal enum LagKind
{
    /// <summary>A sample is the time until a plain read has the write.</summary>
    Read,

    /// <summary>A sample is the time until the change feed has the write.</summary>
    Feed,

    /// <summary>A sample is 1 if a single read misses the write, and otherwise 0.</summary>
    Missed,
}

/// <summary>
/// One thread creates documents at the leader, with random pauses, and looks for each at one follower. The followers alternate.
/// All other connections write as fast as they can.
/// </summary>
internal sealed record LagLoad(HttpStore Store, LagKind Kind) : ILoad
{
    public static readonly TimeSpan MeanPause = TimeSpan.FromMilliseconds(20);

    /// <summary>The other writers begin this much earlier than the samples, and end this much later.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromMilliseconds(500);

    /// <summary>No key is used twice, or by another load.</summary>
    private static long _lastKey = Samples.Keys;

    public async Task<Driven> Drive(
        Uri member, int connections, TimeSpan time, CancellationToken cancelled, bool check = false, Func<double>? cpu = null)
    {
        if (connections == 1)
        {
            return await Sample(member, time, delay: TimeSpan.Zero, cancelled);
        }

        var writing = Wrk.Drive(member, new Mix(Store.Put), connections - 1, time + (2 * Margin), cancelled, check);
        var both = await Task.WhenAll(writing, Sample(member, time, Margin, cancelled));
        var (others, sampled) = (both[0], both[1]);
        return others.Errors == 0
            ? others with { Lags = sampled.Lags }
            : throw new Refusal($"The other writers had {others.Errors} errors. {others.Refusal}");
    }

    private async Task<Driven> Sample(Uri leader, TimeSpan time, TimeSpan delay, CancellationToken cancelled)
    {
        await Task.Delay(delay, cancelled);
        var followers = Store.Urls.Where(url => url != leader).ToList();
        using var first = new FollowerProbe(Store, followers[0], hasFeed: Kind == LagKind.Feed);
        using var second = new FollowerProbe(Store, followers[1], hasFeed: Kind == LagKind.Feed);
        var write = new Template(Store.Put, leader);
        List<float> lags = [];
        var driven = await Loops.Run(leader, loops: 1, (connection, _) => () => SampleBoth(connection), time, cancelled);
        return driven with { Answers = lags.Count, Lags = lags };

        bool SampleBoth(Connection connection)
        {
            lags.Add((float)SampleOne(connection, write, first));
            lags.Add((float)SampleOne(connection, write, second));
            return true;
        }
    }

    private double SampleOne(Connection leader, Template write, FollowerProbe follower)
    {
        PreciseWait.Sleep(MeanPause * -Math.Log(1 - Random.Shared.NextDouble()));
        var key = Interlocked.Increment(ref _lastKey);
        leader.Ask(write.For(key));
        var written = Stopwatch.GetTimestamp();
        return Kind switch
        {
            LagKind.Read => follower.TimeRead(key, written),
            LagKind.Feed => follower.TimeFeed(key, written),
            _ => follower.Misses(key, written) ? 1 : 0,
        };
    }
}
