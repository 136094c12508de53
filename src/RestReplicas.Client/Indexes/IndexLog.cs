using Microsoft.Extensions.Logging;

namespace RestReplicas.Client.Indexes;

internal static partial class IndexLog
{
    [LoggerMessage(
        101,
        LogLevel.Warning,
        "The unique index {Path} has its earlier condition, which misjudges null or missing fields, so it may let in a duplicate. "
        + "To replace it, give the index another name in your program, and DELETE that path when no program uses the old name. "
        + "The exact condition was refused: {Reason}")]
    public static partial void KeepsEarlierCondition(this ILogger log, string path, string reason);
}
