namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Damage: digests that differ without a majority are a dispute, until the states agree.</summary>
public sealed class DisputeTests : BenchTest
{
    private static readonly Digest Right = new(1, 7);

    [Fact]
    public void A_digest_mismatch_is_cleared_when_the_follower_restarts_and_reports_the_leaders_digest()
    {
        Bench.Elect();
        Bench.Commit();
        Bench.Step(new Applied(2, [new(2, Right)]));

        Report(new(1, 8), process: 1);
        Assert.Equal(2, Bench.View.Disputed);

        Report(Right, process: 2);
        Assert.Null(Bench.View.Disputed);
    }

    private void Report(Digest digest, ulong process)
    {
        Bench.Pass(100);
        var heartbeat = Bench.LastHeartbeat(2);
        Bench.Answer(heartbeat, Peers.Matched(2, heartbeat, Bench.Now) with
        {
            Stamp = new(process, Bench.Now),
            State = StateReport.Nothing with { Applied = 2, Latest = new(2, digest) },
        });
    }
}
