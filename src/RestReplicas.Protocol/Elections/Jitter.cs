namespace RestReplicas.Protocol;

/// <summary>Random delays (splitmix64). The same seed gives the same delays, so that a simulation can be replayed.</summary>
internal sealed class Jitter(ulong seed)
{
    private ulong _state = seed;

    /// <summary>A random time, uniform in [0, <paramref name="max"/>).</summary>
    public TimeSpan Next(TimeSpan max)
    {
        var z = _state += 0x9E3779B97F4A7C15;
        z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9;
        z = (z ^ (z >> 27)) * 0x94D049BB133111EB;
        z ^= z >> 31;
        return max * ((z >> 11) / (double)(1UL << 53));
    }
}
