namespace RestReplicas.Storage.Indexes;

/// <summary>
/// Finds documents in which an index and a filter in JSON see different values. If <c>lines</c> is an array, an index on <c>lines.sku</c>
/// has the document under the key "missing", while the filter looks into the elements.
/// </summary>
internal static class ArrayCrossing
{
    /// <summary>Whether a path leads through a field, which could hold an array.</summary>
    public static bool IsPossible(IndexPaths paths) => paths.Paths.Any(IsNested);

    public static bool IsIn(ReadOnlySpan<byte> body, IndexPaths paths)
    {
        for (var part = 0; part < paths.Count; part++)
        {
            if (IsIn(body, paths.Paths[part]))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether an array is on the way of the path. An array at its end is not, nor one with a position or <c>[]</c>.</summary>
    public static bool IsIn(ReadOnlySpan<byte> body, FieldPath path)
    {
        if (!IsNested(path) || !body.Contains((byte)'['))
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

    private static bool IsInElements(ReadOnlySpan<byte> body, FieldPath path)
    {
        foreach (var element in IsNested(path.InElement) ? ArrayElements.Of(body, path.Array) : [])
        {
            if (IsIn(body[element], path.InElement))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsNested(FieldPath path) => path.IsEach ? IsNested(path.Array) || IsNested(path.InElement) : path.Names.Count > 1;
}
