using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Json;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Reading;

/// <summary>
/// Finds the stored element from which each element of a changed array has come. An untouched element is found anywhere. A changed one is
/// recognized by its <c>id</c>, or else by its <see cref="ElementPrints"/>.
/// </summary>
internal sealed class ElementPairs
{
    private readonly JsonElement _array;
    private readonly JsonElement _changedArray;
    private readonly StoredMember _item;
    private readonly List<JsonElement> _stored;
    private readonly List<JsonElement> _changed;

    /// <summary>The stored elements as this program writes them.</summary>
    private readonly List<string> _respelled;

    /// <summary>For each changed element, the index of its stored one; null for a new element.</summary>
    private readonly int?[] _sources;

    public ElementPairs(JsonElement stored, JsonElement changed, StoredMember item)
    {
        _array = stored;
        _changedArray = changed;
        _item = item;
        _stored = [.. stored.EnumerateArray()];
        _changed = [.. changed.EnumerateArray()];
        _respelled = _stored.ConvertAll(element => StoredPart.Respell(element, item) ?? StoredPart.TextOf(element));
        _sources = new int?[_changed.Count];
        PairUntouched();
        if (item.Kind != JsonTypeInfoKind.None)
        {
            PairChanged(element => IdOf(element) is { } id ? [id] : Array.Empty<string>());
            PairChanged(new ElementPrints(item).Of);
        }
    }

    /// <summary>The changed elements, each with its stored one, which is undefined for a new element.</summary>
    public IEnumerable<(JsonElement Stored, JsonElement Changed)> All =>
        _changed.Zip(_sources, (element, source) => (source is { } index ? _stored[index] : default, element));

    /// <summary>The stored elements, each with what this program writes for it.</summary>
    public IEnumerable<(JsonElement Stored, JsonElement Changed)> AsStored => _stored.Zip(_respelled.Select(Parse));

    private List<int> Gone => [.. Enumerable.Range(0, _stored.Count).Except(_sources.OfType<int>())];

    private List<int> New => [.. Enumerable.Range(0, _changed.Count).Where(index => _sources[index] is null)];

    /// <summary>Returns null unless the element has an <c>id</c>.</summary>
    public static string? IdOf(JsonElement element) => element.ValueKind == JsonValueKind.Object
        ? element.EnumerateObject().Where(field => IsId(field.Name)).Select(field => field.Value.GetRawText()).FirstOrDefault()
        : null;

    public static bool IsId(string field) => field.Equals("id", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether only reading has sorted the elements or dropped duplicates, as a set does.</summary>
    public bool IsUntouchedSet(StoredMember array) =>
        New is [] && !_sources.SequenceEqual(Enumerable.Range(0, _stored.Count).Cast<int?>())
        && StoredPart.Respell(_array, array) == StoredPart.TextOf(_changedArray);

    /// <summary>Returns an unknown field that may belong to an element which is still there; null if there is none.</summary>
    public string? FindLoss()
    {
        var gone = Gone.ToHashSet();
        var lookAlike = Enumerable.Range(0, _stored.Count).GroupBy(index => _respelled[index])
            .Where(same => same.Any(gone.Contains) && !same.All(gone.Contains))
            .Where(same => same.DistinctBy(index => StoredPart.TextOf(_stored[index])).Count() > 1)
            .SelectMany(same => same);
        var newIds = New.Select(index => IdOf(_changed[index])).ToHashSet();
        var mayBeChanged = gone.Where(index => newIds.Count > 0 && newIds.Contains(IdOf(Parse(_respelled[index]))));
        return lookAlike.Concat(mayBeChanged).Select(index => StoredPart.FindUnknown(_stored[index], _item))
            .FirstOrDefault(path => path is not null);
    }

    private static JsonElement Parse(string json) => JsonText.Parse(Encoding.UTF8.GetBytes(json));

    private void PairUntouched()
    {
        var unused = Enumerable.Range(0, _stored.Count).GroupBy(index => _respelled[index])
            .ToDictionary(same => same.Key, same => new Queue<int>(same));
        foreach (var (index, element) in _changed.Index())
        {
            if (unused.TryGetValue(StoredPart.TextOf(element), out var same) && same.TryDequeue(out var source))
            {
                _sources[index] = source;
            }
        }
    }

    /// <summary>Pairs two elements that share a key with each other and with no third one, or all elements if none has moved.</summary>
    private void PairChanged<TKey>(Func<JsonElement, IReadOnlyList<TKey>> keysOf)
    {
        var changed = New.ToDictionary(index => index, index => keysOf(_changed[index]));
        if (changed.Count == 0)
        {
            return;
        }

        var gone = Gone.ToDictionary(index => index, index => keysOf(Parse(_respelled[index])));
        var isInPlace = changed.Count == gone.Count
            && changed.All(each => gone.GetValueOrDefault(each.Key, []).Intersect(each.Value).Any());
        var sources = FindPartners(changed, gone);
        var targets = FindPartners(gone, changed);
        foreach (var index in changed.Keys)
        {
            if (sources[index] is { } source && targets[source] == index)
            {
                _sources[index] = source;
            }
            else if (isInPlace)
            {
                _sources[index] = index;
            }
        }
    }

    /// <summary>Returns for each element the only other one with which it shares a key; null if there are several or none.</summary>
    private static Dictionary<int, int?> FindPartners<TKey>(
        Dictionary<int, IReadOnlyList<TKey>> elements, Dictionary<int, IReadOnlyList<TKey>> others)
    {
        var byKey = others.SelectMany(other => other.Value, (other, key) => (other.Key, key)).ToLookup(each => each.key, each => each.Key);
        return elements.ToDictionary(element => element.Key, element => OnlyOf(element.Value.SelectMany(key => byKey[key])));

        static int? OnlyOf(IEnumerable<int> indexes) => indexes.Distinct().Take(2).ToList() is [var only] ? only : null;
    }
}
