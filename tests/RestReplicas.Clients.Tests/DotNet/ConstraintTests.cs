using RestReplicas.Client;
using static RestReplicas.Clients.Tests.DotNet.ScriptedNodes;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>The client reports what a unique index or a schema has refused.</summary>
public sealed class ConstraintTests
{
    [Theory]
    [InlineData(HttpStatusCode.Conflict, "not-unique")]
    [InlineData(HttpStatusCode.UnprocessableEntity, "schema-violation")]
    public async Task UpdateAsync_does_not_retry_after_a_constraint_violation(HttpStatusCode status, string type)
    {
        using var nodes = new ScriptedNodes(got =>
            got.Method == "GET" ? Answer(HttpStatusCode.OK, """{"n":1}""", "1.1") : Refusal(status, type, position: "1.2"));

        var error = await Assert.ThrowsAsync<ReplicaStoreException>(() => nodes.Counters().UpdateAsync("a", same => same, Cancelled));

        Assert.Equal((status, type, WriteOutcome.NotApplied), (error.StatusCode!.Value, error.Problem, error.Outcome));
        Assert.Equal("GET PUT", string.Join(' ', nodes.Received.Select(got => got.Method)));
    }

    [Fact]
    public async Task A_restore_that_takes_several_requests_reports_the_sum_of_their_conflicts()
    {
        using var nodes = new ScriptedNodes(got => Answer(
            HttpStatusCode.OK,
            $$"""{"restored":5,"conflicts":{{got.Number}},"incomplete":true,"next":{{(got.Number == 1 ? "\"x\"" : "null")}}}"""));

        var result = await nodes.Counters().AllowIncomplete().RestoreAsync(DateTimeOffset.UnixEpoch, cancellationToken: Cancelled);

        Assert.Equal(new RestoreResult(10, 0) { Conflicts = 3 }, result);
    }
}
