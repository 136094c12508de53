namespace RestReplicas.Model.History;

/// <summary>
/// A place in the search of all versions, which means the same on every node. The search reads the stored versions by id, the newest
/// first, and then the log. A write moves a version only to a later place, so the search misses none.
/// </summary>
/// <param name="Id">The document's id; null in the log.</param>
/// <param name="Index">The index of the version or entry.</param>
public sealed record VersionPosition(string? Id, long Index)
{
    public static readonly VersionPosition Start = AfterDocument("");
    public static readonly VersionPosition End = InLog(long.MaxValue);

    public static readonly Comparer<VersionPosition> Order = Comparer<VersionPosition>.Create((x, y) => (x.Id, y.Id) switch
    {
        (null, null) => x.Index.CompareTo(y.Index),
        (null, _) => 1,
        (_, null) => -1,
        _ when x.Id == y.Id => y.Index.CompareTo(x.Index),
        _ => string.CompareOrdinal(x.Id, y.Id),
    });

    public static VersionPosition AfterDocument(string id) => new(id, Index: 0);

    public static VersionPosition InLog(long index) => new(Id: null, index);
}
