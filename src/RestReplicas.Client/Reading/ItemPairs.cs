using System.Collections;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Reading;

/// <summary>The stored items of a collection, each with the item that was read from it.</summary>
/// <param name="IsSame">False if items were lost or added, or if an order that matters has changed.</param>
internal sealed record ItemPairs(IEnumerable<(string Name, JsonElement Stored, object? Value)> Pairs, bool IsSame)
{
    public static ItemPairs Of(JsonElement stored, object container, StoredMember item)
    {
        var items = ItemsOf(stored, item.Options);
        if (container is IDictionary entries && ByKey(items, entries) is { } byKey)
        {
            return byKey;
        }

        var values = StoredMember.ElementsOf((container as IDictionary)?.Values ?? container).ToList();
        var inOrder = new ItemPairs(items.Zip(values, (each, value) => (each.Name, each.Json, value)), items.Count == values.Count);
        if (container is IList)
        {
            return inOrder;
        }

        // Other collections may have an order of their own, so compare each stored item with a new one.
        var expected = items.ConvertAll(each => StoredValues.Respell(each.Json, item));
        if (expected.Contains(null))
        {
            return inOrder;
        }

        var anew = items.Select(each => (each.Name, each.Json, item.Read(each.Json.GetRawText())));
        var written = values.ConvertAll<string?>(item.Write);
        var hasSameItems = written.ToHashSet().SetEquals(expected);
        if (Stacks.IsStack(container.GetType()))
        {
            return hasSameItems ? new(anew, written.SequenceEqual(expected)) : inOrder;
        }

        // The text of an object may differ each time, as with a computed age.
        return new(anew, hasSameItems || (inOrder.IsSame && item.Kind != JsonTypeInfoKind.None));
    }

    /// <summary>Returns null if the keys are no strings, and their stored form is not known.</summary>
    private static ItemPairs? ByKey(List<(string Name, JsonElement Json)> items, IDictionary entries)
    {
        var keys = entries.Keys.Cast<object>().ToList();
        var byName = keys.ToLookup(key => Convert.ToString(key, CultureInfo.InvariantCulture), key => entries[key]);
        var found = items.FindAll(each => byName.Contains(each.Name));
        var isSame = found.Count == items.Count && keys.Count == items.Count;
        var pairs = found.Select(each => (each.Name, each.Json, byName[each.Name].First()));
        return isSame || keys.TrueForAll(key => key is string) ? new(pairs, isSame) : null;
    }

    private static List<(string Name, JsonElement Json)> ItemsOf(JsonElement stored, JsonSerializerOptions options)
    {
        if (stored.ValueKind == JsonValueKind.Array)
        {
            return [.. stored.EnumerateArray().Select((element, index) => ($"{index}", element))];
        }

        var entries = stored.EnumerateObject().Where(entry => options.ReferenceHandler != ReferenceHandler.Preserve || entry.Name != "$id");
        return [.. entries.Select(entry => (entry.Name, entry.Value))];
    }
}
