using System.ComponentModel.DataAnnotations;

namespace RestReplicas.Configuration;

/// <summary>
/// Section <c>Changes</c>: readers of the change feed. <see cref="StorageOptions.LogWindowBytes"/> sets how far back it goes.
/// </summary>
public sealed record ChangeOptions
{
    [Range(1, 100_000)]
    public int Readers { get; set; } = 1000;

    [Range(typeof(TimeSpan), "00:00:00.010", "00:10:00")]
    public TimeSpan Heartbeat { get; set; } = TimeSpan.FromSeconds(15);

    [Range(typeof(TimeSpan), "00:00:00", "00:10:00")]
    public TimeSpan LongestWait { get; set; } = TimeSpan.FromSeconds(60);

    [Range(typeof(TimeSpan), "00:00:00.010", "00:10:00")]
    public TimeSpan SendLimit { get; set; } = TimeSpan.FromSeconds(10);

    [Range(1, 1000)]
    public int PageSize { get; set; } = 100;

    [Range(1, 10_000)]
    public int MaxPageSize { get; set; } = 1000;

    [Range(1 << 10, 1 << 26)]
    public int ReadBytes { get; set; } = 256 * 1024;

    [Range(0, 1L << 30)]
    public long TailBytes { get; set; } = 8 << 20;
}
