using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;

namespace RestReplicas.Api.BulkChanges;

/// <summary>The errors of a change that has had an effect, or may have had one, but has not done all that was asked.</summary>
internal static class BulkChangeProblems
{
    public const string OutOfTime = "The time was too short: allow more milliseconds with timeout in the URL, such as timeout=60000.";

    public const string StillJudging = $"The guard is still searching for a document that shows a mistake in the filters. {OutOfTime}";

    private const string PatchThemAlone = "Correct and patch them alone: a new request for all matches would patch the others again.";

    public static string HowToContinue(bool byKey) => byKey
        ? "To continue, repeat the request with the same Idempotency-Key."
        : "To continue, repeat the request with 'next' as 'cursor', until 'next' is null.";

    /// <param name="why">A sentence.</param>
    public static Problem Unfinished(string why, BulkChangeBody body, bool continuesByKey) => Problems.Unfinished(
        $"The request has changed {ChangedOf(body)} documents so far, which stay changed. {why} {HowToContinue(continuesByKey)}",
        WriteResponse.Json(body));

    public static Problem Incomplete(int leftOut, BulkChangeBody body)
    {
        var advice = body switch
        {
            { Restored: not null } => "The same request with preview=true lists them.",
            { UnfitDocuments: not null } => $"'unfitDocuments' names the first that this attempt has met. {PatchThemAlone}",
            _ => $"They are the matches that lack the patch, and the response to an earlier attempt names the first. {PatchThemAlone}",
        };
        return Problems.Incomplete(
            $"The request has changed {ChangedOf(body)} documents, which stay changed, and had to leave out {leftOut}. {advice} "
            + "For later changes to get 200 in that case, send the header Prefer: partial, and follow 'next' until it is null.",
            WriteResponse.Json(body));
    }

    /// <summary>For a request whose key is stored, but leads to no record.</summary>
    public static Problem UnknownAttempt(RequestName? name) => Unknown(
        "An earlier attempt of this request has begun, and the cluster has no record of how far it has come. "
        + $"This attempt has changed nothing, and neither will another with this key. {CheckOrUndo(name)}");

    /// <summary>For a step of unknown outcome that no cursor can continue.</summary>
    public static Problem UnknownStep(RequestName? name, bool isRepeatable) => Unknown(
        "No leader has reported the outcome of a step in time, so some documents may be changed. "
        + (isRepeatable
            ? "Repeat the request, with the same Idempotency-Key if it had one."
            : $"A repeat would change them again. {CheckOrUndo(name)}"));

    private static Problem Unknown(string detail) => Problems.OutcomeUnknown(position: null, reason: "") with { Detail = detail };

    private static string CheckOrUndo(RequestName? name) => name is null
        ? "Check the documents before you send a new request."
        : $"Check the documents before you send a new request, or undo the change: POST _restore?.request={name} in its collection.";

    private static long ChangedOf(BulkChangeBody body) => (body.Deleted ?? 0) + (body.Patched ?? 0) + (body.Restored ?? 0);
}
