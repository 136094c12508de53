namespace RestReplicas.Client.Leases;

/// <summary>The times that follow from one write of a lease.</summary>
/// <param name="SentAt">
/// The <see cref="Stopwatch"/> timestamp before the write was first sent. The cluster begins to count the lifetime later than that.
/// </param>
internal sealed record LeaseTerm(long SentAt, TimeSpan Lifetime)
{
    private const double RenewalShare = 0.25;

    /// <summary>The rest of the lifetime is for stopping the work, and for clocks that differ.</summary>
    private const double TrustedShare = 0.8;

    private const double RetryShare = 0.02;

    /// <summary>The time until the next renewal is due; zero if it is.</summary>
    public TimeSpan UntilRenewal => Until(RenewalShare);

    /// <summary>The time until the lease counts as lost unless it is renewed; zero if it does.</summary>
    public TimeSpan UntilLoss => Until(TrustedShare);

    /// <summary>The time between a renewal that has failed and the next one.</summary>
    public TimeSpan RetryPause => Lifetime * RetryShare;

    public static LeaseTerm Begin(TimeSpan lifetime) => new(Stopwatch.GetTimestamp(), lifetime);

    private TimeSpan Until(double share)
    {
        var left = (Lifetime * share) - Stopwatch.GetElapsedTime(SentAt);
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }
}
