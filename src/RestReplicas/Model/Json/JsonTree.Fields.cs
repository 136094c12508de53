namespace RestReplicas.Model.Json;

/// <summary>Trees of stored documents, which have only the fields that a filter has asked for.</summary>
internal sealed partial class JsonTree
{
    /// <summary>The fields that the scanner has passed.</summary>
    private Field[] _fields = [];
    private int _fieldCount;
    private int _scanned;
    private int _length;

    /// <summary>Replaces the tree by an object that seems to be empty, and whose fields <see cref="FindField"/> parses.</summary>
    public void Open(ReadOnlySpan<byte> json)
    {
        Replace(json);
        Pooled.Reserve(ref _tokens, 1);
        _tokens[Size++] = new(JsonTypes.Object, Offset: Root + 1, Length: 0);
        _fieldCount = 0;
        _scanned = 0;
        _length = json.Length;
    }

    /// <summary>Returns the value of a member of the root; null if it has none, or the budget is spent.</summary>
    /// <exception cref="JsonException">That value is not JSON.</exception>
    public int? FindField(ReadOnlySpan<byte> name, WorkBudget budget)
    {
        for (var i = 0; i < _fieldCount && budget.Spend(NameCost); i++)
        {
            if (_text.AsSpan(_fields[i].Name).SequenceEqual(name))
            {
                return ValueOf(ref _fields[i], budget);
            }
        }

        return ScanThrough(name, budget) ? ValueOf(ref _fields[_fieldCount - 1], budget) : null;
    }

    /// <summary>Records the following fields, up to the one with the name. Returns false if there is none.</summary>
    private bool ScanThrough(ReadOnlySpan<byte> wanted, WorkBudget budget)
    {
        var scanner = new JsonScanner(_text.AsSpan(0, _length), _scanned);
        var isFound = false;
        while (!isFound && budget.Spend(TokenCost) && scanner.MoveToMember(out var name, out var isEscaped))
        {
            if (isEscaped)
            {
                var quote = name.Start.Value - 1;
                name = quote..(quote + Utf8Text.Unescape(_text.AsSpan(name), _text.AsSpan(quote)));
            }

            Pooled.Reserve(ref _fields, _fieldCount + 1);
            _fields[_fieldCount++] = new(name, scanner.SkipValue(), Value: Root);
            isFound = _text.AsSpan(name).SequenceEqual(wanted);
        }

        _scanned = scanner.Position;
        return isFound;
    }

    private int? ValueOf(ref Field field, WorkBudget budget)
    {
        if (field.Value == Root)
        {
            field.Value = Size;
            ParseValue(field.Text, budget);
        }

        return budget.IsSpent ? null : field.Value;
    }

    /// <summary>Parses one value. Plain strings and numbers are parsed directly, which is faster than setting up a reader.</summary>
    private void ParseValue(Range value, WorkBudget budget)
    {
        if (_text.AsSpan(value) is [(byte)'"', .. var text, (byte)'"'] && !text.Contains((byte)'\\'))
        {
            Pooled.Reserve(ref _tokens, Size + 1);
            _tokens[Size++] = new(JsonTypes.String, value.Start.Value + 1, text.Length);
        }
        else if (JsonScanner.IsPlainNumber(_text.AsSpan(value)))
        {
            Pooled.Reserve(ref _tokens, Size + 1);
            _tokens[Size++] = new(JsonTypes.Number, value.Start.Value, _text.AsSpan(value).Length);
        }
        else
        {
            Parse(value, budget);
        }
    }

    /// <param name="Value">The index of the value; <see cref="Root"/> until it is parsed.</param>
    private record struct Field(Range Name, Range Text, int Value);
}
