using RestReplicas.Operations.Verification;

namespace RestReplicas.CommandLine.Tests.Verification;

/// <summary>The checker says that all is well only if enough was seen, and nothing wrong.</summary>
public sealed class VerdictTests
{
    private const int Enough = 10;

    private static readonly Operation Read = new()
    {
        Client = "c",
        Key = "k",
        Kind = OperationKind.Read,
        Level = ReadConsistency.Linearizable,
        Node = "n1",
        Sent = TimeSpan.Zero,
        Ended = TimeSpan.Zero,
    };

    private static readonly Operation Write = Read with { Kind = OperationKind.Put, Value = "a", Acknowledged = true };

    [Fact]
    public void Verification_passes_with_enough_writes_and_reads_and_no_violation()
    {
        Assert.True(Judge([], [.. Many(Write), .. Many(Read)]).Passed);
        Assert.False(Judge(["a lie"], [.. Many(Write), .. Many(Read)]).Passed);
    }

    [Fact]
    public void Verification_fails_and_names_what_is_missing_when_too_little_was_observed()
    {
        Assert.Contains("only 9 acknowledged writes", Last(Judge([], [.. Many(Write).Skip(1), .. Many(Read)])), StringComparison.Ordinal);
        Assert.Contains("only 9 linearizable reads", Last(Judge([], [.. Many(Write), .. Many(Read).Skip(1)])), StringComparison.Ordinal);
        Assert.Matches("n1 .*read", Last(Judge([], [.. Many(Write), .. Many(Read with { Node = "n2" })])));
        Assert.Contains("feed", Last(Judge([], [.. Many(Write), .. Many(Read)], seesChanges: false)), StringComparison.Ordinal);
        var unanswered = Many(Read with { Level = ReadConsistency.Local, MinPosition = new(new(1), 1), Outcome = OperationOutcome.Never });
        Assert.Contains("10 operations 'read, minPosition'", Last(Judge([], [.. Many(Write), .. Many(Read), .. unanswered])), StringComparison.Ordinal);
    }

    private static IEnumerable<Operation> Many(Operation operation) => Enumerable.Repeat(operation, Enough);

    private static string Last(VerificationReport verdict)
    {
        Assert.False(verdict.Passed);
        return verdict.Lines().Last();
    }

    private static VerificationReport Judge(string[] violations, IReadOnlyList<Operation> history, bool seesChanges = true) =>
        new(history, new(violations, history, Lost: 0, Changes: seesChanges ? Enough : null), "", [new("n1", new HttpClient())]);
}
