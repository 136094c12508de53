using System.ComponentModel.DataAnnotations;

namespace RestReplicas.Configuration;

/// <summary>The section <c>History</c>: the limits for storing former versions of documents.</summary>
public sealed record HistoryOptions
{
    [Range(typeof(TimeSpan), "00:00:00", "3650.00:00:00")]
    public TimeSpan Keep { get; init; } = TimeSpan.FromDays(30);

    [Range(0, 1L << 50)]
    public long Bytes { get; init; }

    /// <summary>How long a mistake should be possible to undo: a day, unless <see cref="Keep"/> is shorter.</summary>
    internal TimeSpan UndoTime => TimeSpan.FromDays(Math.Min(1, Keep.TotalDays));

    /// <summary>Without <see cref="Bytes"/>, the history may be as large as the rest of the file, or this large.</summary>
    internal long LeastDefaultBytes { get; init; } = 1L << 30;

    /// <summary>The number of restore points that are kept for batches and for the entries of a quiet cluster.</summary>
    internal long BriefRestorePoints { get; init; } = 1_000_000;
}
