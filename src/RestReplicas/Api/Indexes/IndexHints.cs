using RestReplicas.Api.Queries.Hints;

namespace RestReplicas.Api.Indexes;

/// <summary>Explains why an index may not do what its author expects. Each method returns null if it has nothing to say.</summary>
internal static partial class IndexHints
{
    public const string NoHolders = "None of the stored documents holds a value of this index.";

    /// <summary>Recognizes paths as other systems write them. They are valid names, so they are not refused.</summary>
    public static string? OfPath(string text) => text switch
    {
        { Length: > FieldPath.MaxLength } => null,
        _ when FieldPath.SplitList(text).Count > 1 =>
            $$"""'{{text}}' is one path, to a field with a comma in its name. Several paths are written {"paths": ["status", "at"]}.""",
        ['-', .. var name] => $"'{text}' is a field whose name begins with '-'. An index has no direction: one on '{name}' serves both.",
        ['/', .. var names] => $"'{text}' is a field whose name begins with '/'. A path is written with dots: {names.Replace('/', '.')}.",
        ['$', '.', .. var names] => $"'{text}' begins with a field named '$'. A path begins in the document: {names}.",
        _ when CaseFunction().Match(text) is { Success: true } call =>
            $$"""'{{text}}' is a name, not a function. Write {"path": "{{call.Groups[1]}}", "unique": true, "ignoreCase": true}.""",
        _ => null,
    };

    /// <summary>Recognizes conditions as SQL or Python write them. They are valid filters, which hardly any document meets.</summary>
    public static string? OfWhere(WhereClause where) => where.Given.Select(OfFilter).FirstOrDefault(hint => hint is not null);

    /// <summary>Explains why no document holds a value of a unique index.</summary>
    public static string OfNoHolders(UniqueDefinition index, DocumentSample sample) =>
        $"{NoHolders} "
        + (index.Paths.Paths.Select(path => OfValues(path, sample)).FirstOrDefault(hint => hint is not null)
            ?? (index.Where.IsJson ? FilterHints.Of(index.Where.Filter, sample) : OfWhere(index.Where))
            ?? (index.Where.Text.Length > 0
                ? $"Check whether any document meets its '{(index.Where.IsJson ? "filter" : "where")}'."
                : "Only strings, numbers, true and false are values, and a document needs one at each path."));

    /// <summary>Recognizes a path of a plain index that passes an array without <c>[]</c>, as MongoDB's paths do.</summary>
    public static string? OfArrays(IndexPaths index, DocumentSample sample) => index.Paths
        .Where(path => path is { IsEach: false, IsMetadata: false, IsFolded: false })
        .Select(sample.IntoArray)
        .FirstOrDefault(each => each is not null) is { } meant
        ? $"'{meant.Array}' is an array, so this index does not find documents by its elements. For that, index {meant}."
        : null;

    private static string? OfValues(FieldPath path, DocumentSample sample)
    {
        if (!sample.Has(path))
        {
            return OfPath(string.Join('.', path.Names)) ?? FieldHints.OfMissing([path], sample);
        }

        return FieldHints.OfArray(path, sample, takesArrays: true)?.TrimStart();
    }

    private static string? OfFilter(GivenFilter given)
    {
        var (name, value, _) = given;
        var literally = $"'where' is written as in a URL, so it compares the field '{given.Field!.Path}' with the string {value}.";
        var relation = name.EndsWith('<') ? "$lte" : "$gte";
        return value switch
        {
            _ when name is [.. var field, '<' or '>'] =>
                $$$"""{{{literally}}} For a range, use "filter": {"{{{field}}}": {"{{{relation}}}": {{{value}}}}}.""",
            _ when Conjunction().IsMatch(value) => $"{literally} Join conditions with &. For alternatives, use \"filter\" with $or.",
            ['\'', .. var text, '\''] => $"{literally} Leave out the single quotes: {name}={text}.",
            "True" or "TRUE" => $"{literally} The boolean is written {name}=true.",
            "False" or "FALSE" => $"{literally} The boolean is written {name}=false.",
            "None" or "NULL" => $$"""{{literally}} For null or missing, use "filter": {"{{given.Field.Path}}": null}.""",
            "null" when given.Operator == "eq" => OfHalfNull(given, "without the field"),
            "false" when given.Operator == "exists" => OfHalfNull(given, "with null there"),
            _ => null,
        };
    }

    private static string OfHalfNull(GivenFilter given, string others) =>
        $"With {given.Name}={given.Value}, documents {others} are not in this index, and may have duplicates. "
        + $$"""For null or missing, use "filter": {"{{given.Field!.Path}}": null}, from cluster level 6 on.""";

    [GeneratedRegex(@"^(?:lower|upper)\((.+)\)\z", RegexOptions.IgnoreCase)]
    private static partial Regex CaseFunction();

    [GeneratedRegex(" (AND|OR|and|or) .*[=<>]")]
    private static partial Regex Conjunction();
}
