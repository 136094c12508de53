using RestReplicas.Operations.Verification;

namespace RestReplicas.CommandLine.Tests.Verification;

/// <summary>What clients were told, against all that was committed: every lie about a write is found, also one that nobody could read any more.</summary>
[Tier(Tier.Full)]
public sealed class CommittedChangesTests
{
    private const int Seeds = 200;

    [Fact]
    public void The_verifier_finds_no_violation_when_all_responses_agree_with_the_committed_changes()
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var (history, changes) = ValidHistory.DrawAll(seed, 150);
            Assert.True(Violations(changes, history) is [], $"seed {seed}: {Violations(changes, history).FirstOrDefault()}");
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_committed_put_reported_as_not_applied_is_a_violation(bool byItsCondition) => AssertViolationForEachPut(
        (history, changes, write) => (Replace(history, write, write with { Outcome = byItsCondition ? OperationOutcome.Declined : OperationOutcome.Never, Acknowledged = false, At = null }), changes), "certainly did not");

    [Fact]
    public void A_committed_delete_reported_as_not_applied_is_a_violation()
    {
        var put = new Operation { Client = "c", Key = "k", Kind = OperationKind.Put, Value = "a", Sent = TimeSpan.Zero, Ended = TimeSpan.Zero, At = new(new(1), 1) };
        var delete = put with { Kind = OperationKind.Delete, Value = null, At = null, Outcome = OperationOutcome.Unknown };
        Change[] changes = [new(new(new(1), 1), "k", true, "a"), new(new(new(1), 2), "k", false, null)];
        Assert.Empty(Violations(changes, [put, delete]));
        Assert.Contains(
            "certainly did not",
            Assert.Single(Violations(changes, [put, delete with { Outcome = OperationOutcome.Never }])),
            StringComparison.Ordinal);
    }

    [Fact]
    public void An_acknowledged_write_missing_from_the_change_feed_is_a_violation() => AssertViolationForEachPut(
        (history, changes, write) => (history, changes.FindAll(c => c.At != write.At)), "is not among the changes");

    [Fact]
    public void A_write_committed_twice_is_a_violation() => AssertViolationForEachPut(
        (history, changes, write) => (history, [.. changes, changes.Find(c => c.At == write.At)! with { At = new(new(1), 9_999) }]), "happened twice");

    [Fact]
    public void A_write_committed_at_another_position_than_reported_is_a_violation() => AssertViolationForEachPut(
        (history, changes, write) => (Replace(history, write, write with { At = new(new(1), 9_999) }), changes), "another position");

    [Fact]
    public void A_write_committed_despite_a_false_precondition_is_a_violation() => AssertViolationForEachPut(
        (history, changes, write) => (Replace(history, write, write with { IfValue = "what was never there" }), changes), "its condition did not hold");

    [Fact]
    public void A_read_that_differs_from_the_state_at_its_position_is_a_violation()
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var (history, changes) = ValidHistory.DrawAll(seed, 60);
            foreach (var read in history.Where(o => o.SawState))
            {
                var wrong = Replace(history, read, read with { Value = read.Value is null ? "v0" : null });
                Assert.Contains("not the state at its position", Assert.Single(Violations(changes, wrong)), StringComparison.Ordinal);
            }
        }
    }

    [Fact]
    public void A_write_response_that_misreports_a_failed_precondition_or_the_documents_state_is_a_violation()
    {
        var put = new Operation { Client = "c", Key = "k", Kind = OperationKind.Put, Value = "a", Sent = TimeSpan.Zero, Ended = TimeSpan.Zero, At = new(new(1), 1) };
        var declined = put with { Value = "b", IfValue = "x", At = new(new(1), 2), Outcome = OperationOutcome.Declined, Existed = true, Current = new(new(1), 1) };
        Change[] changes = [new(new(new(1), 1), "k", true, "a")];
        Assert.Empty(Violations(changes, [put, declined]));
        foreach (var lie in (Operation[])[declined with { IfValue = "a" }, declined with { Existed = false }, declined with { Current = new(new(1), 9) }])
        {
            Assert.Contains("declined", Assert.Single(Violations(changes, [put, lie])), StringComparison.Ordinal);
        }

        Assert.Contains("opposite", Assert.Single(Violations(changes, [put with { Existed = true }])), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_verifier_reports_an_out_of_order_change_when_reading_the_change_feed_from_alternating_nodes()
    {
        using var feed = new HttpClient(new Feed("1.5", "1.7", "1.6"));
        var reader = new FeedReader([new("http://n1"), new("http://n2")], "c", feed);
        await reader.Begin();
        await reader.ReadThrough(new(new(1), 9));
        Assert.Equal([new(new(1), 5), new(new(1), 7), new(new(1), 6)], reader.Changes.Select(c => c.At));
        Assert.Matches("^n2 .*1.6.*1.7", Assert.Single(reader.Faults));
        Assert.True(reader.IsWhole);
    }

    [Fact]
    public async Task A_trimmed_change_feed_makes_the_verification_incomplete_but_is_not_a_violation()
    {
        using var trimmed = new HttpClient(new Feed());
        var reader = new FeedReader([new("http://n1"), new("http://n2")], "c", trimmed);
        await reader.Begin();
        await reader.ReadThrough(new(new(1), 9));
        Assert.False(reader.IsWhole);
        Assert.Empty(reader.Faults);
    }

    private static List<string> Violations(IReadOnlyList<Change> changes, IReadOnlyList<Operation> history) =>
        [.. new CommittedChanges(changes, history).FindViolations()];

    private static List<Operation> Replace(List<Operation> history, Operation old, Operation wrong) => history.ConvertAll(o => ReferenceEquals(o, old) ? wrong : o);

    /// <summary>For every put that was acknowledged, in many right histories. Of a delete, another one with an unknown outcome may be an excuse.</summary>
    private static void AssertViolationForEachPut(
        Func<List<Operation>, List<Change>, Operation, (List<Operation> History, List<Change> Changes)> lie, string sentence)
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var (history, changes) = ValidHistory.DrawAll(seed, 60);
            foreach (var write in history.Where(o => o is { Acknowledged: true, Kind: OperationKind.Put }))
            {
                var (told, made) = lie(history, changes, write);
                Assert.True(Violations(made, told).Exists(b => b.Contains(sentence, StringComparison.Ordinal)), $"seed {seed}: {write}");
            }
        }
    }

    /// <summary>First says where it begins, then a change a page; without any, that it no longer holds them.</summary>
    private sealed class Feed(params string[] positions) : HttpMessageHandler
    {
        private int _asked;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var page = _asked++;
            if (page > 0 && positions is [])
            {
                return Task.FromResult(new HttpResponseMessage(HttpStatusCode.Gone));
            }

            var (events, next) = page == 0 ? ("", "1.4")
                : ($$$"""{"position":"{{{positions[page - 1]}}}","changes":[{"id":"k","kind":"deleted"}]}""", page == positions.Length ? "1.9" : positions[page - 1]);
            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.OK)
            {
                Content = new StringContent($$"""{"events":[{{events}}],"next":"{{next}}","more":true}"""),
            });
        }
    }
}
