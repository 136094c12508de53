using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;
using RestReplicas.Client.Objects;
using RestReplicas.Client.Reading;

namespace RestReplicas.Client.Json;

/// <summary>Writes and reads documents of one type. Raw bytes and <see cref="JsonElement"/> are kept byte for byte.</summary>
/// <param name="type">How to read other types; null for raw bytes and <see cref="JsonElement"/>.</param>
internal sealed class DocumentFormat<T>(JsonSerializerOptions options, JsonTypeInfo? type)
    where T : notnull
{
    /// <summary>Null unless a base type gives the type a discriminator.</summary>
    private readonly Subtypes? _subtypes = type is { Kind: JsonTypeInfoKind.Object } ? Subtypes.OfCollection(type) : null;

    /// <summary>Writes the values of filters on these documents.</summary>
    public ValueFormat Values => new(options, type);

    /// <summary>The root of the members that expressions name.</summary>
    public StoredMember Document => new(options, typeof(T))
    {
        Contract = type,
        NumberHandling = options.NumberHandling,
        Writer = _subtypes is null ? null : document => JsonText.Write(document, Writer),
    };

    /// <summary>The condition that leaves out the documents of other derived types.</summary>
    public Condition TypeFilter => _subtypes?.TestOrMissing(Document) ?? Condition.True;

    /// <summary>The condition that also leaves out <see cref="Untyped"/> documents.</summary>
    public Condition StrictTypeFilter => _subtypes?.Test(Document) ?? Condition.True;

    /// <summary>The documents that may have any derived type.</summary>
    public Undecided Untyped => new(
        _subtypes?.IsMissing(Document) ?? Condition.False,
        $"has no '{_subtypes?.Field}', so it may have another type than {typeof(T).Name}. "
        + "Read each such document, and write it with PutAsync through the collection of its own type.");

    private static bool IsRaw => default(T) is ReadOnlyMemory<byte> or JsonElement || typeof(T) == typeof(byte[]);

    private JsonSerializerOptions WritingOptions => StateResolver.Of(options)?.Writing ?? options;

    /// <summary>Only a base type writes the discriminator.</summary>
    private JsonTypeInfo Writer => field ??= StoredMember.ContractOf(_subtypes?.Base ?? typeof(T), WritingOptions)
        ?? throw new NotSupportedException(
            $"Nothing was written, because only {_subtypes!.Base!.Name} writes the '{_subtypes.Field}' of {typeof(T).Name}. "
            + $"Add [JsonSerializable(typeof({_subtypes.Base.Name}))] to your JSON context.");

    /// <exception cref="NotSupportedException">The options do not know the type.</exception>
    public static DocumentFormat<T> Of(ReplicaStoreOptions store) =>
        IsRaw ? new(store.SerializerOptions, type: null) : Of(store.SerializerOptions, store);

    /// <exception cref="ArgumentException">The contract is not the one that its options have.</exception>
    public static DocumentFormat<T> Of(JsonTypeInfo<T> type, ReplicaStoreOptions store)
    {
        if (IsRaw || typeof(T).Assembly == typeof(ReplicaStore).Assembly)
        {
            return new(type.Options, IsRaw ? null : type);
        }

        // Options that are not read-only yet create a new contract for each call.
        return type.Options.TryGetTypeInfo(typeof(T), out var own) && OutlineOf(own).SequenceEqual(OutlineOf(type))
            ? Of(type.Options, store)
            : throw new ArgumentException(
                "The type information differs from that of its options. To change it, use a modifier of their resolver.", nameof(type));
    }

    /// <summary>Whether the change has a document that does not meet <see cref="TypeFilter"/>.</summary>
    public bool IsOfOtherType(DocumentChange change, ReadOnlyMemory<byte> body) => IsOfOtherType(change.Document, body);

    /// <summary>Whether there is a document that does not meet <see cref="TypeFilter"/>.</summary>
    public bool IsOfOtherType(JsonRange? document, ReadOnlyMemory<byte> body) =>
        document is { } json && _subtypes?.Includes(JsonText.Parse(json.Of(body))) == false;

    /// <exception cref="NotSupportedException">A value would not come back.</exception>
    public ReadOnlyMemory<byte> Write(T document) => document switch
    {
        byte[] bytes => bytes,
        ReadOnlyMemory<byte> bytes => bytes,
        JsonElement json => Encoding.UTF8.GetBytes(json.GetRawText()),
        _ => Write(document, Writer),
    };

    /// <summary>Returns the JSON of a changed object, with all that its type cannot see in the stored document.</summary>
    /// <param name="name">The document, for messages.</param>
    /// <exception cref="InvalidOperationException">Stored values would be lost.</exception>
    public ReadOnlyMemory<byte> WriteUpdate(T document, ReadOnlySpan<byte> storedJson, string name)
    {
        var json = Write(document);
        if (type is null || json.Span.SequenceEqual(storedJson))
        {
            return json;
        }

        var stored = JsonText.Parse(storedJson);
        var member = new StoredMember(options, typeof(T)) { Contract = ReaderOf(stored), NumberHandling = options.NumberHandling };

        // A document without a discriminator may have another derived type, so it gets none.
        var isUntyped = _subtypes is not null && !stored.TryGetProperty(_subtypes.Field, out _);
        var changed = isUntyped ? Write(document, WritingOptions.GetTypeInfo<T>()) : json;
        return UpdateMerger.Merge(stored, JsonText.Parse(changed.Span), member, name);
    }

    public T Read(ReadOnlySpan<byte> json)
    {
        if (type is not null)
        {
            var contract = _subtypes is null ? type : ReaderOf(JsonText.Parse(json));
            var document = (T)RefusedValues.Read(json, contract)!;
            Spellings.Check(json, contract);
            return document;
        }

        if (typeof(T) == typeof(JsonElement))
        {
            return (T)(object)JsonText.Parse(json);
        }

        return typeof(T) == typeof(byte[]) ? (T)(object)json.ToArray() : (T)(object)new ReadOnlyMemory<byte>(json.ToArray());
    }

    private static DocumentFormat<T> Of(JsonSerializerOptions source, ReplicaStoreOptions store)
    {
        var reading = store.ResolverOf(source).Reading;
        return new(reading, reading.GetTypeInfo<T>());
    }

    private static IEnumerable<object> OutlineOf(JsonTypeInfo contract) => contract.Properties
        .Select(object (each) => (each.Name, each.Get?.Method, each.Set?.Method, each.ShouldSerialize?.Method, each.CustomConverter?.Type))
        .Append((contract.Kind, contract.NumberHandling, contract.PolymorphismOptions?.DerivedTypes.Count));

    private static ReadOnlyMemory<byte> Write(T document, JsonTypeInfo contract)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(document, contract);
        if (Surrogates.MayBeIn(json))
        {
            Surrogates.Check(JsonText.Write(document, contract));
        }

        return json;
    }

    /// <exception cref="JsonException">The document has another derived type.</exception>
    private JsonTypeInfo ReaderOf(JsonElement stored)
    {
        if (_subtypes is null || !stored.TryGetProperty(_subtypes.Field, out var name))
        {
            return type!;
        }

        return _subtypes.Includes(stored)
            ? StoredMember.ContractOf(_subtypes.Base!, options) ?? type!
            : throw new JsonException(
                $"Its '{_subtypes.Field}' is {name.GetRawText()}, so it is no {typeof(T).Name}. Read it as {_subtypes.Base!.Name}.");
    }
}
