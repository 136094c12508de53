using RestReplicas.Api.Queries.Hints;

namespace RestReplicas.Api.Indexes;

/// <summary>Explains why an index may not do what its author expects. Each method returns null if it has nothing to say.</summary>
internal static partial class IndexHints
{
    /// <summary>Recognizes paths as other systems write them. They are valid names, which hardly any document has.</summary>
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
    public static string? OfForeignWhere(WhereClause where) => where.Given.Select(OfFilter).FirstOrDefault(hint => hint is not null);

    /// <summary>Explains why no document holds a value of a unique index.</summary>
    public static string OfNoHolders(UniqueDefinition index, DocumentSample sample) =>
        "None of the stored documents holds a value of this index. "
        + (FieldHints.OfMissing(index.Paths.Paths, sample)
            ?? OfArrays(index.Paths, sample)
            ?? (index.Where.IsJson ? FilterHints.Of(index.Where.Filter, sample) : OfForeignWhere(index.Where))
            ?? (index.Where.Text.Length > 0
                ? """Check whether any document meets its filter. For null or missing, use "filter": {"deletedAt": null}."""
                : "Only strings, numbers, true and false are values, and a document needs one at each path."));

    /// <summary>Recognizes a path that passes an array without <c>[]</c>, as MongoDB's paths do.</summary>
    public static string? OfArrays(IndexPaths index, DocumentSample sample) => index.Paths
        .Where(path => path is { IsEach: false, IsMetadata: false, IsFolded: false })
        .Select(sample.IntoArray)
        .FirstOrDefault(each => each is not null) is { } meant
        ? $"'{meant.Array}' is an array, and this index does not look at its elements. For that, index {meant}."
        : null;

    private static string? OfFilter(GivenFilter given)
    {
        var (name, value, _) = given;
        var literally = $"'where' is written as in a URL, so it compares the field '{given.Field!.Path}' with the string {value}.";
        var relation = name.EndsWith('<') ? "$lte" : "$gte";
        return value switch
        {
            ['"', ..] => null,
            _ when name is [.. var field, '<' or '>'] =>
                $$$"""{{{literally}}} For a range, use "filter": {"{{{field}}}": {"{{{relation}}}": {{{value}}}}}.""",
            _ when Conjunction().IsMatch(value) => $"{literally} Join conditions with &. For alternatives, use \"filter\" with $or.",
            ['\'', .. var text, '\''] => $"{literally} Leave out the single quotes: {name}={text}.",
            "True" or "TRUE" => $"{literally} The boolean is written {name}=true.",
            "False" or "FALSE" => $"{literally} The boolean is written {name}=false.",
            "None" or "NULL" => $$"""{{literally}} For null or missing, use "filter": {"{{given.Field.Path}}": null}.""",
            _ => null,
        };
    }

    [GeneratedRegex(@"^(?:lower|upper)\((.+)\)\z", RegexOptions.IgnoreCase)]
    private static partial Regex CaseFunction();

    [GeneratedRegex(" (AND|OR|and|or) .*[=<>]")]
    private static partial Regex Conjunction();
}
