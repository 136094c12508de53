namespace RestReplicas.Harness.Networks;

/// <summary>How one direction between two members behaves.</summary>
/// <param name="Delay">Where the kernel cannot delay (netem), the link is made narrow instead.</param>
internal readonly record struct LinkState(bool Cut = false, TimeSpan Delay = default, int LossPercent = 0);
