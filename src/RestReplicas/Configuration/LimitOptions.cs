using System.ComponentModel.DataAnnotations;

namespace RestReplicas.Configuration;

/// <summary>
/// Section <c>Limits</c>: connections, and the part of each limit that one client may use. Other sections set the other limits.
/// </summary>
public sealed record LimitOptions
{
    [Range(0, 1_000_000)]
    public int Connections { get; set; }

    [Range(1, 100)]
    public int ClientPercent { get; set; } = 50;
}
