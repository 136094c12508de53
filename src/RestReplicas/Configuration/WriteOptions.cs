using System.ComponentModel.DataAnnotations;

namespace RestReplicas.Configuration;

/// <summary>How a follower handles a request that only the leader can execute.</summary>
public enum OnFollower
{
    /// <summary>Responds with 307 and the leader's public URL.</summary>
    Redirect,

    /// <summary>Forwards the request, for clients that cannot reach the leader's public URL.</summary>
    Forward,
}

/// <summary>Section <c>Writes</c>.</summary>
public sealed record WriteOptions
{
    [EnumDataType(typeof(OnFollower))]
    public OnFollower OnFollower { get; set; } = OnFollower.Redirect;

    [Range(typeof(TimeSpan), "00:00:00.001", "00:10:00")]
    public TimeSpan TimeLimit { get; set; } = TimeSpan.FromSeconds(5);

    [Range(typeof(TimeSpan), "00:00:00.001", "00:10:00")]
    public TimeSpan LongestTimeLimit { get; set; } = TimeSpan.FromSeconds(60);

    [Range(1L << 20, 16L << 30)]
    public long BodyBytes { get; set; } = 128L << 20;

    [Range(1, 1_000_000)]
    public int MinBodyRate { get; set; } = 1000;

    [Range(1, 1_000_000)]
    public int WaitingPatches { get; set; } = 10_000;

    [Range(1, 10_000)]
    public int RelayConnections { get; set; } = 256;

    /// <summary>How long a forwarding follower tries to connect to the leader. It is no setting; only tests change it.</summary>
    internal TimeSpan ConnectTimeout { get; set; } = TimeSpan.FromSeconds(1);
}
