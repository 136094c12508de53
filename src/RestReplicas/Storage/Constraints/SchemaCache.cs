using RestReplicas.Model.Schemas;

namespace RestReplicas.Storage.Constraints;

/// <summary>
/// Keeps compiled schemas, one for each collection. When the cache is full, the largest schemas are evicted. Any thread can use it.
/// </summary>
internal sealed class SchemaCache
{
    private const long MaxBytes = 64 << 20;

    private readonly ConcurrentDictionary<string, StoredSchema> _schemas = new(StringComparer.Ordinal);
    private readonly Lock _compiling = new();
    private long _bytes;

    /// <summary>Returns the compiled schema with that number; null if it is not in the cache.</summary>
    public StoredSchema? Find(string collection, long number) =>
        _schemas.TryGetValue(collection, out var schema) && schema.Number == number ? schema : null;

    /// <summary>
    /// Compiles a schema, which may take half a second. One schema is compiled at a time, because that may take much memory.
    /// </summary>
    public StoredSchema Compile(ConstraintRow row)
    {
        if (Find(row.Collection, row.Number) is { } known)
        {
            return known;
        }

        lock (_compiling)
        {
            return Find(row.Collection, row.Number) ?? Add(row);
        }
    }

    private StoredSchema Add(ConstraintRow row)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        var compiled = CompiledSchema.Compile(row.Definition, out var error)
            ?? throw new InvalidOperationException($"This release cannot use the schema of {row.Collection}: {error}");

        // A schema keeps no more than what was allocated for it.
        var bytes = Math.Min(GC.GetAllocatedBytesForCurrentThread() - before, MaxBytes / 2);
        Remove(row.Collection);
        while (_bytes + bytes > MaxBytes)
        {
            Remove(_schemas.MaxBy(cached => cached.Value.Bytes).Key);
        }

        _bytes += bytes;
        return _schemas[row.Collection] = new StoredSchema(row.Number, compiled, bytes);
    }

    private void Remove(string collection)
    {
        if (_schemas.TryRemove(collection, out var removed))
        {
            _bytes -= removed.Bytes;
        }
    }
}

/// <param name="Number">The index of the entry that defined the schema.</param>
/// <param name="Bytes">The approximate size of the compiled schema.</param>
internal sealed record StoredSchema(long Number, CompiledSchema Compiled, long Bytes)
{
    /// <summary>
    /// Whether a document fits the schema. A document whose check takes too much work cannot be written either, so it does not fit.
    /// </summary>
    public bool Fits(ReadOnlyMemory<byte> body) => Compiled.Validate(body, new(CompiledSchema.DefaultBudget)) is ValidationResult.Valid;

    /// <summary>Returns why a document violates the schema; null if the document is valid.</summary>
    public string? ExplainViolation(ReadOnlyMemory<byte> body) => Compiled.Validate(body, new(CompiledSchema.DefaultBudget)) switch
    {
        ValidationResult.Valid => null,
        ValidationResult.Invalid([var first, ..]) => $"The result does not fit the schema at {first.Pointer}: {first.Detail}",
        _ => "Checking the result against the schema takes too much work.",
    };
}
