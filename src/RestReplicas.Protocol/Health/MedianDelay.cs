namespace RestReplicas.Protocol;

/// <summary>
/// The median of a delay over the last two seconds, so that one checkpoint or garbage collection is not taken for a slow machine. If that
/// period has fewer than five samples, the last five count, for at most a minute.
/// </summary>
internal sealed class MedianDelay
{
    private const int MinSamples = 5;
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Interval = Period / 20;
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(1);

    private readonly List<(TimeSpan At, TimeSpan Delay)> _samples = [];

    /// <summary>Zero until there are five samples.</summary>
    public TimeSpan Value { get; private set; }

    /// <summary>
    /// Adds a sample, but at most one in each tenth of a second, so that many quick ones do not outweigh a few slow ones.
    /// </summary>
    public void Add(TimeSpan delay, TimeSpan now)
    {
        if (_samples is [.., var last] && now - last.At < Interval)
        {
            return;
        }

        _samples.Add((now, delay));
        while (_samples.Count > MinSamples && now - _samples[0].At > Period)
        {
            _samples.RemoveAt(0);
        }

        Value = _samples.Count < MinSamples ? TimeSpan.Zero : _samples.Select(s => s.Delay).Order().ElementAt(_samples.Count / 2);
    }

    /// <summary>Forgets old samples. Otherwise a disk that was slow during a start would count as slow until the next writes.</summary>
    public void Expire(TimeSpan now)
    {
        if (_samples is [var oldest, ..] && now - oldest.At > MaxAge)
        {
            _samples.RemoveAll(sample => now - sample.At > MaxAge);
            Value = _samples.Count < MinSamples ? TimeSpan.Zero : Value;
        }
    }
}
