using RestReplicas.Api.Queries.Requests;

namespace RestReplicas.Api.Queries.Hints;

/// <summary>
/// Explains why no document has the value that a filter asks for, although documents have the member that the filter names.
/// </summary>
internal static partial class ValueHints
{
    public const string BooleanSpelling = "True and False are strings here. Write a Boolean as true or false, in small letters.";

    /// <summary>Longer values get no hint, because they are hardly ever misspelt.</summary>
    private const int MaxLength = 100;

    public static string? Of(GivenFilter given, DocumentSample sample)
    {
        var path = given.Field!.Path;
        var value = given.Value;
        if (value.Length > MaxLength || given.Operator is "ne" or "nin" or "exists")
        {
            return null;
        }

        var texts = sample.Texts(path).ToList();
        var withPlus = value.Replace(' ', '+');
        return texts.Find(text => IsAlike(text, given)) switch
        {
            _ when withPlus != value && path != FieldPath.Id && texts.Contains(withPlus) =>
                $"A + in a URL means a space. Documents have '{withPlus}': write %2B for the plus.",
            { } alike => Spelling.ComparedExactly(alike, path) + HowToFind(alike, given),
            null => OfForm(given, texts) ?? OfType(given, sample, texts),
        };
    }

    /// <summary>Returns a hint if a filter on Booleans has a spelling that Python, C# or PHP put into a URL.</summary>
    public static string? OfBoolean(IEnumerable<GivenFilter> filters, DocumentSample sample)
    {
        var hints =
            from given in filters
            let hint = HintIfOnBooleans(given)
            where hint is not null
            from field in given.Filter.Leaves.OfType<Filter.Field>()
            where sample.Example(field.Path) is "true" or "false"
            select hint;
        return hints.FirstOrDefault();
    }

    private static string? HintIfOnBooleans(GivenFilter given) => given.Value switch
    {
        "True" or "False" => BooleanSpelling,
        "1" or "0" or "1,0" or "0,1" => "1 and 0 are numbers here, and documents have Booleans. Write a Boolean as true or false.",
        _ => null,
    };

    /// <summary>
    /// Suggests a filter that finds the stored value. Never suggests 'like' for a whole value, because a login could find somebody else.
    /// </summary>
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
    private static string? OfForm(GivenFilter given, List<string> texts)
    {
        var path = given.Field!.Path;
        if (Prefixed().Match(given.Value) is { Success: true } prefixed)
        {
            return $"The operator belongs to the name: {path}[{prefixed.Groups[1]}]={prefixed.Groups[2].Value.Trim('(', ')')}.";
        }

        var list = given.Operator == "eq" ? ForeignList.ValuesOf(given.Value) : [];
        var isList = list is [_, _, ..] && list.Exists(texts.Contains);
        return isList ? $"To match one of several values, use {path}[in]={ForeignList.Write(list)}." : null;
    }

    /// <summary>Returns a hint for a value of another type than those in the documents.</summary>
    private static string? OfType(GivenFilter given, DocumentSample sample, List<string> texts)
    {
        var path = given.Field!.Path;
        var isText = given.Field.Test is not ValueTest.InRanges test
            || test.Ranges.All(range => range.From is [(byte)ValueKey.Kind.String, ..]);
        return given.Operator switch
        {
            "gt" or "gte" or "lt" or "lte" when !isText && texts.Count > 0 =>
                $"A number is compared only with numbers, but documents have strings in '{path}', such as '{texts[0]}'.",
            _ when isText && texts.Count == 0 && sample.Example(path) is { } example =>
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
}
