using RestReplicas.Configuration.Loading;

namespace RestReplicas.Api.Queries.Hints;

/// <summary>Suggests what a path may have meant that no document has. A suggestion begins with a space, or is empty.</summary>
internal static partial class FieldHints
{
    public static string None(FieldPath path, long documents) => $"None of the {documents} documents examined has a field '{path}'.";

    /// <summary>Returns a hint for one of the paths that no document has, preferably for one that was probably misspelt.</summary>
    public static string? OfMissing(IEnumerable<FieldPath> paths, DocumentSample sample) =>
        paths.Where(path => !sample.Has(path)).Select(path => (Path: path, Advice: Suggest(path, sample)))
            .OrderBy(word => word.Advice.Length == 0).Select(word => None(word.Path, sample.Count) + word.Advice).FirstOrDefault();

    /// <param name="ofParameter">The advice if the path is also a parameter of another API. It never hides a similar field.</param>
    public static string Suggest(FieldPath path, DocumentSample sample, string? ofParameter = null)
    {
        var known = sample.Paths.Select(other => other.Plain).ToList();
        return Alike(path, known) ?? $"{Similar(path, known)} {ofParameter ?? OfOtherApi(path.Plain.Text)}".TrimEnd();
    }

    /// <summary>Returns a suggestion only for a stored name in another style. With another letter, it may be another field.</summary>
    /// <param name="takesArrays">Whether the path may have <c>[]</c>, which that of a sort may not.</param>
    public static string? OfOtherStyle(FieldPath path, DocumentSample sample, bool takesArrays)
    {
        var known = sample.Paths.Where(other => takesArrays || !other.IsEach).ToList();
        return !takesArrays && Direction().IsMatch(path.Text) ? $" {ForeignParameters.ForList("sort")}" : Alike(path, known);
    }

    /// <summary>Returns how to write a path that meets an array without <c>[]</c>; null if it meets none.</summary>
    /// <inheritdoc cref="OfOtherStyle"/>
    public static string? OfArray(FieldPath path, DocumentSample sample, bool takesArrays)
    {
        if (path.IsEach || sample.IntoArray(path) is not { } each || !sample.Has(each))
        {
            return null;
        }

        var first = FieldPath.Of([.. each.Array.Names, "0", .. each.InElement.Names]);
        return takesArrays
            ? $" '{each.Array}' is an array: for its elements, write {each}."
            : $" '{each.Array}' is an array: for its first element, write {first}.";
    }

    private static string? OfOtherApi(string path) => Spelling.PlainName(path) switch
    {
        "id" or "key" or "uuid" => "A document's id is \".id\", with the dot: .id=edda.",
        "or" or "and" or "not" => "In JSON, filters are combined with $or, $and and $nor.",
        "updatedby" => "A document's last author is .updatedBy.",
        "version" or "rev" or "revision" or "etag" => "A document's version is .version.",
        "updatedat" or "updated" or "modifiedat" or "modified" or "lastmodified" or "timestamp" or "createdat" or "created" =>
            "The time of a document's last write is .updatedAt: sort=-.updatedAt, .updatedAt[gte]=2026-01-01.",
        _ => null,
    };

    private static string? Alike(FieldPath path, List<FieldPath> known)
    {
        var plain = Spelling.PlainName(path.Plain.Text);
        var same = known.Find(other => !other.Plain.Equals(path.Plain) && Spelling.PlainName(other.Plain.Text) == plain);
        return same is null ? null : Had(same);
    }

    private static string Similar(FieldPath path, List<FieldPath> known)
    {
        var others = known.FindAll(other => !other.Plain.Equals(path.Plain));
        var nearest = SpellingSuggestion.Suggest(path.Plain.Text, others.Select(other => other.Plain.Text), "{0}");
        return others.Find(other => other.Plain.Text == nearest) is { } similar ? Had(similar) : "";
    }

    private static string Had(FieldPath path) => $" They have '{path}'.";

    /// <summary>A direction as other APIs write it: <c>price desc</c>, <c>price:desc</c>, <c>desc(price)</c>.</summary>
    [GeneratedRegex(@"\b(asc|desc)\b", RegexOptions.IgnoreCase)]
    private static partial Regex Direction();
}
