namespace RestReplicas.Model.Filters;

/// <summary>Parses the filters in a URL.</summary>
public static class UrlFilter
{
    public const string Operators = "eq, ne, gt, gte, lt, lte, in, nin, prefix, contains, like, exists";

    private const int MaxPaths = 16;

    /// <summary>
    /// Parses <c>path=value</c> or <c>path[operator]=value</c>. Both can have several paths: <c>[path,path][operator]=value</c>. Returns
    /// null if the filter is not valid; <paramref name="error"/> says why.
    /// </summary>
    /// <param name="value">At least one character.</param>
    public static Filter? Parse(string name, string value, FilterRules rules, out string error)
    {
        if (name.StartsWith(FieldPath.Valid.Text, StringComparison.Ordinal))
        {
            error = "The filter for documents that fit the schema, or do not, is .valid=true or .valid=false.";
            var isValid = name[FieldPath.Valid.Text.Length..] is "" or "[eq]" && value is "true" or "false";
            return isValid ? NegatedIf(value == "false", new Filter.FitsSchema()) : null;
        }

        var end = name is ['[', ..] ? IndexOf(name, ']', 1) : name.Length;
        if (end == name.Length || FieldPath.SplitList(name[1..end]) is not [_, _, ..])
        {
            return ParseOne(name, value, rules, out error);
        }

        var paths = FieldPath.SplitList(name[1..end]);
        error = $"A filter takes at most {MaxPaths} paths.";
        if (paths.Count > MaxPaths)
        {
            return null;
        }

        var alternatives = new List<Filter>();
        foreach (var path in paths)
        {
            if (ParseOne(path + name[(end + 1)..], value, rules, out error) is not { } one)
            {
                return null;
            }

            alternatives.Add(one);
        }

        return Filter.Any(alternatives);
    }

    private static Filter? ParseOne(string name, string value, FilterRules rules, out string error)
    {
        var bracket = IndexOf(name, '[', 0);
        if (FieldPath.Parse(name.AsSpan(0, bracket), out error) is not { } path
            || ParseTest(path, name[bracket..], value, rules, out error) is not { } test)
        {
            return null;
        }

        return NegatedIf((name[bracket..], value) is ("[ne]" or "[nin]", _) or ("[exists]", "false"), ConditionOf(path, test, rules));
    }

    /// <summary>
    /// Looks into arrays as a filter in JSON does, so <c>[]</c> matters in two cases only: it makes <c>contains</c> search inside the
    /// elements, and a position after it is one inside each element.
    /// </summary>
    private static Filter.Field ConditionOf(FieldPath path, ValueTest test, FilterRules rules)
    {
        if (path.IsMetadata || rules.IsForUniqueIndex)
        {
            return new Filter.Field(path, test);
        }

        var triesElements = test is ValueTest.Contains ? path.EndsWithEach : test != ValueTest.Exists;
        var hasPositionInElement = path is { IsEach: true, EndsWithEach: false } && path.PositionAt(path.ArrayAt!.Value) is not null;
        return hasPositionInElement
            ? new Filter.Field(path, test) { TriesElements = triesElements }
            : new Filter.Field(path.Plain, test) { TriesElements = triesElements, CrossesArrays = true };
    }

    private static ValueTest? ParseTest(FieldPath path, string relation, string value, FilterRules rules, out string error)
    {
        switch (relation)
        {
            case "" or "[eq]" or "[ne]":
                return OneOf(FilterValue.Read(path, value, rules, out error));
            case "[in]" or "[nin]":
                return OneOf(FilterValue.ReadList(path, value, rules, out error));
            case "[gt]" or "[gte]" or "[lt]" or "[lte]":
                return FilterValue.Read(path, value, rules, out error) is [var bound, ..]
                    ? RangeTest.Of(path, bound, relation[1..^1], rules, isFromUrl: true)
                    : null;
            case "[prefix]" or "[contains]" or "[like]":
                return HasText(path, out error) && FilterValue.ReadText(value, out error) is { } key
                    ? ParseTextTest(path, relation, key, value, out error)
                    : null;
            case "[exists]":
                error = "'exists' is true or false.";
                return value is "true" or "false" ? ValueTest.Exists : null;
            default:
                error = $"A filter is path=value or path[operator]=value; operators are {Operators}.";
                return null;
        }
    }

    /// <param name="key">The key of the value as a text.</param>
    private static ValueTest? ParseTextTest(FieldPath path, string relation, byte[] key, string value, out string error)
    {
        error = "'like' takes a part of a string.";
        return relation switch
        {
            "[prefix]" => new ValueTest.InRanges([KeyRange.WithPrefix(key)]),
            "[contains]" when path.EndsWithEach => new ValueTest.Contains(key[1..], Elements: null),
            "[contains]" => new ValueTest.Contains(key[1..], OneOf(FilterValue.Read(path, value, FilterRules.OfQuery, out _))),
            _ => FoldedText.Of(ValueKey.TextOf(key)) is [_, ..] part ? new ValueTest.Resembles(part) : null,
        };
    }

    private static ValueTest.InRanges? OneOf(List<KeyRange>? values) => values is null ? null : new(values) { IsFromUrl = true };

    private static Filter NegatedIf(bool isNegated, Filter filter) => isNegated ? new Filter.Negation(filter) : filter;

    private static bool HasText(FieldPath path, out string error)
    {
        error = path.Equals(FieldPath.UpdatedAt)
            ? TimePeriod.Rule
            : "'.version' is not a string: compare it with eq, in, gt, gte, lt or lte.";
        return !path.Equals(FieldPath.UpdatedAt) && !path.Equals(FieldPath.Version);
    }

    /// <summary>Returns the position of the first unescaped bracket, or else the end. Skips <c>[]</c>, which belongs to a path.</summary>
    private static int IndexOf(string name, char bracket, int from)
    {
        var at = from;
        while (at < name.Length && (name[at] != bracket || name.AsSpan(at).StartsWith("[]")))
        {
            at += name[at] == '\\' || name.AsSpan(at).StartsWith("[]") ? 2 : 1;
        }

        return Math.Min(at, name.Length);
    }
}
