namespace RestReplicas.Model.Json;

/// <summary>Trees that also know how each value was written, for code that stores or returns values byte for byte.</summary>
internal sealed partial class JsonTree
{
    private ReadOnlyMemory<byte> _original;
    private Extent[] _extents = [];

    /// <summary>The used bytes of <see cref="_text"/>, which has only the text of the tokens.</summary>
    private int _copied;

    /// <summary>The value of a member of the root, which must be an object; null if it has none.</summary>
    /// <param name="name">In ASCII.</param>
    public JsonSlice? this[string name] => FindInRoot(name) is { } value ? SliceOf(value) : null;

    /// <summary>
    /// Parses only the root of valid JSON and its first children, because a token can take twelve times the memory of its text.
    /// Objects and arrays among the children seem to be empty, but their slices are complete.
    /// </summary>
    /// <param name="maxChildren">At least 1. The root's depth counts only these children.</param>
    public static JsonTree ParseTop(ReadOnlyMemory<byte> json, int maxChildren = int.MaxValue)
    {
        var tree = new JsonTree { _original = json };
        tree.ParseWithExtents(maxChildren);
        return tree;
    }

    /// <summary>A value or a name of a tree that <see cref="ParseTop"/> returned.</summary>
    public JsonSlice SliceOf(int value) => new(_original[_extents[value].Start.._extents[value].End], _extents[value].Depth);

    /// <summary>Returns the string in a member of the root, which must be an object; null if it is missing or has another type.</summary>
    /// <param name="name">In ASCII.</param>
    public string? FindString(string name) => FindInRoot(name) is { } value && TypeOf(value) == JsonTypes.String ? StringOf(value) : null;

    private static JsonTypes TypeBeginningWith(byte first) => first switch
    {
        (byte)'{' => JsonTypes.Object,
        (byte)'[' => JsonTypes.Array,
        (byte)'"' => JsonTypes.String,
        (byte)'t' or (byte)'f' => JsonTypes.Boolean,
        (byte)'n' => JsonTypes.Null,
        _ => JsonTypes.Number,
    };

    private int? FindInRoot(string name)
    {
        for (var candidate = Root + 1; candidate < Size; candidate = After(candidate + 1))
        {
            if (_tokens[candidate].Length == name.Length && Ascii.Equals(TextOf(candidate), name))
            {
                return candidate + 1;
            }
        }

        return null;
    }

    private void ParseWithExtents(int maxChildren)
    {
        var json = _original.Span;
        var scanner = new JsonScanner(json);
        if (TypeBeginningWith(scanner.Current) is not (JsonTypes.Object or JsonTypes.Array))
        {
            Add(json, scanner.SkipValue(), depth: 0);
            return;
        }

        Add(json, scanner.Position..json.Length, depth: 1);
        var isObject = TypeOf(Root) == JsonTypes.Object;
        Range name = default;
        while (isObject ? scanner.MoveToMember(out name, out _) : scanner.MoveToElement())
        {
            if (CountOf(Root) == maxChildren)
            {
                return;
            }

            if (isObject)
            {
                Add(json, (name.Start.Value - 1)..(name.End.Value + 1), depth: 0);
            }

            Add(json, scanner.SkipValue(out var depth), depth);
            _tokens[Root].Length++;
            _tokens[Root].Offset = Size;
            _extents[Root].Depth = Math.Max(_extents[Root].Depth, depth + 1);
        }

        _extents[Root].End = scanner.Position + 1;
    }

    /// <summary>Adds a name or a value. A container is added as an empty one.</summary>
    private void Add(ReadOnlySpan<byte> json, Range place, int depth)
    {
        var text = json[place];
        var type = TypeBeginningWith(text[0]);
        Pooled.Reserve(ref _tokens, Size + 1);
        Pooled.Reserve(ref _extents, Size + 1);
        _tokens[Size] = depth > 0 ? new(type, Offset: Size + 1, Length: 0) : CopyScalar(type, text);
        _extents[Size] = new(place.Start.Value, place.End.Value, depth);
        Size++;
    }

    private Token CopyScalar(JsonTypes type, ReadOnlySpan<byte> text)
    {
        Pooled.Reserve(ref _text, _copied + text.Length);
        var length = Utf8Text.Unescape(type == JsonTypes.String ? text[1..^1] : text, _text.AsSpan(_copied));
        var token = new Token(type, _copied, length);
        _copied += length;
        return token;
    }

    private record struct Extent(int Start, int End, int Depth);
}
