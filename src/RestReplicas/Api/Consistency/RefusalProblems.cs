using RestReplicas.Api.Errors;
using RestReplicas.Documents;

namespace RestReplicas.Api.Consistency;

/// <summary>Converts the documents' refusals of a write to problems.</summary>
internal static class RefusalProblems
{
    public static Problem Of(DocumentRefusal refusal) => refusal switch
    {
        DocumentRefusal.Overloaded => Problems.Overloaded(),
        DocumentRefusal.TooMuchWork => new Problem(
            "too-large",
            StatusCodes.Status413PayloadTooLarge,
            "The patch takes too much work.",
            "Its operations read, copy and search more of the document than Documents:MaxPatchWork allows, so nothing was written. "
            + "Send fewer, or PUT the document."),
        DocumentRefusal.TooCostlyToCheck => Problems.TooCostlyToCheck(),
        DocumentRefusal.Unclear(var filter, var why) => Problems.InvalidRequest(filter, why),
        DocumentRefusal.NoMatch => Problems.NoMatch(),
        DocumentRefusal.SearchStopped(var stop) => Problems.SearchStopped(stop),
        DocumentRefusal.CannotCreate(var error) => Problems.CannotCreate(error),
        DocumentRefusal.NotReady(var why) => Problems.Refused(why),
        DocumentRefusal.RecordGone => Problems.CursorExpired(),
        DocumentRefusal.NotStored(var gap) => Problems.NoRestorePoint(gap),
        DocumentRefusal.HistoryGone(var first) => Problems.RestorePointGone(first),
        _ => throw new InvalidOperationException($"no answer for {refusal.GetType().Name}"),
    };
}
