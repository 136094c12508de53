namespace RestReplicas.Api.Errors;

// The problems of finding the document to update.
public static partial class Problems
{
    public static Problem NoMatch() => NotFound("No document matches 'where', so nothing was changed.");

    public static Problem CannotCreate(PatchError error) => InvalidRequest(
        "upsert",
        "An upsert must be able to create its document from the values in 'where', even if that document exists. "
        + $"{PatchErrorText.Of(error)} Nothing was changed.") with
    {
        Target = error.Target,
    };

    public static Problem SearchStopped(QueryStop stop) => NeedsIndex(
        "The search stopped before it had found the first match, so nothing was changed. "
        + "Create an index on the fields that 'where' compares for equality, followed by those of 'sort', or raise "
        + (stop == QueryStop.ScanLimit ? "Documents:MaxScan and Documents:MaxScanBytes." : "timeout.")) with
    {
        Parameter = "where",
    };
}
