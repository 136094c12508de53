namespace RestReplicas.Tests.Harness;

/// <summary>The machine's clocks, with a wall clock that a test can set ahead.</summary>
internal sealed class WallClock : TimeProvider
{
    public long MillisecondsAhead { get; set; }

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddMilliseconds(MillisecondsAhead);
}
