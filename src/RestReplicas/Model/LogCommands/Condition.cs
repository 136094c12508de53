namespace RestReplicas.Model.LogCommands;

/// <summary>A precondition on a document, evaluated when the command is applied (RFC 9110 §13.1).</summary>
public abstract record Condition
{
    /// <summary><c>If-None-Match: *</c>.</summary>
    public sealed record Absent : Condition;

    /// <summary><c>If-Match: *</c>.</summary>
    public sealed record Present : Condition;

    /// <summary><c>If-Match</c> with one or more versions.</summary>
    public sealed record AtVersion(IReadOnlyList<Position> Versions) : Condition;

    /// <summary>
    /// Set by the leader: the document is still the version that the change was computed from. If not, the change is
    /// computed again. Clients never see that outcome, and no idempotency key stores it (PROTOCOL.md, The life of a write).
    /// </summary>
    /// <param name="Version">Null if there was no document.</param>
    public sealed record Unchanged(Position? Version) : Condition;

    /// <summary>
    /// Set by the leader for the new document of an upsert: the unique index is ready, and no document holds the value. It fails as
    /// <see cref="Unchanged"/> does. <see cref="Holds"/> only tests that the id is free.
    /// </summary>
    /// <param name="Constraint">The number of the index.</param>
    /// <param name="Key">The hash of the value.</param>
    public sealed record ValueIsFree(long Constraint, ReadOnlyMemory<byte> Key) : Condition;

    /// <param name="condition">The condition; null always holds.</param>
    /// <param name="version">The document's version; null if there is none.</param>
    public static bool Holds(Condition? condition, Position? version) => condition switch
    {
        null => true,
        Absent or ValueIsFree => version is null,
        Present => version is not null,
        AtVersion at => version is { } current && at.Versions.Contains(current),
        Unchanged seen => version == seen.Version,
        _ => throw new InvariantBrokenException("a condition is of a known kind"),
    };
}
