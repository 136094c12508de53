using RestReplicas.Api.Queries.Requests;
using RestReplicas.Model.Json;

namespace RestReplicas.Api.Queries.Hints;

/// <summary>Explains why no document meets a filter: its field or its value is stored in another spelling, or with another type.</summary>
internal static partial class FilterHints
{
    /// <summary>The maximum number of conditions to examine, because each takes several searches of the sample.</summary>
    private const int MaxConditions = 16;

    /// <summary>Explains a filter in JSON.</summary>
    public static string? Of(Filter where, DocumentSample sample) =>
        Needed(where).Take(MaxConditions).Select(field => OfField(field, sample, given: null, ofParameter: null))
            .FirstOrDefault(hint => hint is not null);

    /// <summary>Explains a filter in a URL.</summary>
    /// <param name="ofParameter">The advice if its name is also a parameter of another API.</param>
    public static string? Of(GivenFilter given, DocumentSample sample, string? ofParameter) =>
        Needed(given.Filter).FirstOrDefault() is { } field && !sample.Matches(given.Filter)
            ? OfField(field, sample, given, ofParameter)
            : null;

    /// <summary>The conditions that are not negated, with their paths from the root of the document.</summary>
    private static IEnumerable<Filter.Field> Needed(Filter filter) => filter switch
    {
        Filter.AllOf(var parts) => parts.SelectMany(Needed),
        Filter.AnyOf(var parts) => parts.SelectMany(Needed).DistinctBy(field => field.Path), // further ones may ask for other types
        Filter.Field { Test: ValueTest.AnyElement element } array => Needed(element.Filter).Select(inner => inner.Inside(array.Path.Names)),
        Filter.Field field when !field.Path.IsMetadata || field.Path == FieldPath.Id => [field],
        _ => [],
    };

    private static string? OfField(Filter.Field field, DocumentSample sample, GivenFilter? given, string? ofParameter)
    {
        if (field.Test is ValueTest.InRanges test && test.Include([(byte)ValueKey.Kind.Missing]))
        {
            return null;
        }

        if (!sample.Has(field.Path))
        {
            return FieldHints.None(field.Path, sample.Count) + FieldHints.Suggest(field.Path, sample, ofParameter);
        }

        var path = field.Path.IsMetadata ? field.Path : sample.IntoArray(field.Path) ?? field.Path;
        var hint = field.Test switch
        {
            ValueTest.InRanges { Ranges: [_, ..] ranges } =>
                OfSpelling(ranges, path, sample) ?? OfUrl(given, path, sample) ?? OfType(ranges, path, sample),
            ValueTest.OneOfContainers containers => OfContainer((JsonTypes)containers.Canonical.First()[0], field.Path),
            _ => OfUrl(given, path, sample),
        };
        return hint is null || sample.Matches(field) ? null : hint;
    }

    private static string OfContainer(JsonTypes type, FieldPath path) => type == JsonTypes.Array
        ? $"The array for '{path}' is compared as a whole. For one of its values, use $in; for an array with all of them, $all."
        : $"The object for '{path}' is compared as a whole. Operators begin with $, as $gt does; a field inside is \"{path}.name\".";

    /// <summary>Never suggests 'like' for a whole value, because a login could find somebody else.</summary>
    private static string? OfSpelling(IReadOnlyList<KeyRange> asked, FieldPath path, DocumentSample sample)
    {
        var values = asked.Where(range => range is { IsPoint: true, From.Length: <= ValueKey.MaxLength }).Take(MaxConditions)
            .Select(range => Encoding.UTF8.GetString(ValueKey.TextOf(range.From)));
        var texts = sample.Texts(path).ToLookup(Spelling.Plain);
        var hints =
            from value in values
            from stored in texts[Spelling.Plain(value)].Concat(texts[Spelling.Plain(value.Replace(' ', '+'))])
            select ComparedExactly(stored, path) + HowToFind(stored, value, path);
        return hints.FirstOrDefault();
    }

    private static string HowToFind(string stored, string value, FieldPath path)
    {
        if (stored == value.Replace(' ', '+'))
        {
            return " A + in a URL means a space: write %2B for the plus.";
        }

        return Spelling.DiffersInCase(stored, value)
            ? $$$$""" To ignore case, POST this to _find: {"where": {"{{{{path.Plain}}}}": {"$ieq": "{{{{value}}}}"}}}."""
            : "";
    }

    /// <summary>Returns a hint for a search in another spelling, or for a value in the syntax of another API.</summary>
    private static string? OfUrl(GivenFilter? given, FieldPath path, DocumentSample sample)
    {
        if (given is not { Value.Length: <= ValueKey.MaxLength })
        {
            return null;
        }

        if (given.Operator is "prefix" or "contains")
        {
            var part = given.Value.Trim('"');
            var plain = Spelling.Plain(part);
            var alike = sample.Texts(path).FirstOrDefault(text => Spelling.Plain(text).Contains(plain, StringComparison.Ordinal));
            return alike is null ? null : $"{ComparedExactly(alike, path)} {path.Plain}[like]={part} finds it.";
        }

        if (Prefixed().Match(given.Value) is { Success: true } prefixed)
        {
            return $"The operator belongs to the name: {path.Plain}[{prefixed.Groups[1]}]={prefixed.Groups[2].Value.Trim('(', ')')}.";
        }

        var list = ForeignList.ValuesOf(given.Value);
        var isList = given.Operator is "eq" or "in" && list is [_, _, ..] && sample.Texts(path).Intersect(list).Any();
        return isList ? $"To match one of several values, use {path.Plain}[in]={ForeignList.Write(list)}." : null;
    }

    private static string? OfType(IReadOnlyList<KeyRange> asked, FieldPath path, DocumentSample sample)
    {
        var text = sample.Texts(path).FirstOrDefault();
        var other = sample.Example(path);
        var asksForText = asked.Any(range => range.From[0] == (byte)ValueKey.Kind.String);
        var asksOnlyForText = asked.All(range => range.From[0] == (byte)ValueKey.Kind.String);
        return (ValueKey.Kind)asked[0].From[0] switch
        {
            ValueKey.Kind.Number or ValueKey.Kind.String when text is null && other is "true" or "false" =>
                $"Values have types. Documents have true or false in '{path.Plain}', in small letters and without quotes.",
            ValueKey.Kind.String when asksOnlyForText && text is null && other is not null =>
                $"Values have types. Documents have no strings in '{path.Plain}', but values such as {other}, without quotes.",
            ValueKey.Kind.Number or ValueKey.Kind.False or ValueKey.Kind.True when !asksForText && other is null && text is not null =>
                $"Values have types. Documents have strings in '{path.Plain}', such as \"{text}\".",
            _ => null,
        };
    }

    private static string ComparedExactly(string stored, FieldPath path) =>
        $"Values are compared exactly, and documents have '{stored}' in '{path.Plain}'.";

    [GeneratedRegex(@"^(eq|ne|gte?|lte?|in)[.:](.+)$")]
    private static partial Regex Prefixed();
}
