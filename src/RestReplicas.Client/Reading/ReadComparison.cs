using System.Collections;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Members;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Reading;

/// <summary>Compares a stored document with an object that was read from it. It may change that object.</summary>
/// <param name="discarded">The names of the properties that may differ.</param>
/// <param name="failures">The properties whose values were left out, because reading them fails.</param>
internal sealed class ReadComparison(ISet<string> discarded, Dictionary<ReadProperty, Exception> failures)
{
    private readonly List<ChangedValue> _changes = [];
    private readonly List<string> _unchecked = [];
    private readonly List<string> _path = [];

    /// <summary>Whether a property on the path has no public setter.</summary>
    private bool _isPrivate;

    public List<ChangedValue> Run(JsonElement stored, object copy, JsonTypeInfo contract)
    {
        var document = new StoredMember(contract.Options, contract.Type) { Contract = contract };
        Compare(stored, copy, document with { NumberHandling = contract.Options.NumberHandling });
        return _changes;
    }

    /// <summary>After <see cref="Run"/>, whether the whole value at a path is known to be the stored one.</summary>
    public bool HasKept(string path) => !_changes.Select(change => change.Path).Concat(_unchecked).Any(other =>
        FieldPath.IsWithin(path, other, StringComparison.Ordinal) || FieldPath.IsWithin(other, path, StringComparison.Ordinal));

    /// <summary>Records the changes of the properties inside a value. Returns false if it differs apart from those.</summary>
    private bool Compare(JsonElement stored, object? value, StoredMember member)
    {
        switch (member.Kind, stored.ValueKind, value)
        {
            case (JsonTypeInfoKind.None, _, _):
                return StoredValues.AreSame(stored, value, member);
            case (_, JsonValueKind.Null, _) or (_, _, null):
                return stored.ValueKind == JsonValueKind.Null && value is null;
            case (JsonTypeInfoKind.Object, JsonValueKind.Object, _):
                CompareObject(stored, value, ReadType.Of(member)!.TypeOf(value));
                return true;
            case (JsonTypeInfoKind.Enumerable, JsonValueKind.Array, IEnumerable):
            case (JsonTypeInfoKind.Dictionary, JsonValueKind.Object, IDictionary) when !stored.TryGetProperty("$ref", out _):
                return ReadType.Of(member)!.Items is not { } items || CompareItems(stored, value, member.Element(items.Contract.Type));
            case (JsonTypeInfoKind.Enumerable, JsonValueKind.Object, _) when stored.TryGetProperty("$values", out var elements):
                return Compare(elements, value, member);
            default:
                return true; // such as a reference of ReferenceHandler.Preserve
        }
    }

    private bool CompareItems(JsonElement stored, object container, StoredMember item)
    {
        var (pairs, isSame) = ItemPairs.Of(stored, container, item);
        foreach (var (name, storedItem, value) in pairs)
        {
            _path.Add(name);
            isSame &= Compare(storedItem, value, item);
            _path.RemoveAt(_path.Count - 1);
        }

        return isSame;
    }

    private void CompareObject(JsonElement stored, object owner, ReadType type)
    {
        var wasPrivate = _isPrivate;
        var depth = _path.Count;

        // The last of several spellings is the one that was read.
        var fields = stored.EnumerateObject().Select(field => (Field: field, Property: PropertyOf(field.Name, type)));
        foreach (var (field, property) in fields.Reverse().DistinctBy(each => each.Property).Reverse())
        {
            if (property?.IsIn(discarded) == false)
            {
                _path.Add(field.Name);
                _isPrivate = wasPrivate || !property.HasPublicSetter;
                CompareProperty(field.Value, owner, property);
                _path.RemoveRange(depth, _path.Count - depth);
            }
        }

        _isPrivate = wasPrivate;
    }

    private static ReadProperty? PropertyOf(string field, ReadType type) =>
        type.Knows(field) || field.StartsWith('$') ? type.PropertyOf(field) : type.UnreadExtensionData;

    private void CompareProperty(JsonElement stored, object owner, ReadProperty property)
    {
        var member = property.Member;
        var depth = _path.Count;
        try
        {
            if (member.Property!.IsExtensionData)
            {
                Record(property, isDropped: _path.Count > 1); // an update keeps the unknown fields of the document itself
            }
            else if (failures.ContainsKey(property))
            {
                CompareWhole(stored, owner, property, isDropped: true);
            }
            else if (!property.IsRead)
            {
                CompareUnread(stored, owner, property);
            }
            else if (!Compare(stored, member.Getter!(owner), member))
            {
                Record(property, isDropped: _isPrivate && Stacks.HasStacks(member.Type));
            }
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The type's getter or converter throws. It also does so in a write, so nothing can be lost.
            _unchecked.Add(string.Join('.', _path.Take(depth)));
        }
    }

    private void CompareUnread(JsonElement stored, object owner, ReadProperty property)
    {
        if (property.IsComputed)
        {
            return;
        }

        if (property.MayHoldValue && StoredValues.IsDropped(stored, owner, property))
        {
            Record(property, isDropped: true);
        }
        else if (property.IsWanted || PrivateState.ShowsField(property.Declaration!, owner, ReadStored))
        {
            CompareWhole(stored, owner, property, isDropped: false);
        }

        object? ReadStored() => property.Member.Read(stored.GetRawText());
    }

    /// <summary>Compares a value that was not read at all, so that a change inside it is one of the property.</summary>
    private void CompareWhole(JsonElement stored, object owner, ReadProperty property, bool isDropped)
    {
        var member = property.Member;
        var value = member.Getter!(owner);
        var isSame = member.Kind == JsonTypeInfoKind.None
            ? StoredValues.AreSame(stored, value, member)
            : JsonNode.DeepEquals(JsonNode.Parse(stored.GetRawText()), JsonNode.Parse(member.Write(value)));
        if (!isSame)
        {
            Record(property, isDropped);
        }
    }

    private void Record(ReadProperty property, bool isDropped) =>
        _changes.Add(new ChangedValue(string.Join('.', _path), property, isDropped) { Failure = failures.GetValueOrDefault(property) });
}
