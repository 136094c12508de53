namespace RestReplicas.Api.Limits;

/// <summary>A resource that <see cref="Admission"/> counts. <see cref="ResourceLimit.Of"/> has the limit of each.</summary>
public enum Resource
{
    /// <summary>Writes, wherever they wait.</summary>
    Writes,

    /// <summary>The writes that have patches.</summary>
    Patches,

    /// <summary>The memory of bodies, and of the documents that patches make.</summary>
    BodyBytes,

    /// <summary>Lists that run on the pool for reads, or wait for it.</summary>
    Lists,

    /// <summary>Lists that are tried on the request's thread. Whether a page is small is known only after it was read.</summary>
    SmallLists,

    /// <summary>The memory of pages and large documents, until their clients have read them.</summary>
    ResponseBytes,

    /// <summary>The memory of aggregations' groups, beyond the first megabytes of each.</summary>
    GroupBytes,

    Feeds,

    ClusterEvents,

    Backups,
}
