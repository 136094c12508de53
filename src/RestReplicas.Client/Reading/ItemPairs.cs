using System.Collections;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Reading;

/// <summary>The stored items of a collection, each with the item that was read from it.</summary>
/// <param name="IsSame">False if items were lost or added, or if an order that matters has changed.</param>
internal sealed record ItemPairs(IEnumerable<(string Name, JsonElement Stored, object? Value)> Pairs, bool IsSame)
{
    public static ItemPairs Of(JsonElement stored, object container, StoredMember item)
    {
        var items = ItemsOf(stored, item.Options);
        var values = StoredMember.ElementsOf(container is IDictionary entries ? entries.Values : container).ToList();
        var inOrder = items.Zip(values, (each, value) => (each.Name, each.Json, value));
        if (container is IList || (container is IDictionary dictionary && HasKeysInOrder(dictionary, items)))
        {
            return new(inOrder, items.Count == values.Count);
        }

        // Sets and dictionaries may have an order of their own, so find each item by its content.
        var written = values.ConvertAll(item.Write);
        var expected = items.ConvertAll(each => StoredValues.Respell(each.Json, item) ?? each.Json.GetRawText());
        if (!written.ToHashSet().SetEquals(expected))
        {
            return new(inOrder, items.Count == values.Count);
        }

        var byContent = written.Zip(values).ToLookup(pair => pair.First, pair => pair.Second);
        var isSame = container switch
        {
            IDictionary => items.Count == values.Count,
            _ => !Stacks.IsStack(container.GetType()) || written.SequenceEqual(expected),
        };
        return new(items.Zip(expected, (each, text) => (each.Name, each.Json, byContent[text].First())), isSame);
    }

    private static bool HasKeysInOrder(IDictionary entries, List<(string Name, JsonElement Json)> items) =>
        entries.Keys.Cast<object>().SequenceEqual(items.Select(each => each.Name));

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
