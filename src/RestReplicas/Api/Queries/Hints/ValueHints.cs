namespace RestReplicas.Api.Queries.Hints;

/// <summary>
/// Explains why no document has the value that a filter asks for, although documents have the member that the filter names.
/// </summary>
internal static partial class ValueHints
{
    /// <summary>Longer values get no hint, because they are hardly ever misspelt.</summary>
    private const int MaxLength = 100;

    public static string? Of(GivenFilter given, DocumentSample sample)
    {
        var path = given.Field!.Path;
        var value = given.Value;
        if (value.Length > MaxLength)
        {
            return null;
        }

        var texts = sample.Texts(path).ToList();
        var withPlus = value.Replace(' ', '+');
        return texts.Find(text => IsAlike(text, given)) switch
        {
            _ when given.Field is { TriesElements: false, Test: not ValueTest.Contains } && sample.HasArray(path) =>
                $"'{path}' is an array: {path}[contains]={value} finds it by one of its elements.",
            _ when withPlus != value && texts.Contains(withPlus) =>
                $"A + in a URL means a space. Documents have '{withPlus}': write %2B for the plus.",
            { } alike => Spelling.ComparedExactly(alike, path) + HowToFind(alike, given),
            null => OfForm(given) ?? OfType(given, sample, texts),
        };
    }

    /// <summary>'like' finds parts of texts, so it is no remedy for a whole value: a login would find somebody else.</summary>
    private static string HowToFind(string stored, GivenFilter given)
    {
        var path = given.Field!.Path;
        var value = given.Value.Trim('"');
        return given.Operator switch
        {
            "prefix" or "contains" => $" {path}[like]={value} finds it.",
            _ when Spelling.DiffersInCase(stored, value) =>
                $$$$""" To ignore case, POST this to _find: {"where": {"{{{{path.Plain}}}}": {"$ieq": "{{{{value}}}}"}}}.""",
            _ => "",
        };
    }

    /// <summary>Returns a hint for a value that is written in the syntax of another API.</summary>
    private static string? OfForm(GivenFilter given)
    {
        var path = given.Field!.Path;
        var value = given.Value;
        return value switch
        {
            [' ', ..] => "The value begins with a space. A + in a URL means a space: write %2B for a plus.",
            ['=', ..] => $"One = is enough: {path}={value.TrimStart('=')}.",
            _ when Prefixed().Match(value) is { Success: true } prefixed =>
                $"The operator belongs to the name: {path}[{prefixed.Groups[1].Value}]={prefixed.Groups[2].Value}.",
            _ when Quoted().Match(value) is { Success: true } quoted =>
                $"Single quotes count as part of the value: write {path}={quoted.Groups[1].Value}.",
            _ when Range().Match(value) is { Success: true } range =>
                $"A range is written {path}[gte]={range.Groups[1].Value}&{path}[lte]={range.Groups[2].Value}.",
            _ when value.Trim('%', '*') is { Length: > 0 } part && part.Length < value.Length =>
                $"There are no wildcards: find a part of a string with {path}[like]={part}.",
            "null" => $"Find documents without the field with {path}[exists]=false.",
            _ => null,
        };
    }

    /// <summary>
    /// Returns a hint for a value of another type than those in the documents, or one that is not compared as its writer expects.
    /// </summary>
    private static string? OfType(GivenFilter given, DocumentSample sample, List<string> texts)
    {
        var path = given.Field!.Path;
        var value = given.Value;
        var isText = given.Field.Test is not ValueTest.InRanges test
            || test.Ranges.All(range => range.From is [(byte)ValueKey.Kind.String, ..]);
        return given.Operator switch
        {
            "eq" when value.Split(',') is [_, _, ..] list && list.Any(item => texts.Contains(item.Trim())) =>
                $"To match one of several values, use {path}[in]={value}.",
            "lt" or "lte" when texts.Find(text => text.StartsWith(value, StringComparison.Ordinal)) is { } longer =>
                $"'{longer}' comes after '{value}', because it is longer: compare with the next value, {path}[lt]=….",
            "gt" or "gte" or "lt" or "lte" when !isText && texts.Count > 0 =>
                $"A number is compared only with numbers, but documents have strings in '{path}', such as '{texts[0]}'.",
            _ when (isText || value is "0" or "1") && texts.Count == 0 && sample.Example(path) is { } example =>
                $"Documents have no strings in '{path}', but values such as {example}.",
            _ => null,
        };
    }

    /// <summary>Whether the text matches the filter if their spelling is normalized.</summary>
    private static bool IsAlike(string text, GivenFilter given)
    {
        var stored = Spelling.Plain(text);
        var asked = Spelling.Plain(given.Value.Trim('"'));
        return given.Operator switch
        {
            "eq" => stored == asked,
            "in" => given.Value.Split(',').Any(item => Spelling.Plain(item) == stored),
            "prefix" => stored.StartsWith(asked, StringComparison.Ordinal),
            "contains" => stored.Contains(asked, StringComparison.Ordinal),
            _ => false,
        };
    }

    [GeneratedRegex(@"^(eq|ne|gte?|lte?|in)[.:](.+)$")]
    private static partial Regex Prefixed();

    [GeneratedRegex(@"^(-?[\d.,:TZ-]*\d)\.\.+(-?\d[\d.,:TZ-]*)$")]
    private static partial Regex Range();

    [GeneratedRegex("^'(.*)'$")]
    private static partial Regex Quoted();
}
