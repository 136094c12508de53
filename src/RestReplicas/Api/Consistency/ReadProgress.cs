namespace RestReplicas.Api.Consistency;

/// <summary>The steps that a read has completed on this node.</summary>
/// <param name="IsConfirmed">Whether a leader has confirmed that this state is current, which satisfies every staleness bound.</param>
internal readonly record struct ReadProgress(bool IsConfirmed)
{
    /// <summary>One bit for each <see cref="ReadStep"/>.</summary>
    private int Completed { get; init; }

    public bool Has(ReadStep step) => (Completed & BitOf(step)) != 0;

    public ReadProgress After(ReadStep step) => this with { Completed = Completed | BitOf(step) };

    private static int BitOf(ReadStep step) => 1 << (int)step;
}
