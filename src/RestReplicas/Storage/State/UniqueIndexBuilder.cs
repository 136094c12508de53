using RestReplicas.Model.Indexes;
using RestReplicas.Model.Values;
using RestReplicas.Storage.Constraints;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.State;

/// <summary>
/// Defines unique indexes, and indexes the values of the documents that are already there, in steps. The limits of a step are rules of
/// applying. Used inside transactions of the writer thread.
/// </summary>
internal sealed class UniqueIndexBuilder(
    SqliteConnection connection, IndexTable indexes, ConstraintTable constraints, UniqueEntryTable uniqueEntries, RemovalTable removals)
{
    private const int DocumentsPerStep = 200;
    private const int BytesPerStep = 1 << 20;

    /// <summary>The result is <see cref="ChangeResult.Created"/> unless the index was ready before. A failed one is replaced.</summary>
    public Outcome Apply(ConstraintChange.PutUniqueIndex put, Entry entry)
    {
        var definition = Encoding.UTF8.GetBytes(WithCollationOfFile(put.Definition));
        var index = UniqueIndex.Of(new(put.Collection, put.Name, entry.Position, entry.Timestamp, definition, ConstraintState.Checking));
        var found = constraints.Constraints[put.Collection].Find(put.Name);
        if (found?.Row.State is ConstraintState.Ready or ConstraintState.Checking)
        {
            var result = found.Row.State == ConstraintState.Ready ? ChangeResult.Replaced : ChangeResult.Created;
            return found.Definition.IsSameAs(index.Definition) ? Done(result, put) : new Outcome.OtherDefinition();
        }

        // Lists use it as a plain index.
        var plain = new Change.PutIndex(put.Collection, put.Name, index.Definition.Paths.Text);
        if (indexes.Apply(plain, entry) is not Outcome.Done and var full)
        {
            return full;
        }

        constraints.Put(CheckNext(index));
        return Done(ChangeResult.Created, put);
    }

    public Outcome Apply(ConstraintChange.CheckUniqueIndex step)
    {
        if (constraints.Constraints[step.Collection].Find(step.Name) is { Row.State: ConstraintState.Checking } index
            && index.Row.Number == step.Constraint)
        {
            constraints.Put(CheckNext(index));
        }

        return Done(ChangeResult.Checked, step);
    }

    /// <summary>
    /// A plain index never replaces a unique one: a program that defines its indexes at each start must not end the constraint.
    /// </summary>
    public Outcome Apply(Change.PutIndex plain, Entry entry) =>
        constraints.Constraints[plain.Collection].Find(plain.Name) is { } unique && unique.Definition.Paths.Text != plain.Path
            ? new Outcome.OtherDefinition()
            : indexes.Apply(plain, entry);

    private static Outcome.Done Done(ChangeResult result, Change change) => new([result], [change.Id]);

    private string WithCollationOfFile(string logged) =>
        FileFormat.Of(connection).Collation is >= Collation.Unicode and var collation
            ? UniqueDefinition.Parse(logged)?.WithCollation(collation).Text ?? logged
            : logged;

    /// <summary>Adds unique entries for the values of the next documents, and returns the constraint with its progress.</summary>
    private ConstraintRow CheckNext(UniqueIndex index)
    {
        var constraint = index.Row;
        var bytes = 0L;
        var values = 0;
        using var rows = connection.Rent($"SELECT {DocumentRow.Present} FROM documents d WHERE collection = ?1 AND id > ?2 ORDER BY id");
        rows.Bind(1, constraint.Collection).Bind(2, constraint.Reached);
        for (var read = 0; rows.Step(); read++)
        {
            var isFull = bytes >= BytesPerStep || values + UniqueDefinition.MaxValues > UniqueDefinition.MaxValuesInEntry;
            if (read == DocumentsPerStep || isFull)
            {
                return constraint;
            }

            var row = new DocumentRow(rows);
            var document = row.ToListed();
            row.Verify(constraint.Collection, document);
            bytes += document.Body.Length;
            constraint = constraint with { Reached = document.Id };
            if (removals.Hidden.Contains(constraint.Collection, document.Version, row.Meta.ExpiresAt))
            {
                continue;
            }

            var indexed = IndexedDocument.Of(constraint.Collection, document.Id, document.Body, [index]);
            var holders = uniqueEntries.NewFinder();
            var conflict = Conflict.FirstOf([indexed], holders)?.Conflict;
            if (conflict is not null || indexed.Overfull is not null)
            {
                return constraint with { State = ConstraintState.Failed, Holder = conflict?.Holder ?? "" };
            }

            uniqueEntries.Take(indexed, holders);
            values += indexed.UniqueEntries.Count;
            constraint = constraint with { Documents = constraint.Documents + 1 };
        }

        return constraint with { State = ConstraintState.Ready, Reached = "" };
    }
}
