using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Json;
using RestReplicas.Client.Members;
using RestReplicas.Client.Objects;

namespace RestReplicas.Client.Reading;

/// <summary>
/// Writes a changed document with all that its type cannot see in the stored one: unknown fields at any depth, and the offsets, digits and
/// spellings of untouched values. Names, enums and quoted numbers get the form that this program writes, which migrates the document.
/// </summary>
internal sealed class UpdateMerger(Utf8JsonWriter writer, string documentName)
{
    private readonly List<string> _path = [];

    /// <exception cref="InvalidOperationException">Stored values would be lost.</exception>
    public static ReadOnlyMemory<byte> Merge(JsonElement stored, JsonElement changed, StoredMember document, string name)
    {
        var json = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(json, new() { Encoder = document.Options.Encoder }))
        {
            new UpdateMerger(writer, name).Write(stored, changed, document);
        }

        return json.WrittenMemory;
    }

    private static bool HaveSameText(JsonElement one, JsonElement other) =>
        JsonMarshal.GetRawUtf8Value(one).SequenceEqual(JsonMarshal.GetRawUtf8Value(other));

    private static bool IsReference(JsonElement json, StoredMember member) =>
        member.Options.ReferenceHandler is not null && json.ValueKind == JsonValueKind.Object && json.TryGetProperty("$ref", out _);

    private static Dictionary<string, JsonElement> FieldsOf(JsonElement json)
    {
        var fields = new Dictionary<string, JsonElement>();
        foreach (var field in json.EnumerateObject())
        {
            fields[field.Name] = field.Value;
        }

        return fields;
    }

    private static bool HaveSameType(JsonElement stored, JsonElement changed, StoredMember member) =>
        Subtypes.TypeOf(stored, member.Contract!) == Subtypes.TypeOf(changed, member.Contract!);

    private static StoredMember? FindSharedCase(JsonElement stored, JsonElement changed, StoredMember union) =>
        Unions.CaseOf(changed, union) is { } own && own.Type == Unions.CaseOf(stored, union)?.Type ? own : null;

    /// <summary>Whether a missing field reads as null, so that a null is no value that the program has set.</summary>
    private static bool IsReadAsNull(string name, StoredObject owner, JsonElement storedOwner) =>
        owner.PropertyOf(name) is { IsRequired: false }
        && InitialValueOf(name, owner, storedOwner).ValueKind is JsonValueKind.Null or JsonValueKind.Undefined;

    /// <summary>Returns the stored entries, also by the keys that this program writes for them, such as a GUID in small letters.</summary>
    private static Dictionary<string, JsonElement> EntriesOf(JsonElement stored, StoredMember dictionary)
    {
        var entries = FieldsOf(stored);
        var keepsKeys = dictionary.Contract!.KeyType == typeof(string) && dictionary.Options.DictionaryKeyPolicy is null;
        foreach (var entry in stored.EnumerateObject().Where(_ => !keepsKeys))
        {
            var alone = JsonText.Parse(Encoding.UTF8.GetBytes($"{{{JsonText.Quote(entry.Name)}:{entry.Value.GetRawText()}}}"));
            var respelled = JsonText.Parse(Encoding.UTF8.GetBytes(StoredPart.Respell(alone, dictionary) ?? "{}"));
            entries.TryAdd(respelled.EnumerateObject().Select(each => each.Name).LastOrDefault(entry.Name), entry.Value);
        }

        return entries;
    }

    /// <param name="stored">Undefined for a new value.</param>
    private void Write(JsonElement stored, JsonElement changed, StoredMember member)
    {
        var hasReference = IsReference(stored, member) || IsReference(changed, member);
        if (stored.ValueKind == JsonValueKind.Undefined || hasReference || HaveSameText(stored, changed))
        {
            Copy(changed);
            return;
        }

        switch (member.Kind, stored.ValueKind, changed.ValueKind)
        {
            case (JsonTypeInfoKind.Object, JsonValueKind.Object, JsonValueKind.Object) when HaveSameType(stored, changed, member):
                WriteObject(stored, changed, member);
                break;
            case (JsonTypeInfoKind.Dictionary, JsonValueKind.Object, JsonValueKind.Object):
                WriteEntries(EntriesOf(stored, member), changed, StoredPart.ItemOf(member));
                break;
            case (JsonTypeInfoKind.Enumerable, JsonValueKind.Object, JsonValueKind.Object): // with preserved references
                WriteEntries(FieldsOf(stored), changed, member);
                break;
            case (JsonTypeInfoKind.Enumerable, JsonValueKind.Array, JsonValueKind.Array):
                WriteElements(stored, changed, member);
                break;
            case (JsonTypeInfoKind.Union, _, _) when FindSharedCase(stored, changed, member) is { } shared:
                Write(stored, changed, shared);
                break;
            case (JsonTypeInfoKind.None, _, _):
                WriteValue(stored, changed, member);
                break;
            default:
                Copy(changed);
                break;
        }
    }

    private void WriteValue(JsonElement stored, JsonElement changed, StoredMember member)
    {
        // The program's own converter sees the whole value, and may write a new form on purpose.
        var keepsForm = !member.HasOwnConverter && !(member.ValueType.IsEnum && stored.ValueKind == JsonValueKind.String);
        if (!keepsForm || StoredPart.Respell(stored, member) != StoredPart.TextOf(changed))
        {
            Copy(changed);
        }
        else if (stored.ValueKind == changed.ValueKind)
        {
            Copy(stored);
        }
        else if (member.IsPlainNumber && stored.ValueKind == JsonValueKind.String && JsonText.IsLiteral(stored.GetString()!))
        {
            writer.WriteRawValue(stored.GetString()!);
        }
        else
        {
            Copy(changed);
        }
    }

    private void WriteObject(JsonElement stored, JsonElement changed, StoredMember member)
    {
        var owner = new StoredObject(stored, member.Contract!);

        // The last of several spellings is the one that was read.
        var known = new Dictionary<string, (JsonPropertyInfo Property, JsonElement Json)>();
        foreach (var field in stored.EnumerateObject())
        {
            if (owner.PropertyOf(field.Name) is { Get: not null } property)
            {
                known[property.Name] = (property, field.Value);
            }
        }

        var fields = FieldsOf(changed);
        writer.WriteStartObject();
        foreach (var field in stored.EnumerateObject().Where(field => field.Name.StartsWith('$') && IsKept(field)))
        {
            WriteField(field.Name, () => Copy(field.Value)); // a discriminator has to be the first
        }

        var names = changed.EnumerateObject().Select(field => field.Name).OrderByDescending(name => name.StartsWith('$'));
        foreach (var name in names.Union(known.Keys))
        {
            var (property, before) = known.GetValueOrDefault(name);
            var after = fields.GetValueOrDefault(name);
            if (property is not null || after.ValueKind != JsonValueKind.Null || !IsReadAsNull(name, owner, stored))
            {
                WriteProperty(name, before, after, property, owner, stored);
            }
        }

        foreach (var field in stored.EnumerateObject().Where(field => !field.Name.StartsWith('$') && IsKept(field)))
        {
            WriteField(field.Name, () => Copy(field.Value));
        }

        writer.WriteEndObject();

        bool IsKept(JsonProperty field) => !fields.ContainsKey(field.Name) && owner.IsUnknown(field.Name);
    }

    /// <param name="changed">Undefined if the serializer has left the property out.</param>
    /// <param name="property">Null if the stored object has no such property.</param>
    private void WriteProperty(
        string name, JsonElement stored, JsonElement changed, JsonPropertyInfo? property, StoredObject owner, JsonElement storedOwner)
    {
        if (property is not null && StateResolver.Of(property.Options)?.FindSkipReason(property) is { } reason)
        {
            changed = ChooseSkipped(name, stored, changed, InitialValueOf(name, owner, storedOwner), reason);
        }

        var member = property is not null && Properties.IsRead(owner.Contract, property) ? owner.MemberOf(property) : null;
        if (changed.ValueKind != JsonValueKind.Undefined)
        {
            WriteField(name, member is null ? () => Copy(changed) : () => Write(stored, changed, member));
        }
        else if (member is not null && member.Omits(member.Default) && StoredPart.Respell(stored, member) == member.Write(member.Default))
        {
            WriteField(name, () => Copy(stored));
        }
    }

    private static JsonElement InitialValueOf(string name, StoredObject owner, JsonElement storedOwner)
    {
        var member = new StoredMember(owner.Contract.Options, owner.Contract.Type) { Contract = owner.Contract };
        var json = JsonText.Parse(Encoding.UTF8.GetBytes(StoredPart.Respell(storedOwner, member) ?? "{}"));
        return json.TryGetProperty(name, out var value) ? value : default;
    }

    /// <summary>Returns the value of a property that reading has skipped, so that the program has seen its initial value.</summary>
    private JsonElement ChooseSkipped(string name, JsonElement stored, JsonElement changed, JsonElement initial, string reason)
    {
        if (AreEqual(changed, initial))
        {
            return stored;
        }

        return AreEqual(stored, initial)
            ? changed
            : throw Refuse($"It would erase '{string.Join('.', _path.Append(name))}'. {reason}");

        static bool AreEqual(JsonElement one, JsonElement other) =>
            one.ValueKind == other.ValueKind && (one.ValueKind == JsonValueKind.Undefined || JsonElement.DeepEquals(one, other));
    }

    private void WriteEntries(Dictionary<string, JsonElement> before, JsonElement changed, StoredMember item)
    {
        writer.WriteStartObject();
        foreach (var entry in changed.EnumerateObject())
        {
            WriteField(entry.Name, () => Write(before.GetValueOrDefault(entry.Name), entry.Value, item));
        }

        writer.WriteEndObject();
    }

    private void WriteElements(JsonElement stored, JsonElement changed, StoredMember array)
    {
        var item = StoredPart.ItemOf(array);
        var pairs = new ElementPairs(stored, changed, item);
        if (pairs.FindLoss() is { } lost)
        {
            throw Refuse(
                $"It replaces or removes elements of '{string.Join('.', _path)}', and it is unclear which element should keep the field "
                + $"'{lost}', which the type lacks. Remove and add elements in separate updates. To change several properties of an "
                + "element, give it a property Id, or use ModifyElements.");
        }

        writer.WriteStartArray();
        foreach (var (index, (before, after)) in (pairs.IsUntouchedSet(array) ? pairs.AsStored : pairs.All).Index())
        {
            _path.Add($"{index}");
            Write(before, after, item);
            _path.RemoveAt(_path.Count - 1);
        }

        writer.WriteEndArray();
    }

    private void WriteField(string name, Action writeValue)
    {
        _path.Add(name);
        writer.WritePropertyName(name);
        writeValue();
        _path.RemoveAt(_path.Count - 1);
    }

    private InvalidOperationException Refuse(string reason) =>
        new($"The update of {documentName} was not sent. Nothing was changed. {reason}");

    private void Copy(JsonElement json) => writer.WriteRawValue(JsonMarshal.GetRawUtf8Value(json), skipInputValidation: true);
}
