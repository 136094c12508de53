namespace RestReplicas.Model.LogCommands;

/// <summary>
/// A change of the unique indexes or the schema of a collection, from <see cref="ClusterLevel.Constraints"/> on. It must be the only change
/// of its command. A constraint's number is the index of the entry that defined it.
/// </summary>
public abstract record ConstraintChange(string Collection, string Id, Condition? Condition) : Change(Collection, Id, Condition)
{
    /// <summary>Defines a unique index, and checks the first documents.</summary>
    /// <param name="Definition">The paths, whether case is ignored, and the filters.</param>
    public sealed record PutUniqueIndex(string Collection, string Name, string Definition) : ConstraintChange(Collection, Name, null);

    /// <summary>
    /// Adds the next documents to a unique index. Changes nothing unless that constraint is being checked.
    /// </summary>
    public sealed record CheckUniqueIndex(string Collection, string Name, long Constraint) : ConstraintChange(Collection, Name, null);

    /// <summary>Removes some unique entries of a unique index that was deleted or has failed.</summary>
    public sealed record RemoveUniqueEntries(long Constraint) : ConstraintChange("", "", null);

    /// <param name="Body">The bytes that the client sent, unchanged.</param>
    public sealed record PutSchema(string Collection, Condition? Condition, ReadOnlyMemory<byte> Body)
        : ConstraintChange(Collection, SchemaId, Condition);

    public sealed record DeleteSchema(string Collection, Condition? Condition) : ConstraintChange(Collection, SchemaId, Condition);

    /// <summary>The id of a schema. No document or index can have it.</summary>
    public const string SchemaId = "_schema";
}
