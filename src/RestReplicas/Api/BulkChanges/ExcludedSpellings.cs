using RestReplicas.Api.Queries.Requests;

namespace RestReplicas.Api.BulkChanges;

/// <summary>
/// Finds the documents that an exclusion fails to spare: they have its string in another case, with other spaces around it, or as an
/// escaped id.
/// </summary>
internal static class ExcludedSpellings
{
    /// <summary>Returns null if the filter excludes no strings.</summary>
    public static Misreading? Of(string parameter, Filter filter, PatchedValues patched)
    {
        var shown = ExclusionsIn(filter).Select(field => HavingOtherSpelling(field, patched)).OfType<Filter.Field>().ToList();
        var paths = string.Join("' or '", shown.Select(field => field.Path).Distinct().Take(3));
        var advice = $"It has an excluded value of '{paths}' in another spelling, and values are compared exactly. "
            + "To spare it, exclude its spelling, too.";
        return shown is [] ? null : new Misreading(parameter, Filter.Any(shown), advice) { IsOfMatches = true };
    }

    /// <summary>Like <see cref="Of"/>, for what an exclusion with another mistake has meant.</summary>
    public static Misreading? After(Misreading first, PatchedValues patched) =>
        first.Meant is { } meant && Of(first.Parameter, meant, patched) is { } second
            ? second with { Advice = $"{first.Advice} {second.Advice}", AsWritten = first.AsWritten }
            : null;

    private static IEnumerable<Filter.Field> ExclusionsIn(Filter filter) => filter switch
    {
        Filter.AllOf(var parts) => parts.SelectMany(ExclusionsIn),
        Filter.AnyOf(var parts) => parts.SelectMany(ExclusionsIn),
        Filter.Negation(var part) => part.Fields,
        Filter.Field { Test: ValueTest.AnyElement element } array =>
            ExclusionsIn(element.Filter).Select(inner => inner.Inside(array.Path.Names)),
        _ => [],
    };

    /// <summary>A patch that stores the excluded value is meant for the other spellings.</summary>
    private static Filter.Field? HavingOtherSpelling(Filter.Field exclusion, PatchedValues patched)
    {
        if (exclusion.Test is not ValueTest.InRanges written || patched.RemoveFrom(exclusion) is not ValueTest.InRanges unstored)
        {
            return null;
        }

        var texts = unstored.Ranges.Where(range => range.IsPoint).Select(range => TextOf(range.From)).Where(text => text is not "");
        var test = new IsOtherSpelling(texts.ToHashSet(StringComparer.OrdinalIgnoreCase), written, exclusion.Path == FieldPath.Id);
        return test.Excluded.Count == 0 ? null : exclusion with { Test = test };
    }

    private static string TextOf(ReadOnlySpan<byte> key) => Encoding.UTF8.GetString(ValueKey.TextOf(key)).Trim();

    /// <param name="IsId">Whether a value may have the escapes of import, such as <c>~40</c> for <c>@</c>.</param>
    private sealed record IsOtherSpelling(HashSet<string> Excluded, ValueTest.InRanges Written, bool IsId) : ValueTest.TextSearch(Text: [])
    {
        public override bool Finds(ReadOnlySpan<byte> key)
        {
            var text = TextOf(key);
            var isAlike = Excluded.Contains(text) || (IsId && Excluded.Contains(Uri.UnescapeDataString(text.Replace('~', '%'))));
            return isAlike && !Written.Include(key);
        }
    }
}
