using System.ComponentModel.DataAnnotations;

namespace RestReplicas.Configuration;

/// <summary>
/// Section <c>Replication</c>: timing and limits of the protocol, the same on every node (PROTOCOL.md, Becoming leader and
/// Staying leader). Heartbeat × 3 &lt; QuorumTimeout &lt; ElectionSilence &lt; the lease's time to live.
/// </summary>
public sealed record ReplicationOptions
{
    [Range(typeof(TimeSpan), "00:00:00.010", "00:00:10")]
    public TimeSpan Heartbeat { get; set; } = TimeSpan.FromMilliseconds(100);

    [Range(typeof(TimeSpan), "00:00:00.050", "00:01:00")]
    public TimeSpan ElectionSilence { get; set; } = TimeSpan.FromMilliseconds(1000);

    [Range(typeof(TimeSpan), "00:00:00.040", "00:01:00")]
    public TimeSpan QuorumTimeout { get; set; } = TimeSpan.FromMilliseconds(800);

    [Range(typeof(TimeSpan), "00:00:00.050", "00:01:00")]
    public TimeSpan CampaignLimit { get; set; } = TimeSpan.FromMilliseconds(1000);

    [Range(typeof(TimeSpan), "00:00:00.100", "00:01:00")]
    public TimeSpan SaveLimit { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>Whether a leader stays although another voter is much quicker. It still hands over if its disk is nearly full.</summary>
    public bool KeepSlowLeader { get; set; }

    [Range(typeof(TimeSpan), "00:00:01", "1.00:00:00")]
    public TimeSpan ReplaceAfter { get; set; } = TimeSpan.FromSeconds(30);

    [Range(1, 1_000_000)]
    public int DigestEvery { get; set; } = 1024;

    [Range(typeof(TimeSpan), "00:00:01", "1.00:00:00")]
    public TimeSpan SnapshotPin { get; set; } = TimeSpan.FromMinutes(5);

    [Range(typeof(TimeSpan), "00:00:00.050", "00:01:00")]
    public TimeSpan BatchLimit { get; set; } = TimeSpan.FromSeconds(2);

    [Range(4 * 1024, 64 * 1024 * 1024)]
    public int BatchBytes { get; set; } = 1024 * 1024;

    /// <summary>The batches that may be under way to a follower. Tests lower it, to fill the window before a batch times out.</summary>
    internal int WindowBatches { get; set; } = ReplicaOptions.DefaultWindowBatches;

    [Range(1024 * 1024, 1024 * 1024 * 1024)]
    public int MessageBytes { get; set; } = 64 * 1024 * 1024;

    /// <summary>
    /// The maximum size of a log entry, in bytes: a larger one could exceed the size of a message, and would reach no follower.
    /// </summary>
    public int MaxEntryBytes => MessageBytes - BatchBytes;

    [Range(16, 100_000)]
    public int PeerQueue { get; set; } = 1024;

    [Range(64 * 1024, 1024 * 1024 * 1024)]
    public int TailBytes { get; set; } = 512 * 1024;

    [Range(1, 1_000_000)]
    public int WriteQueue { get; set; } = 10_000;

    /// <summary>Limits the size of all writes in progress, as <c>Writes:BodyBytes</c> does: the smaller of the two applies.</summary>
    [Range(1024L * 1024, 4L * 1024 * 1024 * 1024)]
    public long WriteQueueBytes { get; set; } = 4L * 1024 * 1024 * 1024;

    [Range(1, 1_000_000)]
    public int ReadQueue { get; set; } = 10_000;

    [Range(0, 10)]
    public int BatchRetries { get; set; } = 2;
}
