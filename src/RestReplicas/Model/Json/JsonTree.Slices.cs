namespace RestReplicas.Model.Json;

/// <summary>Trees that also know how each value was written, for code that stores or returns values byte for byte.</summary>
internal sealed partial class JsonTree
{
    private ReadOnlyMemory<byte> _original;
    private Extent[] _extents = [];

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
        tree.Replace([]); // only the text of its tokens is copied
        tree.ParseWithExtents(maxChildren);
        return tree;
    }

    /// <summary>A value or a name of a tree that <see cref="ParseTop"/> returned.</summary>
    public JsonSlice SliceOf(int value) => new(_original[_extents[value].Start.._extents[value].End], _extents[value].Depth);

    /// <summary>Returns the string in a member of the root, which must be an object; null if it is missing or has another type.</summary>
    /// <param name="name">In ASCII.</param>
    public string? FindString(string name) => FindInRoot(name) is { } value && TypeOf(value) == JsonTypes.String ? StringOf(value) : null;

    /// <summary>Moves the reader from the start of a container to its end, and returns the container's depth.</summary>
    private static int Skip(ref Utf8JsonReader reader)
    {
        var outside = reader.CurrentDepth;
        var depth = 1;
        while (reader.Read() && reader.CurrentDepth > outside)
        {
            if (reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray)
            {
                depth = Math.Max(depth, reader.CurrentDepth - outside + 1);
            }
        }

        return depth;
    }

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
        var unlimited = new WorkBudget(long.MaxValue);
        var reader = new Utf8JsonReader(_original.Span, AnyDepth);
        var copied = 0;
        while (reader.Read())
        {
            if (reader.TokenType is JsonTokenType.EndObject or JsonTokenType.EndArray)
            {
                CloseAt((int)reader.BytesConsumed);
                continue;
            }

            if (_open == Root && CountOf(Root) == maxChildren)
            {
                CloseAt(_original.Length);
                return;
            }

            var value = Size;
            var start = (int)reader.TokenStartIndex;
            var quotes = reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName ? 2 : 0;
            var text = _original.Span.Slice(start, reader.ValueSpan.Length + quotes);
            Pooled.Reserve(ref _text, copied + text.Length);
            text.CopyTo(_text.AsSpan(copied));
            TryAdd(ref reader, offset: copied - start, unlimited);
            copied += text.Length;
            Pooled.Reserve(ref _extents, Size);
            _extents[value] = new(start, start + text.Length, IsContainer(value) ? 1 : 0);
            if (value != Root && IsContainer(value))
            {
                _extents[value].Depth = Skip(ref reader);
                CloseAt((int)reader.BytesConsumed);
            }
        }
    }

    /// <summary>Ends the innermost open container before an offset of the text.</summary>
    private void CloseAt(int end)
    {
        ref var closed = ref _extents[_open];
        closed.End = end;
        _open = Close(_open);
        if (_open >= 0)
        {
            _extents[_open].Depth = Math.Max(_extents[_open].Depth, closed.Depth + 1);
        }
    }

    private record struct Extent(int Start, int End, int Depth);
}
