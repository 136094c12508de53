using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;
using RestReplicas.Client.Reading;

namespace RestReplicas.Client.Json;

/// <summary>Writes and reads documents of one type. Raw bytes and <see cref="JsonElement"/> are kept byte for byte.</summary>
/// <param name="type">How to write and read other types; not used for raw bytes and <see cref="JsonElement"/>.</param>
internal sealed class DocumentFormat<T>(JsonSerializerOptions options, JsonTypeInfo<T>? type)
    where T : notnull
{
    /// <exception cref="NotSupportedException">The options do not know the type.</exception>
    public static DocumentFormat<T> Of(JsonSerializerOptions options)
    {
        var isRaw = default(T) is ReadOnlyMemory<byte> or JsonElement || typeof(T) == typeof(byte[]);
        return new(options, isRaw ? null : options.GetTypeInfo<T>());
    }

    /// <summary>Writes the values of filters on these documents.</summary>
    public ValueFormat Values => new(options, type);

    /// <summary>The root of the members that expressions name.</summary>
    public StoredMember Document => new(options, typeof(T)) { Contract = type, NumberHandling = options.NumberHandling };

    /// <summary>The condition that leaves out the documents of other derived types.</summary>
    public Condition TypeFilter => Subtypes?.TestOrMissing(Document) ?? Condition.True;

    private Subtypes? Subtypes => type is { Kind: JsonTypeInfoKind.Object } ? Subtypes.OfCollection(type) : null;

    /// <summary>Whether the change has a document that does not meet <see cref="TypeFilter"/>.</summary>
    public bool IsOfOtherType(DocumentChange change, ReadOnlyMemory<byte> body) =>
        change.Document is { } json && Subtypes?.Includes(JsonText.Parse(json.Of(body))) == false;

    public ReadOnlyMemory<byte> Write(T document) => document switch
    {
        byte[] bytes => bytes,
        ReadOnlyMemory<byte> bytes => bytes,
        JsonElement json => Encoding.UTF8.GetBytes(json.GetRawText()),
        _ => JsonSerializer.SerializeToUtf8Bytes(document, type!),
    };

    /// <param name="unknown">Members of the stored document that its type does not have; they are kept.</param>
    public ReadOnlyMemory<byte> Write(T document, IReadOnlyList<JsonProperty>? unknown)
    {
        var json = Write(document);
        if (unknown is not { Count: > 0 })
        {
            return json;
        }

        var known = JsonText.Parse(json.Span).EnumerateObject().ToList();
        var members = known.Concat(unknown.Where(member => !known.Exists(other => other.NameEquals(member.Name))));
        var all = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(all, new() { Encoder = options.Encoder }))
        {
            writer.WriteStartObject();
            foreach (var member in members.OrderBy(member => !member.Name.StartsWith('$'))) // "$type" has to be the first
            {
                writer.WritePropertyName(member.Name);
                writer.WriteRawValue(member.Value.GetRawText(), skipInputValidation: true);
            }

            writer.WriteEndObject();
        }

        return all.WrittenMemory;
    }

    /// <summary>With <see cref="ReplicaStoreOptions.PreserveStoredValues"/>, returns why a read would throw; otherwise null.</summary>
    public Exception? FindReadFailure(ReadOnlySpan<byte> json, ReplicaStoreOptions rules)
    {
        if (type is null || !TypedRead.Preserves(type, rules))
        {
            return null;
        }

        try
        {
            return Read(json, rules).Changes is [var change, ..] ? change.ToException(preserves: true) : null;
        }
        catch (Exception error) when (error is not OutOfMemoryException) // whatever the type's constructor or converter throws
        {
            return error;
        }
    }

    /// <returns>The document, and the stored values that it lacks.</returns>
    public (T Value, IReadOnlyList<ChangedValue> Changes) Read(ReadOnlySpan<byte> json, ReplicaStoreOptions rules)
    {
        if (typeof(T) == typeof(byte[]))
        {
            return ((T)(object)json.ToArray(), []);
        }

        if (typeof(T) == typeof(ReadOnlyMemory<byte>))
        {
            return ((T)(object)new ReadOnlyMemory<byte>(json.ToArray()), []);
        }

        if (typeof(T) == typeof(JsonElement))
        {
            return ((T)(object)JsonText.Parse(json), []);
        }

        var (value, changes) = TypedRead.Run(json, type!, rules);
        return ((T)value, changes);
    }

    /// <summary>
    /// Returns the members that the document's type neither has nor keeps as extension data: another version of the program may have
    /// written them. None if the type has a converter.
    /// </summary>
    public IEnumerable<JsonProperty> FindUnknown(T document, ReadOnlySpan<byte> json)
    {
        if (!options.TryGetTypeInfo(document.GetType(), out var actual) || actual.Kind != JsonTypeInfoKind.Object)
        {
            return [];
        }

        var known = ReadType.Of(actual);
        var keepsOthers = actual.Properties.Any(property => property is { IsExtensionData: true, Set: not null });
        var stored = JsonText.Parse(json).EnumerateObject();
        return stored.Where(member => !known.Knows(member.Name) && (!keepsOthers || member.Name.StartsWith('$')));
    }
}
