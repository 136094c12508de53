using RestReplicas.Operations.Verification;
using RestReplicas.Protocol;

namespace RestReplicas.CommandLine.Tests.Verification;

/// <summary>Every promise of a read, kept and broken.</summary>
public sealed class ReadGuaranteeTests
{
    private static readonly HashSet<Position> NoneLost = [];

    [Fact]
    public void The_verifier_finds_no_violation_in_reads_that_meet_all_guarantees()
    {
        for (var seed = 0; seed < 200; seed++)
        {
            Assert.Empty(new ReadGuaranteeChecker(ValidHistory.Draw(seed, 150), NoneLost).FindViolations());
        }
    }

    [Fact]
    public void A_read_that_is_older_than_the_staleness_it_reports_is_a_violation()
    {
        var write = Put("a", 5, sent: 0, ended: 10);
        var read = Read(at: 4, sent: 30, ended: 31) with { Staleness = Moment(20.5) };
        Assert.Empty(Violations(write, read));
        Assert.Contains(
            "staler than it says", Assert.Single(Violations(write, read with { Staleness = Moment(19.5) })), StringComparison.Ordinal);
        Assert.Empty(Violations(write with { Acknowledged = false }, read with { Staleness = Moment(0) }));
        Assert.Empty(Violations(write, read with { Staleness = null }));
    }

    [Fact]
    public void A_read_whose_staleness_exceeds_maxStaleness_or_is_unknown_is_a_violation()
    {
        var read = Read(at: 4, sent: 30, ended: 31) with { MaxStaleness = Moment(50) };
        Assert.Empty(Violations(read with { Staleness = Moment(50) }));
        Assert.Single(Violations(read with { Staleness = Moment(51) }));
        Assert.Single(Violations(read with { Staleness = null }));
    }

    [Fact]
    public void A_read_that_is_older_than_its_minPosition_or_misreports_whether_that_write_was_lost_is_a_violation()
    {
        var read = Read(at: 4, sent: 30, ended: 31) with { MinPosition = new(new(1), 4) };
        Assert.Empty(Violations(read));
        Assert.Single(Violations(read with { MinPosition = new(new(1), 5) }));
        Assert.Single(new ReadGuaranteeChecker([read], new HashSet<Position> { new(new(1), 4) }).FindViolations());
        var told = read with { Outcome = OperationOutcome.Never, ToldLost = true };
        Assert.Single(Violations(told));
        Assert.Empty(new ReadGuaranteeChecker([told], new HashSet<Position> { new(new(1), 4) }).FindViolations());
    }

    [Fact]
    public void A_linearizable_read_that_misses_an_earlier_acknowledged_or_observed_write_is_a_violation()
    {
        var read = Read(at: 4, sent: 30, ended: 31) with { Level = ReadConsistency.Linearizable };
        Assert.Single(Violations(Put("a", 5, sent: 0, ended: 29), read));
        Assert.Empty(Violations(Put("a", 5, sent: 0, ended: 30.5), read));
        Assert.Single(Violations(Read(at: 5, sent: 0, ended: 29), read));
    }

    [Fact]
    public void A_write_ordered_before_an_earlier_acknowledged_or_observed_write_is_a_violation()
    {
        var write = Put("b", 4, sent: 30, ended: 31);
        Assert.Single(Violations(Put("a", 5, sent: 0, ended: 29), write));
        Assert.Empty(Violations(Put("a", 5, sent: 0, ended: 30.5), write));
        Assert.Single(
            Violations(Read(at: 4, sent: 0, ended: 29), write with { Outcome = OperationOutcome.Declined, Acknowledged = false }));
        Assert.Empty(Violations(Read(at: 3, sent: 0, ended: 29), write));
    }

    [Fact]
    public void Two_reads_at_the_same_index_with_different_terms_are_a_violation() =>
        Assert.Single(Violations(Read(at: 5, sent: 0, ended: 1), Read(at: 5, sent: 0, ended: 1) with { At = new(new(2), 5) }));

    [Fact]
    public void One_stale_linearizable_read_injected_into_a_valid_history_is_detected()
    {
        var found = 0;
        for (var seed = 0; seed < 200; seed++)
        {
            var history = ValidHistory.Draw(seed, 150);
            var read = history.FindLastIndex(o => o is { Kind: OperationKind.Read, Level: ReadConsistency.Linearizable });
            var before = history.Where(o => o is { Acknowledged: true } && o.Ended < history[read].Sent).MaxBy(o => o.At!.Value.Index);
            if (read < 0 || before is null)
            {
                continue;
            }

            history[read] = history[read] with { At = new(new(1), before.At!.Value.Index - 1), MinPosition = null };
            Assert.NotEmpty(new ReadGuaranteeChecker(history, NoneLost).FindViolations());
            found++;
        }

        Assert.True(found > 150, $"only {found}");
    }

    private static List<string> Violations(params Operation[] history) => [.. new ReadGuaranteeChecker(history, NoneLost).FindViolations()];

    private static TimeSpan Moment(double at) => TimeSpan.FromMilliseconds(at);

    private static Operation Put(string value, long index, double sent, double ended) =>
        Read(index, sent, ended) with { Kind = OperationKind.Put, Value = value, Acknowledged = true };

    private static Operation Read(long at, double sent, double ended) =>
        new() { Client = "c", Key = "k", Kind = OperationKind.Read, At = new(new(1), at), Sent = Moment(sent), Ended = Moment(ended) };
}
