using RestReplicas.Model.Json;

namespace RestReplicas.Model.Values;

/// <summary>Finds the texts of an array's elements in a document, for paths that go on inside them.</summary>
internal static class ArrayElements
{
    /// <summary>A value that is no array counts as the only element, unless it is null.</summary>
    /// <param name="most">The maximum number of elements to read.</param>
    public static List<Range> Of(ReadOnlySpan<byte> body, FieldPath array, int most = int.MaxValue)
    {
        if (array.Locate(body) is not { } start || body[start..].StartsWith("null"u8))
        {
            return [];
        }

        var scanner = new JsonScanner(body, start);
        if (scanner.Current != '[')
        {
            return [scanner.SkipValue()];
        }

        var elements = new List<Range>();
        while (elements.Count < most && scanner.MoveToElement())
        {
            elements.Add(scanner.SkipValue());
        }

        return elements;
    }
}
