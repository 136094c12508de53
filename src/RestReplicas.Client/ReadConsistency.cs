using RestReplicas.Client.Json;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client;

/// <summary>How fresh the data of a read must be. <c>default</c> stands for <see cref="ReplicaStoreOptions.Consistency"/>.</summary>
[System.ComponentModel.TypeConverter(typeof(Hosting.ConsistencyConverter))]
public readonly struct ReadConsistency : IEquatable<ReadConsistency>
{
    /// <summary>Null if no consistency is chosen. That of <see cref="Session"/> is never sent.</summary>
    private readonly QueryParameter? _parameter;

    private ReadConsistency(QueryParameter parameter) => _parameter = parameter;

    /// <summary>The data includes everything that this <see cref="ReplicaStore"/> has written or read, on any node.</summary>
    public static ReadConsistency Session { get; } = new(QueryParameter.Of("consistency", "session"));

    /// <summary>The data of the node that answers: the quickest read, which may return older data than the read before.</summary>
    public static ReadConsistency Local { get; } = new(QueryParameter.Of("consistency", "local"));

    /// <summary>
    /// The data includes every write that was acknowledged before the read began. A majority of the nodes must be available.
    /// </summary>
    public static ReadConsistency Linearizable { get; } = new(QueryParameter.Of("consistency", "linearizable"));

    internal bool IsUnset => _parameter is null;

    /// <summary>True also if no consistency is chosen, because a store with another default chooses one.</summary>
    internal bool IsSession => IsUnset || this == Session;

    internal bool IsLinearizable => this == Linearizable;

    internal bool IsHistorical => _parameter?.Name == ".at";

    /// <summary>The data includes every write that was acknowledged at least this long before the read began.</summary>
    public static ReadConsistency MaxStaleness(TimeSpan time) =>
        new(QueryParameter.Of("maxStaleness", Math.Max(0, (long)time.TotalMilliseconds)));

    /// <summary>
    /// The data includes the write that made this version, and all earlier ones. Use it to read another program's writes.
    /// </summary>
    /// <param name="version">A <see cref="Document{T}.Version"/>, or the position of a batch or a change.</param>
    public static ReadConsistency AtLeast(string version) => new(QueryParameter.Of("minPosition", version));

    /// <summary>Reads the history: the documents as they were just before this time.</summary>
    /// <param name="time">A time that is not later than the cluster's clock.</param>
    public static ReadConsistency AsOf(DateTimeOffset time) => AsOf(WireFormat.Write(time));

    /// <inheritdoc cref="Equals(ReadConsistency)"/>
    public static bool operator ==(ReadConsistency left, ReadConsistency right) => left.Equals(right);

    /// <summary>Whether the two ask for different data.</summary>
    public static bool operator !=(ReadConsistency left, ReadConsistency right) => !left.Equals(right);

    /// <summary>Whether both ask for the same data.</summary>
    public bool Equals(ReadConsistency other) => _parameter?.Text == other._parameter?.Text;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is ReadConsistency other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(_parameter?.Text);

    /// <param name="at">A time or a position, in the format of the nodes.</param>
    internal static ReadConsistency AsOf(string at) => new(QueryParameter.Of(".at", at));

    /// <param name="setting">The name of the text in errors.</param>
    /// <exception cref="FormatException">The text names no consistency.</exception>
    internal static ReadConsistency Parse(string text, string setting) => text.Trim().ToUpperInvariant() switch
    {
        "SESSION" => Session,
        "LOCAL" => Local,
        "LINEARIZABLE" => Linearizable,
        _ => throw new FormatException($"{setting} must be Session, Linearizable or Local."),
    };

    /// <summary>Returns this consistency if one is chosen, or else the other.</summary>
    internal ReadConsistency Or(ReadConsistency other) => IsUnset ? other : this;

    /// <param name="minPosition">The position that the data must include for <see cref="Session"/>; null for none.</param>
    internal QueryParameter? ToParameter(string? minPosition) => minPosition switch
    {
        _ when !IsSession => _parameter,
        null => null,
        _ => QueryParameter.Of("minPosition", minPosition),
    };
}
