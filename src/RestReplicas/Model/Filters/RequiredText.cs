namespace RestReplicas.Model.Filters;

/// <summary>A string that every match of a query contains. Searching a body for it takes a fraction of the time of parsing it.</summary>
internal sealed class RequiredText
{
    /// <summary>The length of the searched beginning. A longer one would make the worst case of the search slow.</summary>
    private const int MaxBytes = 32;

    /// <summary>The size of the largest searched body. Parsing ends at the field, and the search only at the end.</summary>
    private const int MaxBodyBytes = 4096;

    /// <summary>Empty if the filters require no string.</summary>
    private readonly byte[] _text;

    public RequiredText(IReadOnlyList<Filter> filters) => _text = LongestOf(filters);

    /// <summary>Whether a document certainly does not match. A body with an escape may spell the string in another way.</summary>
    public bool RulesOut(ReadOnlySpan<byte> body) => body.Length <= MaxBodyBytes && body.IndexOf(_text) < 0 && !body.Contains((byte)'\\');

    private static byte[] LongestOf(IReadOnlyList<Filter> filters) => filters.Select(TextOf).MaxBy(text => text.Length) ?? [];

    private static byte[] TextOf(Filter filter) => filter switch
    {
        Filter.AllOf(var parts) => LongestOf(parts),
        Filter.AnyOf([_, ..] parts) => parts.Select(TextOf).Aggregate((first, second) => first.SequenceEqual(second) ? first : []),
        Filter.Field field => ValueOf(field),
        _ => [],
    };

    private static byte[] ValueOf(Filter.Field field)
    {
        if (field is not { Path.IsMetadata: false, Test: ValueTest.InRanges test }
            || test is not { IsComparison: false, Collation: Collation.Plain, Ranges: [{ IsPoint: true } key] }
            || key.From is not [(byte)ValueKey.Kind.String, .. var text])
        {
            return [];
        }

        return [.. text.Take(MaxBytes)];
    }
}
