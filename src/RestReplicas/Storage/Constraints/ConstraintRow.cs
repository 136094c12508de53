using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Constraints;

/// <summary>The state of a constraint. The numbers are stored.</summary>
public enum ConstraintState
{
    /// <summary>Writes obey the unique index, and the leader indexes the values of the documents that were there before.</summary>
    Checking = 0,
    Ready = 1,

    /// <summary>Existing documents broke the unique index. The index enforces nothing.</summary>
    Failed = 2,
}

/// <summary>A unique index or a schema: a row of the table <c>rules</c>, which is part of the replicated state.</summary>
/// <param name="Name">The name of the index, or <see cref="ConstraintChange.SchemaId"/>.</param>
/// <param name="Version">The position of the entry that defined the constraint.</param>
/// <param name="Definition">The schema, or <see cref="UniqueDefinition.Text"/> in UTF-8.</param>
internal sealed record ConstraintRow(
    string Collection, string Name, Position Version, long UpdatedAt, byte[] Definition, ConstraintState State)
{
    public const string Query =
        "SELECT number, collection, name, term, updated_at, definition, state, reached, holder, documents, hash FROM rules";

    public long Number => Version.Index;

    /// <summary>The id of the last document that was checked. If the index has failed, this document broke it.</summary>
    public string Reached { get; init; } = "";

    /// <summary>The id of the other document with the same value; empty unless the index has failed for that reason.</summary>
    public string Holder { get; init; } = "";

    /// <summary>The number of documents that were checked.</summary>
    public long Documents { get; init; }

    /// <summary>If the index has failed: the ids of two documents with the same value, or of one with too many values.</summary>
    public IReadOnlyList<string> BrokenBy => Holder.Length > 0 ? [Holder, Reached] : [Reached];

    public UInt128 Hash => RowHash.OfConstraint(Collection, Name, Version, UpdatedAt, Definition, (long)State, Reached, Holder, Documents);

    /// <summary>Reads a row of <see cref="Query"/>. Throws <see cref="DamagedStateException"/> if it does not match its hash.</summary>
    public static ConstraintRow Read(SqliteStatement row)
    {
        var constraint = ReadUnverified(row);
        return constraint.Hash == row.Sum(10)
            ? constraint
            : throw new DamagedStateException($"The rule {constraint.Collection}/{constraint.Name} does not match its hash.");
    }

    public static ConstraintRow ReadUnverified(SqliteStatement row)
    {
        var version = new Position(new Term(row.Long(3)), row.Long(0));
        return new(row.Text(1), row.Text(2), version, UpdatedAt: row.Long(4), row.Blob(5).ToArray(), (ConstraintState)row.Long(6))
        {
            Reached = row.Text(7),
            Holder = row.Text(8),
            Documents = row.Long(9),
        };
    }

    /// <summary>Returns the constraint with a name; null if there is none, as in all files of earlier levels.</summary>
    public static ConstraintRow? Find(SqliteConnection connection, string collection, string name)
    {
        if (!FileFormat.Of(connection).HasConstraints)
        {
            return null;
        }

        using var row = connection.Rent($"{Query} WHERE collection = ?1 AND name = ?2");
        return row.Bind(1, collection).Bind(2, name).Step() ? Read(row) : null;
    }

    /// <summary>Inserts the row, or replaces the one with its number.</summary>
    public void Write(SqliteConnection connection)
    {
        using var row = connection.Rent("INSERT OR REPLACE INTO rules VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11)");
        row.Bind(1, Number).Bind(2, Collection).Bind(3, Name).Bind(4, Version.Term.Value).Bind(5, UpdatedAt).Bind(6, Definition);
        row.Bind(7, (long)State).Bind(8, Reached).Bind(9, Holder).Bind(10, Documents).Bind(11, Hash).Run();
    }
}
