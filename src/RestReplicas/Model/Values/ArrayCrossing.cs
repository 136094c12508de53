namespace RestReplicas.Model.Values;

/// <summary>
/// Finds documents in which a path and a filter see different values. If <c>lines</c> is an array, the path <c>lines.sku</c> of an index or
/// a sort leads nowhere, while a filter looks into the elements.
/// </summary>
internal static class ArrayCrossing
{
    /// <summary>Whether a path leads through a field, which could hold an array.</summary>
    public static bool IsPossible(FieldPath path) =>
        path.IsEach ? IsPossible(path.Array) || IsPossible(path.InElement) : path.Names.Count > 1;

    /// <summary>Whether an array is on the way of the path. An array at its end is not, nor one with a position or <c>[]</c>.</summary>
    public static bool IsIn(ReadOnlySpan<byte> body, FieldPath path)
    {
        if (!IsPossible(path) || !body.Contains((byte)'['))
        {
            return false;
        }

        if (path.IsEach)
        {
            return IsIn(body, path.Array) || IsInElements(body, path);
        }

        var reader = new Utf8JsonReader(body, ValueKey.Deep);
        try
        {
            // The search stops at the beginning of a value that it cannot enter, and at the end of one that lacks the name or position.
            return !path.Find(ref reader) && reader.TokenType == JsonTokenType.StartArray;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // The index has such a document under "missing", whatever it holds.
            return true;
        }
    }

    /// <summary>Replaces the keys "missing" that hide an array by <see cref="ValueKey.InArray"/>.</summary>
    /// <param name="keys">The result of <see cref="ValueKey.OfEach"/>.</param>
    public static void MarkIn(List<byte[]> keys, ReadOnlySpan<byte> body, FieldPath path)
    {
        if (keys is [[(byte)ValueKey.Kind.Missing]])
        {
            keys[0] = IsIn(body, path.Array) ? ValueKey.InArray : keys[0];
            return;
        }

        var elements = IsPossible(path.InElement) ? ArrayElements.Of(body, path.Array, keys.Count) : [];
        for (var i = 0; i < elements.Count; i++)
        {
            if (keys[i] is [_, (byte)ValueKey.Kind.Missing] && IsIn(body[elements[i]], path.InElement))
            {
                keys[i] = ValueKey.OfMember(ValueKey.InArray);
            }
        }
    }

    private static bool IsInElements(ReadOnlySpan<byte> body, FieldPath path)
    {
        foreach (var element in IsPossible(path.InElement) ? ArrayElements.Of(body, path.Array) : [])
        {
            if (IsIn(body[element], path.InElement))
            {
                return true;
            }
        }

        return false;
    }
}
