namespace RestReplicas.Protocol;

/// <summary>
/// Tells whether writes come so fast that it pays to pass them on in groups (PROTOCOL.md, Replicating). It is a leaky bucket: each write
/// adds an interval, and the bucket drains in real time.
/// </summary>
/// <param name="interval">The rate is high if there is more than one write in this time.</param>
/// <param name="burst">The number of writes beyond that rate that do not count.</param>
public sealed class WriteRate(TimeSpan interval, int burst)
{
    /// <summary>The interval of 250 writes a second.</summary>
    public static readonly TimeSpan DefaultInterval = TimeSpan.FromMilliseconds(4);

    /// <summary>Enough for the concurrent requests of a page, and for random arrivals at 200 writes a second.</summary>
    public const int DefaultBurst = 100;

    private readonly TimeSpan _capacity = interval * burst;
    private TimeSpan _emptyAt;

    public bool IsHigh(TimeSpan now) => _emptyAt - now > _capacity;

    /// <summary>The bucket overflows by one write at most, so the rate stops being high as soon as writes slow down.</summary>
    public void Record(long writes, TimeSpan now)
    {
        var content = Math.Max(0, (_emptyAt - now).Ticks) + (interval.Ticks * writes);
        _emptyAt = now + TimeSpan.FromTicks(Math.Min(content, (_capacity + interval).Ticks));
    }
}
