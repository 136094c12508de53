namespace RestReplicas.Tests.ReferenceModel;

/// <summary>One request for many documents.</summary>
internal sealed class BulkRequestSteps(World world, ChangeFeedSteps feed)
{
    private int _keys;

    private ModelStore Model => world.Model;

    public async Task Do(BulkChangeStep step)
    {
        var found = world.Matching(step.Collection, step.Filter);
        var limit = step.Limit == 0 ? "" : $"&limit={step.Limit}";
        for (var cursor = ""; cursor is not null;)
        {
            var request = new BulkRequest(
                step.Patch is null ? "DELETE" : "PATCH", $"/v1/{step.Collection}?{step.Filter}{limit}{cursor}", step.Patch, step.Value, step.HasKey ? $"many-{++_keys}" : null, "");
            var answer = await Ask(request);
            var isIncomplete = step.Limit == 0 && answer.Field("unfit") is not (null or "0");
            answer.Is(isIncomplete ? 409 : 200);
            var (changed, unfit) = (answer.Json.GetProperty(step.Patch is null ? "deleted" : "patched").GetInt32(), step.Patch is null ? 0 : answer.Json.GetProperty("unfit").GetInt32());
            var isOver = answer.Field("next") is null;
            Assert.True(step.Limit == 0 || changed <= step.Limit, answer.Text);
            Assert.True(isOver ? changed + unfit == found.Count : changed + unfit <= found.Count, $"of {found.Count}: {answer.Text}");
            var passed = found.Take(changed + unfit).Select(item => Mean(step, item.Id));
            var meant = passed.Where(change => change.Kind == Kind.Delete || CanPatch(change)).ToList();
            var leftOut = await feed.LearnChanges(meant);
            Assert.True(meant.Count - leftOut.Count == changed, $"{meant.Count} but for {leftOut.Count} of {found.Count}: {answer.Text}");
            found.RemoveRange(0, changed + unfit);
            if (request.Key is not null && isOver) // the repeat of an earlier part also counts the later ones
            {
                Model.Repeatable = Model.Repeatable.Add((world.Nodes.Now, request with { Answer = Say(answer) }));
            }

            cursor = isOver || changed == 0 ? null : $"&cursor={answer.Field("next")}";
        }
    }

    public async Task Do(EmptyStep step)
    {
        var request = new BulkRequest("DELETE", $"/v1/{step.Collection}?all=true{(step.NamesIndexes ? "&keep=indexes" : "")}", null, 0, step.HasKey ? $"many-{++_keys}" : null, "");
        var answer = (await Ask(request)).Is(200);
        Assert.Equal($$"""{"deleted":{{Model.Empty(answer["Replica-Position"]!, step.Collection)}},"next":null}""", answer.Text);
        if (request.Key is not null)
        {
            Model.Repeatable = Model.Repeatable.Add((world.Nodes.Now, request with { Answer = Say(answer) }));
        }
    }

    /// <summary>Repeats a bulk request, which must get the same response and change nothing. Later reads would detect a change.</summary>
    public async Task Do(RepeatBulkRequestStep step)
    {
        var known = Model.Repeatable.Where(one => one.At + ModelStore.KeyLife > world.Nodes.Now).ToList();
        if (known.Count > 0 && known[^(1 + (step.Back % known.Count))].Request is var request)
        {
            var answer = await Ask(request);
            Assert.Equal((request.Answer, "true"), (Say(answer), answer["Idempotency-Replayed"]));
            if (!request.Url.Contains("cursor=", StringComparison.Ordinal) && !request.Url.Contains("all=true", StringComparison.Ordinal))
            {
                (await Ask(request with { Url = $"{request.Url}&n[lt]=99" })).IsProblem(422, "idempotency-mismatch");
            }
        }
    }

    private static IntendedChange Mean(BulkChangeStep step, string id) =>
        new(step.Patch ?? Kind.Delete, new(step.Collection, id), null, false, step.Value);

    private bool CanPatch(IntendedChange change) => Model.ResultOf(change) is { } result && Model.Fits(change.At.Collection, result);

    /// <summary>The parts of an answer that a repetition has, too.</summary>
    private static string Say(TestResponse answer) => $"{answer.Status} {answer.Counts} after {answer["Replica-At"]}";

    private async Task<TestResponse> Ask(BulkRequest request)
    {
        var answer = await world.Nodes.Ask(
            request.Method,
            request.Url,
            false,
            () => request.Patch is { } patch ? new StringContent(SmallDocument.PatchText(patch, request.Value), new System.Net.Http.Headers.MediaTypeHeaderValue(WriteRequest.TypeOf(patch))) : null,
            request.Key is null ? [] : [("Idempotency-Key", request.Key)]);
        var isFirst = request.Answer.Length == 0; // a repetition may name a moment from before a restore or an upgrade
        Model.Moments = answer["Replica-At"] is { } moment && isFirst ? Model.Moments.Add(moment) : Model.Moments;
        if (isFirst)
        {
            Model.NoteUndoable(answer);
        }

        return answer;
    }
}

/// <param name="Answer">The response to the first attempt.</param>
internal sealed record BulkRequest(string Method, string Url, Kind? Patch, int Value, string? Key, string Answer);
