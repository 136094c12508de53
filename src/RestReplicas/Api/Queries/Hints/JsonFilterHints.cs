using RestReplicas.Model.Json;

namespace RestReplicas.Api.Queries.Hints;

/// <summary>Explains why no document meets a filter in JSON.</summary>
internal static class JsonFilterHints
{
    /// <summary>The maximum number of conditions to examine, because each takes several searches of the sample.</summary>
    private const int MaxConditions = 16;

    public static string? Of(Filter where, DocumentSample sample) =>
        Needed(where, above: []).Take(MaxConditions).Select(field => OfField(field, sample)).FirstOrDefault(hint => hint is not null);

    /// <summary>The conditions that are not negated, with their paths from the root of the document.</summary>
    private static IEnumerable<Filter.Field> Needed(Filter filter, IReadOnlyList<string> above) => filter switch
    {
        Filter.AllOf(var parts) => parts.SelectMany(part => Needed(part, above)),
        Filter.AnyOf(var parts) => parts.SelectMany(part => Needed(part, above)),
        Filter.Field { Test: ValueTest.AnyElement element } field => Needed(element.Filter, [.. above, .. field.Path.Names]),
        Filter.Field { Path.IsMetadata: false } field => [field with { Path = FieldPath.Of([.. above, .. field.Path.Names]) }],
        _ => [],
    };

    private static string? OfField(Filter.Field field, DocumentSample sample)
    {
        if (field.Test is ValueTest.InRanges test && test.Include([(byte)ValueKey.Kind.Missing]))
        {
            return null;
        }

        if (!sample.Matches(field with { Test = ValueTest.Exists }))
        {
            return FieldHints.None(field.Path, sample.Count) + FieldHints.ForFilter(field.Path.Text, field, sample);
        }

        var path = sample.IntoArray(field.Path) ?? field.Path;
        var hint = field.Test switch
        {
            ValueTest.InRanges { Ranges: [var first, ..] } => OfSpelling(first, path, sample) ?? OfType(first, path, sample),
            ValueTest.OneOfContainers containers => OfContainer((JsonTypes)containers.Canonical.First()[0], field.Path),
            _ => null,
        };
        return hint is null || sample.Matches(field with { TriesElements = true }) ? null : hint;
    }

    private static string OfContainer(JsonTypes type, FieldPath path) => type == JsonTypes.Array
        ? $"The array for '{path}' is compared as a whole. For one of its values, use $in; for an array with all of them, $all."
        : $"The object for '{path}' is compared as a whole. Operators begin with $, as $gt does; a field inside is \"{path}.name\".";

    private static string? OfSpelling(KeyRange asked, FieldPath path, DocumentSample sample)
    {
        if (!asked.IsPoint || asked.From.Length > ValueKey.MaxLength || asked.From is not [(byte)ValueKey.Kind.String, ..])
        {
            return null;
        }

        var text = Encoding.UTF8.GetString(ValueKey.TextOf(asked.From));
        return sample.Texts(path).FirstOrDefault(stored => Spelling.Plain(stored) == Spelling.Plain(text)) is { } alike
            ? Spelling.ComparedExactly(alike, path.Plain) + (Spelling.DiffersInCase(alike, text) ? " $ieq ignores the case of A to Z." : "")
            : null;
    }

    private static string? OfType(KeyRange asked, FieldPath path, DocumentSample sample)
    {
        var text = sample.Texts(path).FirstOrDefault();
        var other = sample.Example(path);
        return (ValueKey.Kind)asked.From[0] switch
        {
            ValueKey.Kind.String when text is null && other is not null =>
                $"Values have types. Documents have no strings in '{path.Plain}', but values such as {other}, without quotes.",
            ValueKey.Kind.Number when other is "true" or "false" => $"Values have types. Documents have true or false in '{path.Plain}'.",
            ValueKey.Kind.Number or ValueKey.Kind.False or ValueKey.Kind.True when other is null && text is not null =>
                $"Values have types. Documents have strings in '{path.Plain}', such as \"{text}\".",
            _ => null,
        };
    }
}
