using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Constraints;

/// <summary>Writes the table <c>rules</c>, and keeps its content in memory. Used inside transactions of the writer thread.</summary>
internal sealed class ConstraintTable(SqliteConnection connection, RunningDigest digest)
{
    private ConstraintSet? _constraints;

    /// <summary>All constraints. The table is read only when needed, because damage to it must not prevent reading the log.</summary>
    public ConstraintSet Constraints => _constraints ??= ReadAll(connection);

    /// <summary>Discards what is in memory, after a rollback.</summary>
    public void Reset() => _constraints = null;

    /// <summary>Writes a constraint, instead of the one with its name.</summary>
    public void Put(ConstraintRow row)
    {
        _constraints = Constraints.With(row);
        if (ConstraintRow.Find(connection, row.Collection, row.Name) is { } old)
        {
            Delete(old);
        }

        row.Write(connection);
        digest.Add(DigestTable.Constraints, row.Number, row.Hash);
    }

    /// <summary>Removes a constraint, if there is one with that name.</summary>
    public void Remove(string collection, string name)
    {
        if (ConstraintRow.Find(connection, collection, name) is not { } row)
        {
            return;
        }

        _constraints = Constraints.Without(row);
        Delete(row);
    }

    /// <summary>Applies <see cref="ConstraintChange.PutSchema"/> or <see cref="ConstraintChange.DeleteSchema"/>.</summary>
    public Outcome ChangeSchema(ConstraintChange change, Entry entry)
    {
        var version = ConstraintRow.Find(connection, change.Collection, change.Id)?.Version;
        if (!Condition.Holds(change.Condition, version))
        {
            return new Outcome.PreconditionFailed(0, version);
        }

        if (change is ConstraintChange.PutSchema put)
        {
            Put(new(put.Collection, put.Id, entry.Position, entry.Timestamp, put.Body.ToArray(), ConstraintState.Ready));
            return new Outcome.Done([version is null ? ChangeResult.Created : ChangeResult.Replaced], [put.Id]);
        }

        Remove(change.Collection, change.Id);
        return version is null ? new Outcome.NotFound(0) : new Outcome.Done([ChangeResult.Deleted], [change.Id]);
    }

    /// <summary>Reads all constraints. Throws <see cref="DamagedStateException"/>.</summary>
    public static ConstraintSet ReadAll(SqliteConnection connection) =>
        FileFormat.Of(connection).HasConstraints ? ConstraintSet.Of(ReadRows(connection)) : ConstraintSet.None;

    private static IEnumerable<ConstraintRow> ReadRows(SqliteConnection connection)
    {
        using var rows = connection.Rent(ConstraintRow.Query);
        while (rows.Step())
        {
            yield return ConstraintRow.Read(rows);
        }
    }

    private void Delete(ConstraintRow row)
    {
        using var delete = connection.Rent("DELETE FROM rules WHERE number = ?1");
        delete.Bind(1, row.Number).Run();
        digest.Remove(DigestTable.Constraints, row.Number, row.Hash);
    }
}
