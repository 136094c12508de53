using RestReplicas.Configuration;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import.Input;
using RestReplicas.Operations.Import.Json;

namespace RestReplicas.Operations.Import;

/// <summary>Suggests a member as id if ids are made from the content: otherwise a corrected record becomes a second document.</summary>
internal sealed partial class IdSuggestion
{
    private const int MaxCompared = 10_000;
    private const int MaxFields = 200;
    private const int MaxLength = 100;

    /// <summary>If a member has more than this many words as values, all different, they count as codes, such as <c>EUR</c>.</summary>
    private const int Many = 100;

    /// <summary>
    /// The candidates for the id, with their values: members that all documents so far have, each with a different value.
    /// </summary>
    private Dictionary<string, HashSet<string>>? _values;

    private string? _first;
    private string? _warning;

    /// <summary>Checks an id of the input for characters that only look like typed ones.</summary>
    public void Add(string id)
    {
        if (_warning is null && id.Contains('~', StringComparison.Ordinal))
        {
            _warning = Lookalikes.Warning(Uri.UnescapeDataString(id.Replace('~', '%')));
        }
    }

    public void Add(ReadOnlyMemory<byte> document)
    {
        if (_values is { Count: 0 } || _values?.Values.First().Count == MaxCompared)
        {
            return;
        }

        try
        {
            Compare(document);
        }
        catch (InvalidOperationException)
        {
            _values = []; // a string has half a surrogate pair, which is no reason to end the import
        }
    }

    private void Compare(ReadOnlyMemory<byte> document)
    {
        using var json = JsonDocument.Parse(document, ReadableJson.Document);
        var fields = NestedField.AllOf(json.RootElement).Take(MaxFields).DistinctBy(f => f.Path).ToDictionary(f => f.Path, f => f.Value);
        _values ??= fields.Keys.ToDictionary(path => path, _ => new HashSet<string>());
        _first ??= _values.Keys.FirstOrDefault("");
        foreach (var (name, values) in _values)
        {
            if (!fields.TryGetValue(name, out var value) || !CanBeId(value) || !values.Add(value.ToString()))
            {
                _values.Remove(name);
            }
        }
    }

    /// <summary>Returns sentences for the user; nothing if there is nothing to suggest.</summary>
    /// <param name="toDelete">
    /// The command that deletes the documents already stored with ids made from their content; null if there are none.
    /// </param>
    public string Show(string? toDelete)
    {
        if (_warning is not null)
        {
            return $"\n{_warning}";
        }

        var best = _values?.Where(IsId).OrderBy(m => !Names().IsMatch(m.Key)).FirstOrDefault();
        if (best is not { Key: { } member, Value.Count: > 1 })
        {
            return "";
        }

        var name = Printable.Of(member);
        var suggestion = $"\n{name} is different in each record. With --id {ShellWord.Of(name)}, "
            + "a corrected file can be imported later with --replace, and replaces records instead of adding them.";
        return toDelete is null
            ? suggestion
            : $"{suggestion}\nTo use it, delete all documents of the collection, and import the file again with --id:\n  {toDelete}";
    }

    /// <summary>Whether the value is a code or a whole number, not a sentence, a date or an amount.</summary>
    private static bool CanBeId(JsonElement value) =>
        (value.ValueKind == JsonValueKind.String ? !value.TryGetDateTime(out _) : value.ValueKind == JsonValueKind.Number)
        && value.GetRawText() is { Length: <= MaxLength } text
        && text.AsSpan().IndexOfAny(" :.") < 0;

    /// <summary>
    /// Whether the member is probably the id: by its name, by its values, or because it is the first one, as in many tables.
    /// </summary>
    private bool IsId(KeyValuePair<string, HashSet<string>> member)
    {
        return Names().IsMatch(member.Key) || member.Value.All(IsCode);

        bool IsCode(string value) => value.Any(char.IsAsciiDigit)
            ? member.Key == _first || value.Any(char.IsAsciiLetter)
            : member.Value.Count > Many;
    }

    /// <summary>Matches usual names of ids, but not of house, postal or telephone numbers, or of words that end in "id".</summary>
    [GeneratedRegex(
        @"^(?!.*(zip|post|phon|fon|fax|mobil|hous|haus|paid$|valid$)).*"
        + @"((id|key|sku|ean|gtin|isbn|code|kode|c[oó]digo|codice|код|nr|number|nummer|num[eé]ro|n[uú]mero|номер|番号|编号|編號|번호)"
        + @"|(^|\P{L})(no|n[°º]|№|#))\.?$",
        RegexOptions.IgnoreCase)]
    private static partial Regex Names();
}
