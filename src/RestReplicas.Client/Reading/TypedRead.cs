using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Json;

namespace RestReplicas.Client.Reading;

/// <summary>Reads a document as an object, and finds the stored values that did not come back.</summary>
internal static class TypedRead
{
    /// <summary>The option is about the program's types, and not about the client's own documents.</summary>
    public static bool Preserves(JsonTypeInfo contract, ReplicaStoreOptions options) =>
        options.PreserveStoredValues && contract.Type.Assembly != typeof(TypedRead).Assembly;

    /// <returns>The object, which only the serializer has touched: a second object is read for the comparison.</returns>
    public static (object Value, IReadOnlyList<ChangedValue> Changes) Run(
        ReadOnlySpan<byte> stored, JsonTypeInfo contract, ReplicaStoreOptions options)
    {
        var preserves = Preserves(contract, options);
        var discarded = options.DiscardedProperties;
        var discards = preserves && discarded.Count > 0 && ReadType.Of(contract).Reaches(discarded);
        var json = discards ? FieldRemover.Without(discarded, stored, ReadType.Of(contract)) : stored;
        Dictionary<ReadProperty, Exception>? failures = null;
        if (!TryRead(json, contract, out var value))
        {
            failures = [];
            json = FieldRemover.WithoutUncreatable(json, ReadType.Of(contract), failures);
            if (!TryRead(json, contract, out value))
            {
                json = FieldRemover.WithoutPrivate(discarded, json, ReadType.Of(contract));
                value = ReadOrThrow(json, contract);
            }
        }

        var needsComparison = preserves || failures is not null || ReadType.Of(contract).MayChangeValues;
        if (!needsComparison || contract.Kind == JsonTypeInfoKind.None)
        {
            return (value, []);
        }

        var copy = WholeNumbers.Deserialize(json, contract)!;
        if (IsWrittenAs(stored, copy, contract))
        {
            return (value, []);
        }

        var document = JsonText.Parse(stored);
        var changes = new ReadComparison(discarded, failures ?? []).Run(document, copy, contract);
        var mayBeDeliberate = changes is not [] && ReadType.Of(contract).HasCallbacks;
        if (mayBeDeliberate && CompareBeforeCallbacks(document, json, contract, discarded) is { } before)
        {
            changes.RemoveAll(change => change.Failure is null && before.HasKept(change.Path));
        }

        return (value, changes);
    }

    private static bool TryRead(ReadOnlySpan<byte> json, JsonTypeInfo contract, [NotNullWhen(true)] out object? value)
    {
        try
        {
            value = WholeNumbers.Deserialize(json, contract)!;
            return true;
        }
        catch (Exception error) when (error is not OutOfMemoryException) // whatever the type's constructor or converter throws
        {
            value = null;
            return false;
        }
    }

    /// <summary>Throws if the data does not fit. The serializer adds the value's path to only two types of exception.</summary>
    private static object ReadOrThrow(ReadOnlySpan<byte> json, JsonTypeInfo contract)
    {
        try
        {
            return WholeNumbers.Deserialize(json, contract)!;
        }
        catch (Exception error) when (error is not (JsonException or NotSupportedException or OutOfMemoryException))
        {
            if (RefusedValues.Find(error, json, ReadType.Of(contract)) is { } refusal)
            {
                throw refusal;
            }

            throw;
        }
    }

    /// <summary>Returns null if the object cannot be read without its callbacks.</summary>
    /// <param name="json">The stored document, without the values that are left out.</param>
    private static ReadComparison? CompareBeforeCallbacks(
        JsonElement stored, ReadOnlySpan<byte> json, JsonTypeInfo contract, ISet<string> discarded)
    {
        try
        {
            var bare = Callbacks.RemoveFrom(contract);
            var comparison = new ReadComparison(discarded, failures: []);
            comparison.Run(stored, WholeNumbers.Deserialize(json, bare)!, bare);
            return comparison;
        }
        catch (Exception error) when (error is not OutOfMemoryException) // a constructor may need what an inner callback has done
        {
            return null;
        }
    }

    /// <summary>The usual case, which is quicker to see than by comparing each value.</summary>
    private static bool IsWrittenAs(ReadOnlySpan<byte> stored, object copy, JsonTypeInfo contract)
    {
        try
        {
            return stored.SequenceEqual(JsonSerializer.SerializeToUtf8Bytes(copy, contract));
        }
        catch (Exception error) when (error is not OutOfMemoryException) // a getter may need a field that the query has omitted
        {
            return false;
        }
    }
}
