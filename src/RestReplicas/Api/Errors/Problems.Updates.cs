using RestReplicas.Documents.Patches;

namespace RestReplicas.Api.Errors;

// The problems of finding the document to update.
public static partial class Problems
{
    public static Problem NoMatch() => NotFound("No document matches 'where', so nothing was changed.");

    public static Problem CannotCreate(PatchError error) => InvalidRequest(
        "upsert",
        "An upsert must be able to create its document from the values in 'where', even if that document exists. "
        + $"{WhyNotCreated(error)} Nothing was changed.") with
    {
        Target = error.Target,
    };

    public static Problem SearchStopped(QueryStop stop) => NeedsIndex(
        "The search stopped before it had found the first match, so nothing was changed. "
        + "Create an index on the fields that 'where' compares for equality, followed by those of 'sort', or raise "
        + (stop == QueryStop.ScanLimit ? "Documents:MaxScan and Documents:MaxScanBytes." : "timeout."),
        stop) with
    {
        Parameter = "where",
    };

    private static string WhyNotCreated(PatchError error) => error switch
    {
        _ when FieldPath.SplitNames(error.Target).Any(name => name is "$" or ['$', '[', ..]) =>
            $"A new document has no elements for '{error.Target}'. Leave 'upsert' out. If that gets 404, send an upsert that has $push, "
            + "and $ne in place of the condition on the element.",
        { Kind: PatchErrorKind.NotAnArray } =>
            $"A new document has the filter's value in '{error.Target}', and no array. Leave 'upsert' out. If that gets 404, send an "
            + "upsert that has the whole array in $setOnInsert.",
        _ => PatchErrorText.Of(error),
    };
}
