using System.Collections.Immutable;
using RestReplicas.Storage.Constraints;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Revocations;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.State;

/// <summary>The facts that readers need about the state at one position, besides its rows. It is immutable.</summary>
/// <param name="Position">The last applied entry.</param>
/// <param name="Hidden">The documents that are hidden although their rows still exist.</param>
/// <param name="Constraints">The unique indexes and schemas.</param>
/// <param name="Revocations">The hashes of revoked keys. Keys are checked against <see cref="RevokedKeys"/>, which may be newer.</param>
/// <param name="LastErasure">The index of the last entry that forgot versions; 0 if the log has none.</param>
internal sealed record CommittedState(
    Position Position,
    FileFormat Format,
    HiddenDocuments Hidden,
    ConstraintSet Constraints,
    ImmutableHashSet<string> Revocations,
    long LastErasure)
{
    public static readonly CommittedState Empty = new(default, FileFormat.First, HiddenDocuments.None, ConstraintSet.None, [], 0);

    /// <summary>Reads the state from the file. Throws <see cref="DamagedStateException"/>.</summary>
    /// <param name="connection">A connection that is inside a transaction, or whose file does not change.</param>
    public static CommittedState Read(SqliteConnection connection) => new(
        PositionReader.ReadApplied(connection),
        FileFormat.Of(connection),
        HiddenDocuments.Read(connection),
        ConstraintTable.ReadAll(connection),
        RevocationTable.ReadAll(connection),
        ErasureTable.ReadLastIndex(connection));
}
