using RestReplicas.Api.Errors;

namespace RestReplicas.Api.Limits;

/// <summary>How much of a resource all clients together may have.</summary>
/// <param name="Name">The resource in messages: "writes".</param>
/// <param name="Setting">The setting that decides <paramref name="Most"/>.</param>
public sealed record ResourceLimit(string Name, string Setting, long Most)
{
    /// <summary>The maximum size of a small response, as most are.</summary>
    public const int SmallResponseBytes = 256 * 1024;

    private const int SmallBodyBytes = 64 * 1024;

    /// <summary>More than a million groups. The pauses of the garbage collector grow with their number.</summary>
    private const long MaxDefaultGroupBytes = 512L << 20;

    /// <summary>The last part of the limit, which is left to requests that need no more than a small amount.</summary>
    public (long Amount, long Small) Reserve { get; private init; }

    /// <summary>Whether the limit also holds for a request that is alone, because nothing else limits its size.</summary>
    public bool LimitsLoneRequest { get; private init; }

    /// <summary>Whether a refusal says that no write was queued.</summary>
    public bool IsOfWrites { get; private init; }

    /// <summary>
    /// Whether requests never end by themselves. If no place is left, the client with the most loses one, and continues that stream later.
    /// </summary>
    public bool IsOfStreams { get; private init; }

    public static ResourceLimit Of(Resource resource, LimitSettings settings) => resource switch
    {
        Resource.Writes => new("writes", "Replication:WriteQueue", settings.Replication.WriteQueue) { IsOfWrites = true },
        Resource.Patches => new("patches", "Writes:WaitingPatches", settings.Writes.WaitingPatches) { IsOfWrites = true },
        Resource.BodyBytes => OfBodies(settings),
        Resource.Lists => new("lists", "Reads:ListQueue", settings.Reads.ListQueue),
        Resource.SmallLists => new("small lists", "Reads:ListQueue", 2 * Environment.ProcessorCount),
        Resource.ResponseBytes => OfResponses(settings.Reads),
        Resource.GroupBytes => OfGroups(settings.Reads),
        Resource.Feeds => new("readers of the changes", "Changes:Readers", settings.Changes.Readers) { IsOfStreams = true },
        Resource.ClusterEvents =>
            new("readers of the cluster's events", "Changes:Readers", settings.Changes.Readers) { IsOfStreams = true },
        Resource.Backups => new("backups", "Reads:Backups", settings.Reads.Backups),
        _ => throw new ArgumentOutOfRangeException(nameof(resource)),
    };

    /// <summary>The refusal at the limit of all clients, as an example for the OpenAPI document.</summary>
    public static Problem Example(Resource resource) => Of(resource, new(new(), new(), new(), new(), new(), new())).Reached();

    public Problem Reached() => Refusal($"All clients together have reached the limit for {Name} ({Setting}).");

    public Problem ShareReached() =>
        Refusal($"This client has reached its share of the limit for {Name} (Limits:ClientPercent of {Setting}).");

    private static long EighthOfMemory() => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8;

    /// <summary>Each body exists several times for a moment: as it arrived, as a command, and as garbage.</summary>
    private static ResourceLimit OfBodies(LimitSettings settings)
    {
        var (setting, configured) = settings.Replication.WriteQueueBytes < settings.Writes.BodyBytes
            ? ("Replication:WriteQueueBytes", settings.Replication.WriteQueueBytes)
            : ("Writes:BodyBytes", settings.Writes.BodyBytes);
        var most = Math.Min(configured, Math.Max(EighthOfMemory(), 2L * settings.Documents.MaxBatchBytes));
        return new("writes", setting, most) { Reserve = (most / 8, SmallBodyBytes), IsOfWrites = true };
    }

    private static ResourceLimit OfResponses(ReadOptions reads)
    {
        var most = reads.ResponseBytes > 0 ? reads.ResponseBytes : EighthOfMemory();
        return new("unread responses", "Reads:ResponseBytes", most) { Reserve = (most / 4, SmallResponseBytes) };
    }

    private static ResourceLimit OfGroups(ReadOptions reads)
    {
        var most = reads.GroupBytes > 0 ? reads.GroupBytes : Math.Min(EighthOfMemory(), MaxDefaultGroupBytes);
        return new("groups", "Reads:GroupBytes", most) { LimitsLoneRequest = true };
    }

    private Problem Refusal(string why)
    {
        var busy = Problems.Busy(why);
        return IsOfWrites ? Problems.Overloaded() with { Detail = $"{busy.Detail} Nothing was queued." } : busy;
    }
}

/// <summary>The sections of the settings that have limits.</summary>
public sealed record LimitSettings(
    LimitOptions Limits,
    ReadOptions Reads,
    WriteOptions Writes,
    ChangeOptions Changes,
    DocumentOptions Documents,
    ReplicationOptions Replication);
