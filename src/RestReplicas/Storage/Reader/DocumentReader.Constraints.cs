using RestReplicas.Storage.Constraints;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.State;

namespace RestReplicas.Storage.Reader;

// Unique indexes and schemas.
public sealed partial class DocumentReader
{
    private readonly SchemaCache _schemas = new();

    /// <summary>The unique indexes and schemas, including those of all entries that were reported as applied.</summary>
    internal ConstraintSet Constraints => directory.States.Current.Constraints;

    /// <summary>Returns the schema of a collection as a document; null if it has none.</summary>
    public (Position Applied, StoredDocument? Schema) GetSchema(string collection) => Read((reader, state) =>
    {
        var row = ConstraintRow.Find(reader.Connection, collection, ConstraintChange.SchemaId);
        return (state.Position, row is null ? null : new StoredDocument(row.Name, row.Version, row.UpdatedAt, row.Definition));
    });

    /// <summary>Returns the compiled schema with that number; null if it is not in the cache.</summary>
    internal StoredSchema? FindCompiledSchema(string collection, long number) => _schemas.Find(collection, number);

    /// <summary>Returns the schema of a collection on a leader; null if it has none. Compiling it may take half a second.</summary>
    internal StoredSchema? CompileSchema(string collection)
    {
        var number = Constraints[collection].Schema;
        if (number == 0)
        {
            return null;
        }

        return _schemas.Find(collection, number) ?? Use(reader => CompileSchema(reader.Connection, collection));
    }

    /// <inheritdoc cref="Conflict.ToLeaveOut"/>
    internal List<Conflict> FindConflicts(IEnumerable<IndexedDocument> documents) =>
        Read((reader, state) => Conflict.ToLeaveOut(documents, NewHolderFinder(reader, state)));

    /// <summary>Returns the ids of the other documents that hold the values of a document.</summary>
    internal List<string> FindHolders(IndexedDocument document) => Read((reader, state) =>
    {
        var holders = NewHolderFinder(reader, state);
        return document.UniqueEntries.Select(each => holders.OtherHolder(document, each.Entry)).OfType<string>().Distinct().ToList();
    });

    /// <inheritdoc cref="HolderFinder.HolderOf"/>
    internal string? FindHolder(string collection, UniqueEntry entry) =>
        Read((reader, state) => NewHolderFinder(reader, state).HolderOf(collection, entry));

    /// <summary>Whether a document has a value of the unique index with this number.</summary>
    internal bool HasUniqueEntries(long constraint) =>
        Read((reader, _) => UniqueEntryRow.NextConstraint(reader.Connection, after: constraint - 1) == constraint);

    /// <summary>Returns the number of a constraint that has unique entries although it is not enforced; null if there is none.</summary>
    /// <param name="from">The lowest number to consider.</param>
    internal long? FindAbandonedUniqueEntries(long from) => Read((reader, state) =>
    {
        var constraint = UniqueEntryRow.NextConstraint(reader.Connection, after: from - 1);
        while (constraint is { } number && state.Constraints.IsEnforced(number))
        {
            constraint = UniqueEntryRow.NextConstraint(reader.Connection, number);
        }

        return constraint;
    });

    /// <param name="size">The number of documents in the collection.</param>
    private static StoredIndex Describe(SqliteConnection connection, LocalIndex index, long size)
    {
        if (ConstraintRow.Find(connection, index.Definition.Collection, index.Definition.Name) is not { } constraint)
        {
            return index.ToStored(size);
        }

        var progress = Math.Min(0.99, (double)constraint.Documents / Math.Max(1, size));
        var unique = new StoredUniqueness(UniqueIndex.Of(constraint).Definition, constraint.State, progress, constraint.BrokenBy);
        return index.ToStored(size) with { Unique = unique };
    }

    private static HolderFinder NewHolderFinder(ReadConnection reader, CommittedState state) =>
        new(reader.Connection, state.Hidden) { MayBeOutdated = true };

    private StoredSchema? CompileSchema(SqliteConnection connection, string collection) =>
        ConstraintRow.Find(connection, collection, ConstraintChange.SchemaId) is { } row ? _schemas.Compile(row) : null;

    /// <summary>Returns the query with the schema that its filters on <see cref="FieldPath.Valid"/> ask about.</summary>
    private DocumentQuery WithSchema(SqliteConnection connection, DocumentQuery query) =>
        query.UsesSchema && CompileSchema(connection, query.Collection) is { } schema
            ? query with { FitsSchema = schema.Fits }
            : query;
}
