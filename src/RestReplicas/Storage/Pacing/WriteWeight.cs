namespace RestReplicas.Storage.Pacing;

/// <summary>The budget from which a command is paid, and a guess at its cost before that is known.</summary>
/// <param name="Kind">A single kind.</param>
/// <param name="Pages">About the number of pages with documents that the command changes.</param>
internal readonly record struct WriteWeight(IoWork Kind, int Pages)
{
    /// <summary>The size from which one entry may take far longer than any time limit, as with thousands of unique values.</summary>
    public const int LargeBytes = 32 * 1024;

    public const int MaxSmallPages = 32;

    /// <summary>The weight of an entry without a command.</summary>
    public static readonly WriteWeight Least = new(IoWork.SmallWrites, 1);

    private const int PageBytes = 2048;

    /// <summary>A step of a unique index is a single change, but handles about this many documents.</summary>
    private const int PagesOfStep = 200;

    /// <summary>
    /// Returns a command's weight. The removal of a few expired documents counts as small, because it also advances the cluster's time.
    /// </summary>
    public static WriteWeight Of(IReadOnlyList<Change> changes, int payloadBytes)
    {
        var pages = Math.Max(changes.Count, 1 + (payloadBytes / PageBytes));
        return changes switch
        {
            [ConstraintChange.CheckUniqueIndex or ConstraintChange.RemoveUniqueEntries, ..] => new(IoWork.BackgroundWrites, PagesOfStep),
            [Change.RevokeKey, ..] => Least,
            _ when pages <= MaxSmallPages && payloadBytes < LargeBytes => new(IoWork.SmallWrites, pages),
            [Change.RemoveHidden, ..] => new(IoWork.BackgroundWrites, pages),
            _ => new(IoWork.LargeWrites, pages),
        };
    }
}
