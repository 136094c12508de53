namespace RestReplicas.Model.Values;

/// <summary>
/// The rules by which values are compared, sorted and indexed. They follow the cluster's level, so that an index never changes a result.
/// Each value includes those before it.
/// </summary>
public enum Collation
{
    /// <summary>Times are strings.</summary>
    Plain,

    /// <summary>Times with <c>Z</c> or an offset such as <c>+01:00</c> are instants (<see cref="InstantKey"/>).</summary>
    Rfc3339,

    /// <summary>So are times with seconds and an offset such as <c>+01</c> or <c>+0100</c>.</summary>
    ShortOffsets,

    /// <summary>
    /// So are times with a zone (RFC 9557). Beside a bound that is a time, a stored day is its midnight. All letters have a case
    /// (<see cref="CaselessKey"/>). A value inside an array on the way of a path has the key <see cref="ValueKey.InArray"/>.
    /// </summary>
    Unicode,
}

internal static class Collations
{
    public const Collation Newest = Collation.Unicode;

    public static readonly Collation[] All = Enum.GetValues<Collation>();

    public static Collation At(int level) => level switch
    {
        >= ClusterLevel.UnicodeCollation => Collation.Unicode,
        >= ClusterLevel.ShortOffsets => Collation.ShortOffsets,
        >= ClusterLevel.Instants => Collation.Rfc3339,
        _ => Collation.Plain,
    };
}
