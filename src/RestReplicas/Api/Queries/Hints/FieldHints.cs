using RestReplicas.Configuration.Loading;

namespace RestReplicas.Api.Queries.Hints;

/// <summary>Suggests what a path may have meant that no document has. A suggestion begins with a space, or is empty.</summary>
internal static partial class FieldHints
{
    public static string None(FieldPath path, long documents) => $"None of the {documents} documents examined has a field '{path}'.";

    /// <summary>Returns a hint for one of the paths that no document has, preferably for one that was probably misspelt.</summary>
    /// <param name="takesArrays">Whether the paths may have <c>[]</c>, which those of a sort may not.</param>
    public static string? OfMissing(IEnumerable<FieldPath> paths, DocumentSample sample, bool takesArrays) =>
        paths.Where(path => !sample.Has(path)).Select(path => (Path: path, Advice: Suggest(path, sample, takesArrays)))
            .OrderBy(word => word.Advice.Length == 0).Select(word => None(word.Path, sample.Count) + word.Advice).FirstOrDefault();

    /// <param name="name">The filter's parameter in the URL, or its path.</param>
    public static string ForFilter(string name, Filter.Field field, DocumentSample sample) =>
        field.CrossesArrays ? ForJson(field.Path, sample) : Suggest(field.Path, sample, takesArrays: true, ForeignParameters.ForList(name));

    /// <param name="ofParameter">The advice if the path is also a parameter of another API. It never hides a similar field.</param>
    public static string Suggest(FieldPath path, DocumentSample sample, bool takesArrays, string? ofParameter = null)
    {
        var known = sample.Paths.Where(other => takesArrays || !other.IsEach).ToList();
        var advice = ofParameter ?? OfOtherApi(path.Plain.Text);
        return OfArray(path, sample, takesArrays) ?? Alike(path, known) ?? $"{Similar(path, known)} {advice}".TrimEnd();
    }

    private static string ForJson(FieldPath path, DocumentSample sample)
    {
        var known = sample.Paths.Select(other => other.Plain).ToList();
        return Alike(path, known) ?? OfMissingPrefix(path) ?? Similar(path, known);
    }

    private static string? OfMissingPrefix(FieldPath path) => path.Text switch
    {
        "_id" or "id" => " A document's id is \".id\".",
        "updatedAt" or "updatedBy" or "version" => $" What the store records itself begins with a dot: \".{path}\".",
        "or" or "OR" or "and" or "AND" or "not" or "NOT" => " Filters are combined with $or, $and and $nor.",
        _ => null,
    };

    private static string? OfArray(FieldPath path, DocumentSample sample, bool takesArrays) => sample.IntoArray(path) switch
    {
        null or { EndsWithEach: true } => null,
        var each when !takesArrays => $" '{each.Array}' is an array, whose elements are numbered from 0: {each.Array}.0.{each.InElement}.",
        var each => sample.Has(each) ? $" '{each.Array}' is an array: write {each}." : null,
    };

    private static string? OfOtherApi(string path) => Spelling.PlainName(path) switch
    {
        "id" or "key" or "uuid" => "A document's id is .id: .id=edda.",
        "version" or "rev" or "revision" or "etag" => "A document's version is .version.",
        "updatedat" or "updated" or "modifiedat" or "modified" or "lastmodified" or "timestamp" or "createdat" or "created" =>
            "The time of a document's last write is .updatedAt: sort=-.updatedAt, .updatedAt[gte]=2026-01-01.",
        _ => Direction().IsMatch(path) ? ForeignParameters.ForList("sort") : null,
    };

    private static string? Alike(FieldPath path, List<FieldPath> known)
    {
        var plain = Spelling.PlainName(path.Plain.Text);
        return known.Find(other => !other.Equals(path) && Spelling.PlainName(other.Plain.Text) == plain) is { } same ? Had(same) : null;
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
