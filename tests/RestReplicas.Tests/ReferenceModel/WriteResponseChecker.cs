namespace RestReplicas.Tests.ReferenceModel;

/// <summary>What became of a write.</summary>
/// <param name="Position">Where it was decided, the first time.</param>
/// <param name="Made">Empty if it was refused.</param>
internal sealed record Decided(string Position, Refused? Refused, IReadOnlyList<AppliedChange> Made);

/// <summary>A write that was sent with a key.</summary>
internal sealed record KeyedWrite(string Key, WriteRequest Request, IReadOnlyList<IntendedChange> Changes, Decided Decided);

/// <summary>Whether an answer says what became of its write.</summary>
internal sealed class WriteResponseChecker(TestResponse answer, Decided decided, PreferReturn wanted, bool isReplayed, ModelStore model)
{
    public void Check(bool isBatch)
    {
        Assert.Equal(isReplayed ? "true" : null, answer["Idempotency-Replayed"]);
        if (decided.Refused is { } refused)
        {
            CheckRefusal(refused, isBatch);
        }
        else if (isBatch)
        {
            CheckBatch();
        }
        else
        {
            CheckSingleWrite(decided.Made[0]);
        }
    }

    private void CheckRefusal(Refused refused, bool isBatch)
    {
        answer.IsProblem(refused.Status, refused.Type);
        Assert.Equal((decided.Position, refused.Current), (answer.Field("position"), answer.Field("current")));
        Assert.Equal(refused.IsTaken, answer.Field("detail")!.StartsWith("There is already a document", StringComparison.Ordinal));
        Assert.Equal(isBatch || refused.Type == "patch-conflict", answer.Field("operation") is not null);
        var number = isBatch ? answer.Json.GetProperty("operation").GetInt32() : 0;
        if (refused.Clashes.Count > 0)
        {
            var told = new Clash(answer.Field("index")!, answer.Field("holder")!, number);
            Assert.Contains(refused.Clashes, clash => clash == told || clash == told with { Holder = "" });
        }

        if (isBatch)
        {
            Assert.Contains(number, refused.Numbers);
            Assert.StartsWith($"/operations/{number}", answer.Field("path"), StringComparison.Ordinal);
        }
    }

    private void CheckSingleWrite(AppliedChange made)
    {
        answer.Is(made.Status);
        if (made.Left is null)
        {
            Assert.Equal((0, null, null, null), (answer.Bytes.Length, answer["ETag"], answer["Location"], answer["Preference-Applied"]));
            return;
        }

        Assert.Equal(($"\"{decided.Position}\"", "application/json; charset=utf-8"), (answer["ETag"], answer["Content-Type"]));
        Assert.Equal(made.Status == 201 ? $"/v1/{made.At.Collection}/{made.At.Id}" : null, answer["Location"]);
        var isShown = IsShown(made);
        Assert.Equal(Applied(isShown), answer["Preference-Applied"]);
        Assert.Equal(isShown ? made.Left.Text : $$"""{"id":"{{made.At.Id}}","version":"{{decided.Position}}"}""", answer.Text);
    }

    private void CheckBatch()
    {
        answer.Is(200);
        Assert.Equal((decided.Position, null, null), (answer.Field("position"), answer["ETag"], answer["Location"]));
        Assert.Equal(Applied(decided.Made.All(made => made.Left is null || IsShown(made))), answer["Preference-Applied"]);
        Assert.Equal(
            decided.Made.Select(made => (
                made.Status, made.At.Collection, made.At.Id, made.Left is null ? null : decided.Position, made.Left is not null && IsShown(made) ? made.Left.Text : null)),
            answer.Json.GetProperty("results").EnumerateArray().Select(result => (
                result.GetProperty("status").GetInt32(), result.GetProperty("collection").GetString()!, result.GetProperty("id").GetString()!, result.GetProperty("version").GetString(),
                result.TryGetProperty("document", out var document) ? document.GetRawText() : null)));
    }

    /// <summary>What a patch made is known as long as it is there, or the log has it.</summary>
    private bool IsShown(AppliedChange made) => wanted == PreferReturn.Representation
        && (!isReplayed || made.Kind is Kind.Put or Kind.Post || model.Find(made.At)?.Version == decided.Position || IsInLog(made));

    /// <summary>Only the answer tells whether the log was trimmed.</summary>
    private bool IsInLog(AppliedChange made) =>
        !model.IsErased(new(made.At, "replaced", new(decided.Position, made.Left!, Expiry: null)))
        && (answer.Json.TryGetProperty("results", out var results)
            ? results[decided.Made.ToList().IndexOf(made)].TryGetProperty("document", out _)
            : answer["Preference-Applied"] is not null);

    private string? Applied(bool isWhole) => wanted switch
    {
        PreferReturn.Minimal => "return=minimal",
        PreferReturn.Representation when isWhole => "return=representation",
        _ => null,
    };
}
