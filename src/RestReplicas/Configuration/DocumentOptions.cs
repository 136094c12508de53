using System.ComponentModel.DataAnnotations;

namespace RestReplicas.Configuration;

/// <summary>Section <c>Documents</c>: limits. They should be equal on all nodes, because requests may be redirected.</summary>
public sealed record DocumentOptions
{
    [Range(1024, 16 * 1024 * 1024)]
    public int MaxBytes { get; set; } = 1024 * 1024;

    [Range(1, 512)]
    public int MaxDepth { get; set; } = 64;

    [Range(1, 10_000)]
    public int MaxBatchOperations { get; set; } = 1000;

    [Range(1024, 64 * 1024 * 1024)]
    public int MaxBatchBytes { get; set; } = 4 * 1024 * 1024;

    [Range(1, 100_000)]
    public int MaxPatchOperations { get; set; } = 1000;

    [Range(1L << 20, 1L << 36)]
    public long MaxPatchWork { get; set; } = 64L << 20;

    [Range(1, 1000)]
    public int PageSize { get; set; } = 100;

    [Range(1, 10_000)]
    public int MaxPageSize { get; set; } = 1000;

    [Range(100, 100_000_000)]
    public int? MaxScan { get; set; }

    [Range(1L << 20, 1L << 36)]
    public long? MaxScanBytes { get; set; }
}
