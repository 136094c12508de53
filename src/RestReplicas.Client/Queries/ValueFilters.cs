using System.Linq.Expressions;

namespace RestReplicas.Client.Queries;

/// <summary>
/// Turns <see cref="OneOf"/> into filters. C# has one null, but the cluster tells a null from a missing member, and no filter matches both.
/// So the filters look for what the serializer writes.
/// </summary>
internal static class ValueFilters
{
    /// <summary>The unquoted <c>null</c> of a filter also matches this text.</summary>
    private const string NullText = "\"null\"";

    /// <param name="conditions">Without <see cref="Never"/>.</param>
    /// <param name="isForIndex">Whether the filters are for a unique index, which takes no ranges.</param>
    public static List<Filter> Of(IEnumerable<Condition> conditions, bool isForIndex = false) =>
    [
        .. conditions.SelectMany(condition => condition switch
        {
            OneOf { IsNegated: true } noneOf => Excluding(noneOf, isForIndex),
            OneOf oneOf => Including(oneOf),
            _ => [(Filter)condition],
        }),
    ];

    private static List<Filter> Including(OneOf condition)
    {
        var (source, member, values, _) = condition;
        if (values.Any(member.Omits))
        {
            return IncludingOmitted(condition);
        }

        string[] texts = [.. values.SelectMany(value => TextsOf(value, member, source))];
        List<Filter> filters = [new(source, member, "in", texts)];
        if (member.IsText && values.Contains(null) && !texts.Contains(NullText))
        {
            filters.Add(new(source, member, "ne", NullText));
        }

        return filters;
    }

    private static List<Filter> IncludingOmitted(OneOf condition)
    {
        var (source, member, values, _) = condition;

        // A number that is left out when it is 0 is stored nevertheless when an increment makes it 0.
        var isMissing = values.All(value => member.Omits(value) && (value is null || !Numbers.IsNumber(member.ValueType)));
        if (isMissing && member.ValueType != typeof(bool))
        {
            return [Filter.Exists(source, member, false)];
        }

        if (member.HasFewValues)
        {
            return Excluding(condition with { Values = [.. member.AllValues.Except(values)] }, isForIndex: false);
        }

        var omitted = member.Write(values.First(member.Omits));
        throw Unsupported.Because(
            source,
            $"The member is not stored when it is {omitted}, and no filter finds stored and missing ones. {Unsupported.WriteAlways}");
    }

    private static List<Filter> Excluding(OneOf condition, bool isForIndex)
    {
        var (source, member, values, _) = condition;
        var filters = new List<Filter>();
        var excluded = values.AsEnumerable();
        if (values.Contains(null) && member.IsText && !isForIndex)
        {
            filters.Add(new(source, member, "gte", "\"\"")); // all texts, which `ne=null` would not be
            excluded = values.Where(value => value is not null);
        }
        else if (values.Any(value => value is null || value.Equals(member.Default) || member.Omits(value)))
        {
            // A missing member is read as its default, also in a document that is older than the member.
            filters.Add(Filter.Exists(source, member, true));
        }

        var texts = excluded.SelectMany(value => TextsOf(value, member, source));
        filters.AddRange(texts.Select(text => new Filter(source, member, "ne", text)));
        return filters;
    }

    /// <summary>Returns the JSON of all stored values that are equal to a value.</summary>
    private static string[] TextsOf(object? value, StoredMember member, Expression source)
    {
        if (value is DateTime time && !member.HasOwnConverter)
        {
            return [.. TimeFilters.EqualTimes(time).Select(equal => member.Write(equal))];
        }

        if (value is string text && InstantTexts.IsInstant(text))
        {
            throw Unsupported.Because(
                source,
                $"It compares \"{text}\" as an instant, which is equal to other texts for the same time. If you mean the instant, make the "
                + "member a DateTimeOffset, or pass the filter as text to Where. A text's StartsWith and Contains compare characters.");
        }

        if (value is decimal && member.IsNumberAsText)
        {
            throw Unsupported.Because(source, $"The number is stored as a text, and \"1.0\" is not \"1\". {Unsupported.UseText}");
        }

        var json = member.Write(value);
        return json is ['{' or '[', ..]
            ? throw Unsupported.Because(source, "Objects and arrays cannot be compared as a whole. Compare their members.")
            : [json];
    }
}
