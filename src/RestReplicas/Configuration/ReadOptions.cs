using System.ComponentModel.DataAnnotations;

namespace RestReplicas.Configuration;

/// <summary>Section <c>Reads</c>.</summary>
public sealed record ReadOptions
{
    public bool Current { get; set; }

    [Range(typeof(TimeSpan), "00:00:00.001", "00:10:00")]
    public TimeSpan TimeLimit { get; set; } = TimeSpan.FromSeconds(5);

    [Range(typeof(TimeSpan), "00:00:00.001", "00:10:00")]
    public TimeSpan LongestTimeLimit { get; set; } = TimeSpan.FromSeconds(60);

    [Range(typeof(TimeSpan), "00:00:00", "00:00:10")]
    public TimeSpan CatchUp { get; set; } = TimeSpan.FromMilliseconds(250);

    [Range(1, 100_000)]
    public int ListQueue { get; set; } = 1000;

    [Range(0, int.MaxValue)]
    public int CompressFrom { get; set; } = 1024;

    [Range(0, 16L << 30)]
    public long ResponseBytes { get; set; }

    [Range(0, 16L << 30)]
    public long GroupBytes { get; set; }

    [Range(typeof(TimeSpan), "00:00:01", "1.00:00:00")]
    public TimeSpan SendLimit { get; set; } = TimeSpan.FromMinutes(2);

    [Range(1, 100)]
    public int Backups { get; set; } = 4;
}
