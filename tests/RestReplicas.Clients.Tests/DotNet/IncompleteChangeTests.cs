using RestReplicas.Client;
using static RestReplicas.Clients.Tests.DotNet.ScriptedNodes;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>A bulk change returns only if it has done all its work, and its errors describe the whole call.</summary>
public sealed class IncompleteChangeTests
{
    private const string FirstPatches = """{"patched":200,"unfit":1,"unfitDocuments":[{"id":"a","reason":"No money."}],"next":"c1"}""";
    private const string LastPatches = """{"patched":5,"unfit":0,"next":null}""";
    private const string FirstDeletions = """{"deleted":200,"next":"c1"}""";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_patch_or_an_update_with_an_unfit_document_finishes_and_then_throws_with_the_whole_result(bool isPatch)
    {
        using var nodes = InTurn(Part(FirstPatches), Part(LastPatches));
        var query = nodes.Counters().Query();

        var error = await Assert.ThrowsAsync<IncompletePatchException>(() => isPatch
            ? query.PatchAsync(patch => patch.Increment(counter => counter.Count, 1), all: true, cancellationToken: Cancelled)
            : Increment(query));

        Assert.Equal((205, 1, "s1.3"), (error.Result.Patched, error.Result.Unfit, error.Result.Request));
        Assert.Equal([new SkippedDocument("a", "No money.")], error.Result.UnfitDocuments);
        Assert.Equal((WriteOutcome.Applied, HttpStatusCode.Conflict, "incomplete"), (error.Outcome, error.StatusCode, error.Problem));
        Assert.Equal([error.IdempotencyKey, error.IdempotencyKey], nodes.Received.Select(request => request.Key));
        Assert.Equal(
            "The call has changed 205 documents, and left 1 matching documents unchanged. For example, 'a': No money. "
            + "To undo the changes, call UndoAsync(\"s1.3\"). To accept this in later calls, call AllowIncomplete() on the collection.",
            error.Message);
    }

