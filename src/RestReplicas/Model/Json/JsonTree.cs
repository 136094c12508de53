namespace RestReplicas.Model.Json;

/// <summary>
/// Parsed JSON in pooled memory. A value is an index: the root is 0, and the others follow in the order of the text. A member takes two
/// indexes, its name and then its value, so that a name can be validated like any string.
/// </summary>
internal sealed partial class JsonTree : IDisposable
{
    public const int Root = 0;

    /// <summary>The cost of comparing the name of a member with another.</summary>
    public const int NameCost = 10;

    private const int ByteCost = 2;
    private const int EscapedByteCost = 5;

    /// <summary>More than a token takes, so that the budget also limits the memory for tokens.</summary>
    private const int TokenCost = 60;

    private static readonly JsonReaderOptions AnyDepth = new() { MaxDepth = int.MaxValue };

    private byte[] _text = [];
    private Token[] _tokens = [];

    /// <summary>The innermost container whose end is not parsed yet; negative if there is none.</summary>
    private int _open;

    /// <summary>The number of values and names.</summary>
    public int Size { get; private set; }

    /// <summary>Returns false if the budget is spent.</summary>
    /// <exception cref="JsonException">The text is not JSON.</exception>
    public bool TryParse(ReadOnlySpan<byte> json, WorkBudget budget)
    {
        if (!budget.Spend((long)json.Length * ByteCost))
        {
            return false;
        }

        Replace(json);
        Parse(..json.Length, budget);
        return !budget.IsSpent;
    }

    public JsonTypes TypeOf(int value) => _tokens[value].Type;

    public bool IsContainer(int value) => TypeOf(value) is JsonTypes.Object or JsonTypes.Array;

    public bool IsTrue(int value) => TypeOf(value) == JsonTypes.Boolean && TextOf(value)[0] == 't';

    /// <summary>The number of an array's items, or of an object's members.</summary>
    public int CountOf(int container) => _tokens[container].Length;

    /// <summary>A string without quotes and escapes, or another scalar as it was written.</summary>
    public ReadOnlySpan<byte> TextOf(int scalar) => _text.AsSpan(_tokens[scalar].Offset, _tokens[scalar].Length);

    public string StringOf(int scalar) => Encoding.UTF8.GetString(TextOf(scalar));

    /// <summary>The result is valid until the tree is disposed.</summary>
    public ExactNumber NumberOf(int number) => new(_text.AsMemory(_tokens[number].Offset, _tokens[number].Length));

    /// <summary>The index behind a value and all that it contains.</summary>
    public int After(int value) => IsContainer(value) ? _tokens[value].Offset : value + 1;

    /// <summary>The items of an array, or the names of an object.</summary>
    public ChildEnumerator ChildrenOf(int container) => new(this, container);

    /// <summary>Returns the value of a member, or null. It compares the name with that of each member.</summary>
    public int? FindMember(int container, ReadOnlySpan<byte> name)
    {
        foreach (var candidate in ChildrenOf(container))
        {
            if (TextOf(candidate).SequenceEqual(name))
            {
                return candidate + 1;
            }
        }

        return null;
    }

    public void Dispose()
    {
        Pooled.Return(ref _text);
        Pooled.Return(ref _tokens);
        Pooled.Return(ref _extents);
        Pooled.Return(ref _fields);
    }

    private void Replace(ReadOnlySpan<byte> json)
    {
        Pooled.Reserve(ref _text, json.Length);
        json.CopyTo(_text);
        _open = -1;
        Size = 0;
    }

    /// <summary>Adds the tokens of one value in the text, as far as the budget allows.</summary>
    private void Parse(Range value, WorkBudget budget)
    {
        var reader = new Utf8JsonReader(_text.AsSpan(value), AnyDepth);
        while (reader.Read() && TryAdd(ref reader, value.Start.Value, budget))
        {
        }
    }

    /// <summary>Adds the reader's token. Returns false if the budget is spent.</summary>
    /// <param name="offset">Where the reader's text begins.</param>
    private bool TryAdd(ref Utf8JsonReader reader, int offset, WorkBudget budget)
    {
        if (reader.TokenType is JsonTokenType.EndObject or JsonTokenType.EndArray)
        {
            _open = Close(_open);
            return true;
        }

        if (!budget.Spend(reader.ValueIsEscaped ? TokenCost + ((long)reader.ValueSpan.Length * EscapedByteCost) : TokenCost))
        {
            return false;
        }

        if (_open >= 0 && reader.TokenType != JsonTokenType.PropertyName)
        {
            _tokens[_open].Length++;
        }

        Pooled.Reserve(ref _tokens, Size + 1);
        _tokens[Size] = ReadToken(ref reader, offset, _open);
        if (IsContainer(Size))
        {
            _open = Size;
        }

        Size++;
        return true;
    }

    /// <summary>Ends a container, and returns its parent.</summary>
    private int Close(int container)
    {
        var parent = _tokens[container].Offset;
        _tokens[container].Offset = Size;
        return parent;
    }

    private Token ReadToken(ref Utf8JsonReader reader, int offset, int parent)
    {
        var start = offset + (int)reader.TokenStartIndex;
        var text = reader.ValueSpan;
        return reader.TokenType switch
        {
            JsonTokenType.StartObject => new(JsonTypes.Object, parent, 0),
            JsonTokenType.StartArray => new(JsonTypes.Array, parent, 0),
            JsonTokenType.Number => new(JsonTypes.Number, start, text.Length),
            JsonTokenType.True or JsonTokenType.False => new(JsonTypes.Boolean, start, text.Length),
            JsonTokenType.Null => new(JsonTypes.Null, start, text.Length),
            _ when reader.ValueIsEscaped => new(JsonTypes.String, start, Utf8Text.Unescape(text, _text.AsSpan(start))),
            _ => new(JsonTypes.String, start + 1, text.Length),
        };
    }

    public struct ChildEnumerator(JsonTree tree, int container)
    {
        private readonly int _end = tree.After(container);
        private readonly int _distanceToValue = tree.TypeOf(container) == JsonTypes.Object ? 1 : 0;
        private int _next = container + 1;

        public int Current { get; private set; }

        public readonly ChildEnumerator GetEnumerator() => this;

        public bool MoveNext()
        {
            if (_next == _end)
            {
                return false;
            }

            Current = _next;
            _next = tree.After(Current + _distanceToValue);
            return true;
        }

        public readonly List<int> ToList()
        {
            var children = new List<int>();
            foreach (var child in this)
            {
                children.Add(child);
            }

            return children;
        }
    }

    /// <param name="Offset">Where a scalar's text begins. A container has the index behind it here, or its parent while it is open.</param>
    /// <param name="Length">The bytes of a scalar's text, or the children of a container.</param>
    private record struct Token(JsonTypes Type, int Offset, int Length);
}
