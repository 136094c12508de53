namespace RestReplicas.Benchmarks.Driving;

/// <summary>Looks for new documents at one follower, on kept connections. Times are milliseconds since a write's response.</summary>
internal sealed class FollowerProbe(HttpStore store, Uri follower, bool hasFeed) : IDisposable
{
    /// <summary>The pause between two reads, which leaves the processors to the nodes.</summary>
    public static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(0.2);

    public static readonly TimeSpan SingleReadDelay = TimeSpan.FromMilliseconds(3);
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);
    private readonly byte[] _found = Encoding.ASCII.GetBytes(store.Get(linearizable: false).Answered);
    private readonly Template _read = new(store.Get(linearizable: false), follower);
    private readonly Connection _connection = new(follower);
    private readonly Feed? _feed = hasFeed ? new Feed(store.Watch, follower) : null;

    /// <summary>Returns the time until the response to the first read that has the document.</summary>
    public double TimeRead(long key, long written)
    {
        while (!Has(key))
        {
            if (Stopwatch.GetElapsedTime(written) > Limit)
            {
                throw new Refusal($"{follower} does not have an acknowledged write after {Limit.TotalSeconds} s.");
            }

            PreciseWait.Sleep(PollPause);
        }

        return Stopwatch.GetElapsedTime(written).TotalMilliseconds;
    }

    /// <summary>Returns the time until the feed has the document, or 0 if the feed was faster than the response.</summary>
    public double TimeFeed(long key, long written)
    {
        var id = key.ToString(CultureInfo.InvariantCulture).PadLeft(store.Put.KeyDigits, '0');
        return _feed!.WaitFor($"\"{id}\"") ? Stopwatch.GetElapsedTime(written).TotalMilliseconds : 0;
    }

    /// <summary>Returns whether a single read misses the document. The document has to arrive later in any case.</summary>
    public bool Misses(long key, long written)
    {
        PreciseWait.Sleep(SingleReadDelay - Stopwatch.GetElapsedTime(written));
        if (Has(key))
        {
            return false;
        }

        TimeRead(key, written);
        return true;
    }

    public void Dispose()
    {
        _connection.Dispose();
        _feed?.Dispose();
    }

    private bool Has(long key) => _connection.Finds(_read.For(key), _found);
}
