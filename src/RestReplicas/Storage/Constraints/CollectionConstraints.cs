using System.Collections.Immutable;

namespace RestReplicas.Storage.Constraints;

/// <summary>The constraints of a collection, as they are kept in memory.</summary>
/// <param name="Schema">The number of its schema; 0 if it has none.</param>
/// <param name="Indexes">Its unique indexes, also failed ones, in the order of their numbers.</param>
internal sealed record CollectionConstraints(long Schema, ImmutableArray<UniqueIndex> Indexes)
{
    public static readonly CollectionConstraints None = new(Schema: 0, []);

    /// <summary>The unique indexes that writes obey.</summary>
    public ImmutableArray<UniqueIndex> Enforced { get; } = Indexes.RemoveAll(index => index.Row.State == ConstraintState.Failed);

    /// <summary>Whether a constraint can refuse a write.</summary>
    public bool CanRefuse => Schema != 0 || !Enforced.IsEmpty;

    /// <summary>Whether there are enforced indexes, and all of them are ready and <see cref="UniqueDefinition.IsPlain"/>.</summary>
    public bool HasOnlyPlainReadyIndexes =>
        !Enforced.IsEmpty && Enforced.All(index => index.Row.State == ConstraintState.Ready && index.Definition.IsPlain);

    public UniqueIndex? Find(string name) => Indexes.FirstOrDefault(index => index.Row.Name == name);

    /// <summary>Returns how many values a document of this size can hold at most.</summary>
    public long MaxValuesIn(long bytes) =>
        Enforced.Sum(index => index.Definition.Paths.HasEach ? Math.Min(bytes / 2, UniqueDefinition.MaxValues) : 1);

    /// <summary>Returns how many values a document holds at most. Only arrays are read.</summary>
    public int CountValues(byte[] body) => Enforced.Sum(index =>
        index.Definition.Paths.HasEach ? index.Definition.KeysOf(body)?.Count ?? UniqueDefinition.MaxValues : 1);

    /// <summary>Returns why a write is refused that adds or changes an array which an index ignores; null if it does not.</summary>
    /// <inheritdoc cref="IgnoredArrays.FindChanged"/>
    public string? ExplainIgnoredArray(ReadOnlyMemory<byte> body, Func<byte[]?> before)
    {
        foreach (var index in Enforced)
        {
            if (index.IgnoredArrays.FindChanged(body, before) is { } path)
            {
                return index.IgnoredArrays.Explain(index.Row.Name, path);
            }
        }

        return null;
    }

    public CollectionConstraints With(ConstraintRow row)
    {
        if (row.Name == ConstraintChange.SchemaId)
        {
            return new(row.Number, Indexes);
        }

        var indexes = Without(row.Name).Indexes.Add(UniqueIndex.Of(row));
        return new(Schema, [.. indexes.OrderBy(index => index.Row.Number)]);
    }

    public CollectionConstraints Without(string name) =>
        name == ConstraintChange.SchemaId ? new(Schema: 0, Indexes) : new(Schema, Indexes.RemoveAll(index => index.Row.Name == name));
}

internal sealed record UniqueIndex(ConstraintRow Row, UniqueDefinition Definition)
{
    public IgnoredArrays IgnoredArrays { get; } = new(Definition);

    public static UniqueIndex Of(ConstraintRow row) => new(
        row,
        UniqueDefinition.Parse(Encoding.UTF8.GetString(row.Definition))
            ?? throw new InvariantBrokenException("a unique index has a valid definition"));
}