    [Fact]
    public async Task AllowIncomplete_returns_the_result_and_leaves_the_original_collection_strict()
    {
        using var nodes = new ScriptedNodes(_ => Answer(HttpStatusCode.OK, """{"patched":0,"unfit":2,"next":null}"""));
        var counters = nodes.Counters();

        Assert.Equal(new(Patched: 0, Unfit: 2), await Increment(counters.AllowIncomplete().Query()));

        var error = await Assert.ThrowsAsync<IncompletePatchException>(() => Increment(counters.Query()));
        Assert.DoesNotContain("UndoAsync", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_undo_throws_if_any_part_is_incomplete()
    {
        using var nodes = InTurn(
            Part("""{"restored":2,"skipped":1,"skippedDocuments":[{"id":"a","reason":"Written since."}],"incomplete":true,"next":"c1"}"""),
            Part("""{"restored":3,"skipped":0,"next":null}"""));

        var error = await Assert.ThrowsAsync<IncompleteRestoreException>(() => nodes.Counters().UndoAsync("s1.1", default, "k", Cancelled));

        Assert.Equal((5, 1, true), (error.Result.Restored, error.Result.Skipped, error.Result.IsIncomplete));
        Assert.Equal((WriteOutcome.Applied, "s1.3", "k"), (error.Outcome, error.Request, error.IdempotencyKey));
        Assert.Contains("'a': Written since.", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restore_does_not_throw_for_skipped_documents_alone()
    {
        using var nodes = InTurn(Part("""{"restored":2,"skipped":7,"next":null}"""));

        var result = await nodes.Counters().RestoreAsync(DateTimeOffset.UnixEpoch, cancellationToken: Cancelled);

        Assert.Equal((2, 7, false), (result.Restored, result.Skipped, result.IsIncomplete));
    }

    [Theory]
    [InlineData(HttpStatusCode.Forbidden, "key-refused", true)]
    [InlineData(HttpStatusCode.Gone, "cursor-expired", false)]
    public async Task A_refused_later_part_has_an_unknown_outcome(HttpStatusCode status, string type, bool advisesRepeat)
    {
        using var nodes = InTurn(Part(FirstDeletions), Refusal(status, type));

        var error = await Assert.ThrowsAsync<ReplicaStoreException>(() => nodes.Counters().Query().DeleteAsync(true, "k", Cancelled));

        Assert.Equal((WriteOutcome.Unknown, status, type), (error.Outcome, error.StatusCode, error.Problem));
        Assert.Equal(("s1.3", "k"), (error.Request, error.IdempotencyKey));
        Assert.StartsWith("The call has stopped after it changed 200 documents.", error.Message, StringComparison.Ordinal);
        Assert.Equal(advisesRepeat, error.Message.Contains("repeat the call", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_refused_later_part_is_not_applied_if_the_earlier_parts_have_changed_nothing()
    {
        var empty = Answer(HttpStatusCode.OK, """{"deleted":0,"next":"c1"}""");
        using var nodes = InTurn(empty, Refusal(HttpStatusCode.Gone, "cursor-expired"));

        var error = await Assert.ThrowsAsync<ReplicaStoreException>(() => nodes.Counters().Query().DeleteAsync(true, "k", Cancelled));

        Assert.Equal(WriteOutcome.NotApplied, error.Outcome);
    }

    [Fact]
    public async Task A_call_that_is_cancelled_in_a_later_part_says_what_it_has_changed()
    {
        using var cancellation = new CancellationTokenSource();
        using var nodes = new ScriptedNodes(async request =>
        {
            if (request.Number == 1)
            {
                return Part(FirstDeletions);
            }

            await cancellation.CancelAsync();
            return Refusal(HttpStatusCode.ServiceUnavailable, "no-leader");
        });

        var error = await Assert.ThrowsAsync<OperationCanceledException>(() =>
            nodes.Counters().Query().DeleteAsync(all: true, cancellationToken: cancellation.Token));

        var failure = Assert.IsType<ReplicaStoreException>(error.InnerException);
        Assert.Equal((WriteOutcome.Unknown, "s1.3", cancellation.Token), (failure.Outcome, failure.Request, error.CancellationToken));
    }

    [Theory]
    [InlineData("incomplete", "committed", WriteOutcome.Applied)]
    [InlineData("unfinished", "unknown", WriteOutcome.Unknown)]
    [InlineData("not-unique", "none", WriteOutcome.NotApplied)]
    public async Task The_outcome_of_a_409_is_that_of_its_body(string type, string outcome, WriteOutcome expected)
    {
        using var nodes = InTurn(Refusal(HttpStatusCode.Conflict, type, outcome, position: "1.4"));

        var error = await Assert.ThrowsAsync<ReplicaStoreException>(() => Increment(nodes.Counters().Query()));

        Assert.Equal(expected, error.Outcome);
    }

    [Fact]
    public async Task A_change_that_no_retry_can_finish_fails_with_the_advice_of_the_node_and_the_name_of_the_request()
    {
        const string Unknown = """{"type":"outcome-unknown","detail":"Check the documents, or undo the request.","outcome":"unknown"}""";
        using var nodes = new ScriptedNodes(request => request.Number == 1
            ? Named(Answer(HttpStatusCode.GatewayTimeout, Unknown))
            : Refusal(HttpStatusCode.InternalServerError, "internal-error")); // ends the call without a timeout

        var error = await Assert.ThrowsAsync<ReplicaStoreException>(() => Increment(nodes.Counters().Query()));

        Assert.Equal((WriteOutcome.Unknown, "s1.3"), (error.Outcome, error.Request));
        Assert.Contains("Check the documents, or undo the request.", error.Message, StringComparison.Ordinal);
        Assert.EndsWith("The request's name, for an undo, is s1.3.", error.Message, StringComparison.Ordinal);
    }

    private static Task<PatchResult> Increment(ReplicaQuery<Counter> query) =>
        query.ModifyAsync(update => update.Increment(counter => counter.Count, 1), all: true, cancellationToken: Cancelled);

    private static ScriptedNodes InTurn(params HttpResponseMessage[] responses) => new(request => responses[request.Number - 1]);

    private static HttpResponseMessage Part(string body) => Named(Answer(HttpStatusCode.OK, body));

    private static HttpResponseMessage Named(HttpResponseMessage response)
    {
        response.Headers.Add("Replica-Request", "s1.3");
        return response;
    }
}
