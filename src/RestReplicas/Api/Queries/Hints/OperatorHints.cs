namespace RestReplicas.Api.Queries.Hints;

/// <summary>
/// Recognizes comparisons and paths as other APIs write them: <c>total_gte=10</c>, <c>total>=10</c>, <c>total[$gte]=10</c>,
/// <c>customer[name]=Ann</c>.
/// </summary>
internal static partial class OperatorHints
{
    public static string? Of(string name)
    {
        if (Comparison().Match(name) is { Success: true } found)
        {
            var member = found.Groups["member"].Value;
            var operation = found.Groups["operator"].Value.ToLowerInvariant();
            var value = found.Groups["value"].Value;
            operation = operation switch
            {
                ">" => value.Length > 0 ? "gt" : "gte",
                "<" => value.Length > 0 ? "lt" : "lte",
                "!" or "neq" or "not" => "ne",
                "ilike" or "icontains" or "~" => "like",
                "startswith" or "starts_with" => "prefix",
                _ => operation,
            };
            var meant = $"{member}[{operation}]";
            return meant == name ? null : $"A comparison is written {meant}={(value.Length > 0 ? value : "…")}.";
        }

        if (Between().Match(name) is { Success: true } range)
        {
            return $"A range is written {range.Groups[1].Value}[gte]=10&{range.Groups[1].Value}[lte]=20.";
        }

        return OnlyInJson().Match(name) is { Success: true } other
            ? $$$$"""POST this operator to _find: {"where": {"{{{{other.Groups[1]}}}}": {"${{{{other.Groups[2]}}}}": …}}}."""
            : null;
    }

    /// <summary>Takes the word in brackets for a name, unless it is an operator.</summary>
    public static string? OfNesting(string name) => !Comparison().IsMatch(name) && Member().Match(name) is { Success: true } nested
        ? $"A field of an object, or an element of an array, is written {nested.Groups[1].Value}.{nested.Groups[2].Value}."
        : null;

    private const string Operators = @"(?<operator>gte?|lte?|neq?|eq|not|in|i?like|i?contains|starts_?with|exists)";

    [GeneratedRegex(
        $@"^(?<member>.+?)(_{{1,2}}{Operators}|\[\$?{Operators}\]|(?<operator>[<>!~])(?<value>[^<>!~]*))$",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex Comparison();

    [GeneratedRegex(@"^(.+?)(?:\[\$?|_{1,2})(?:between|range)\]?$", RegexOptions.IgnoreCase)]
    private static partial Regex Between();

    /// <summary>Without a $, <c>size</c>, <c>type</c> and <c>all</c> are more likely names.</summary>
    [GeneratedRegex(@"^([^\[\]]+)\[(?:\$|(?!size|type|all))(nin|ieq|regex|elemMatch|size|type|all)\]$")]
    private static partial Regex OnlyInJson();

    [GeneratedRegex(@"^([^\[\]]+)\[([A-Za-z0-9_-]+)\]$")]
    private static partial Regex Member();
}
