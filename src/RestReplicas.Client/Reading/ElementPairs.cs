using RestReplicas.Client.Json;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Reading;

/// <summary>
/// Finds the stored element from which each element of a changed array has come. An untouched element is found anywhere. A changed one is
/// recognized by its <c>id</c>, or else by its first string. If it has neither, it must have kept its position.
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
        PairChanged();
    }

    /// <summary>The changed elements, each with its stored one, which is undefined for a new element.</summary>
    public IEnumerable<(JsonElement Stored, JsonElement Changed)> All =>
        _changed.Zip(_sources, (element, source) => (source is { } index ? _stored[index] : default, element));

    /// <summary>The stored elements, each with what this program writes for it.</summary>
    public IEnumerable<(JsonElement Stored, JsonElement Changed)> AsStored => _stored.Zip(_respelled.Select(Parse));

    private List<int> Gone => [.. Enumerable.Range(0, _stored.Count).Except(_sources.OfType<int>())];

    private List<int> New => [.. Enumerable.Range(0, _changed.Count).Where(index => _sources[index] is null)];

    /// <summary>Whether only reading has sorted the elements or dropped duplicates, as a set does.</summary>
    public bool IsUntouchedSet(StoredMember array) =>
        New is [] && !_sources.SequenceEqual(Enumerable.Range(0, _stored.Count).Cast<int?>())
        && StoredPart.Respell(_array, array) == StoredPart.TextOf(_changedArray);

    /// <summary>Returns an unknown field that may belong to an element which is still there; null if there is none.</summary>
    public string? FindLoss()
    {
        var gone = Gone;
        var hasNew = New is not [];
        var goneTexts = gone.Select(index => _respelled[index]).ToHashSet();
        var lookAlike = Enumerable.Range(0, _stored.Count).Where(index => goneTexts.Contains(_respelled[index]))
            .GroupBy(index => _respelled[index])
            .Where(same => same.Except(gone).Any() && same.DistinctBy(index => StoredPart.TextOf(_stored[index])).Count() > 1)
            .SelectMany(same => same);
        return lookAlike.Concat(hasNew ? gone : []).Select(index => StoredPart.FindUnknown(_stored[index], _item))
            .FirstOrDefault(path => path is not null);
    }

    private static JsonElement Parse(string json) => JsonText.Parse(Encoding.UTF8.GetBytes(json));

    private static string KeyOf(JsonElement element, int index)
    {
        List<JsonProperty> fields = element.ValueKind == JsonValueKind.Object ? [.. element.EnumerateObject()] : [];
        fields.RemoveAll(field => field.Name.StartsWith('$'));
        var keys = fields.Where(field => field.Name.Equals("id", StringComparison.OrdinalIgnoreCase))
            .Concat(fields.Where(field => field.Value.ValueKind == JsonValueKind.String));
        return keys.Select(field => $"{field.Name}={field.Value}").FirstOrDefault($"{index}");
    }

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

    /// <summary>Several elements with one key are paired only if they have all kept their positions.</summary>
    private void PairChanged()
    {
        var gone = Gone.ToLookup(index => KeyOf(Parse(_respelled[index]), index));
        foreach (var same in New.GroupBy(index => KeyOf(_changed[index], index)))
        {
            var sources = gone[same.Key].ToList();
            if ((sources.Count == 1 && same.Count() == 1) || sources.SequenceEqual(same))
            {
                same.Zip(sources).ToList().ForEach(pair => _sources[pair.First] = pair.Second);
            }
        }
    }
}
