namespace RestReplicas.Api.Queries.Requests;

/// <summary>A second meaning of a filter. The request is refused if a stored document shows that meaning.</summary>
/// <param name="Shown">The filter for documents that the two meanings judge differently.</param>
/// <param name="Advice">Sentences that say how the filter is read, and how to write each meaning.</param>
internal sealed partial record Misreading(string Parameter, Filter Shown, string Advice)
{
    private const int MaxAdvisedLength = 100;

    /// <summary>The filter for documents which show that the value is meant as it is written; null if no document can.</summary>
    public Filter? AsWritten { get; init; }

    /// <summary>The exclusion in its second meaning; null for other filters.</summary>
    public Filter? Meant { get; private init; }

    /// <summary>Whether the documents of <see cref="Shown"/> count only if the request selects them.</summary>
    public bool IsOfMatches { get; init; }

    /// <summary>Returns the second meanings of the values in a URL.</summary>
    public static IEnumerable<Misreading> OfValues(IEnumerable<GivenFilter> filters) =>
        filters.Where(given => given.Value is not ['"', ..]).Select(given => OfList(given) ?? OfPlus(given)).OfType<Misreading>();

    /// <summary>Returns the second meaning of an exclusion with a Boolean as Python, C# or PHP put it into a URL.</summary>
    public static Misreading? OfBoolean(GivenFilter given)
    {
        string[] meant = (given.ExcludesValues ? given.Value : "") switch
        {
            "True" or "1" => ["true"],
            "False" or "0" => ["false"],
            _ => [],
        };
        if (meant is [])
        {
            return null;
        }

        var isOther = new ValueTest.InRanges([KeyRange.OfType(ValueKey.Kind.Number), KeyRange.OfType(ValueKey.Kind.String)]);
        var hasOtherType = Filter.Any(given.Filter.Fields.Select(field => field with { Test = isOther }));
        return Of(given, meant, $"{given.Value} is no Boolean here. Write {given.Name}={meant[0]}.") with { AsWritten = hasOtherType };
    }

    /// <summary>Returns the second meaning of a range of ids whose bound is a number without padding.</summary>
    public static Misreading? OfIdRange(string parameter, Filter.Field field)
    {
        if (field.Path != FieldPath.Id || field.Test is not ValueTest.InRanges { Ranges: [{ IsPoint: false } range] } asText)
        {
            return null;
        }

        var isPrefix = range.To is [.., byte.MaxValue];
        const string Advice = "Ids are compared as strings, so 100 is below 20. For a range of numbers, filter by a field with the number.";
        return isPrefix || !Number().IsMatch(Encoding.UTF8.GetString(range.BoundText))
            ? null
            : new(parameter, field with { Test = new IsOnOtherSide(range, asText) }, Advice);
    }

    public string Explain(string id) => $"'{Parameter}' may not do what you mean for the document '{id}'. {Advice}";

    private static Misreading? OfList(GivenFilter given)
    {
        var reading = (given.Operator, given.Value) switch
        {
            ("in" or "nin" or "ne", var list) when ForeignList.HasBrackets(list) => "Brackets count as a part of the values.",
            ("in" or "nin" or "ne", var list) when ForeignList.HasSingleQuotes(list) => "Single quotes count as a part of the values.",
            ("ne", var list) when list.Contains(',', StringComparison.Ordinal) => "It excludes one string, with its commas.",
            _ => null,
        };
        if (reading is null || ForeignList.ValuesOf(given.Value) is not [_, ..] values)
        {
            return null;
        }

        var name = given.Name[..given.Name.LastIndexOf('[')] + (given.ExcludesValues ? "[nin]" : "[in]");
        var example = given.Value.Length <= MaxAdvisedLength ? ForeignList.Write(values) : "a,b";
        return Of(given, values, $"{reading} For a list of values, write {name}={example}.");
    }

    private static Misreading? OfPlus(GivenFilter given)
    {
        if (!given.ExcludesValues || !given.Value.Contains(' ', StringComparison.Ordinal))
        {
            return null;
        }

        var withPlus = given.Value.Replace(' ', '+');
        return Of(given, given.Operator == "ne" ? [withPlus] : withPlus.Split(','), "A + in a URL means a space. Write %2B for a plus.");
    }

    private static Misreading Of(GivenFilter given, IReadOnlyList<string> meant, string advice)
    {
        var fields = given.Filter.Fields.ToList();
        var hasWritten = Filter.Any(fields);
        var hasMeant = Filter.Any(fields.Select(field => field with { Test = TestOf(field.Path, meant) }));
        var isOneValue = given.Operator == "ne" || !given.Value.Contains(',', StringComparison.Ordinal);
        var shown = Filter.All([hasMeant, new Filter.Negation(hasWritten)]);
        return new(given.Name, shown, $"{advice} For a string as it is, put it in double quotes.")
        {
            AsWritten = isOneValue ? hasWritten : null,
            Meant = given.ExcludesValues ? new Filter.Negation(hasMeant) : null,
            IsOfMatches = given.ExcludesValues,
        };
    }

    private static ValueTest.InRanges TestOf(FieldPath path, IEnumerable<string> values) =>
        new([.. values.SelectMany(value => FilterValue.Read(path, value is "" ? "\"\"" : value, FilterRules.OfQuery, out _) ?? [])]);

    [GeneratedRegex(@"^[1-9][0-9]*\z")]
    private static partial Regex Number();

    /// <summary>Matches the ids that are numbers, and that lie on another side of the bound as numbers than as strings.</summary>
    private sealed record IsOnOtherSide(KeyRange Range, ValueTest.InRanges AsText) : ValueTest.TextSearch(Text: [])
    {
        public override bool Finds(ReadOnlySpan<byte> key)
        {
            var digits = ValueKey.TextOf(key).TrimStart((byte)'0');
            var bound = Range.BoundText;
            var order = digits.Length == bound.Length ? digits.SequenceCompareTo(bound) : digits.Length - bound.Length;
            var isLowerBound = Range.From.Length > 1;
            var isNumber = !digits.ContainsAnyExceptInRange((byte)'0', (byte)'9');
            return isNumber && order != 0 && AsText.Include(key) != (isLowerBound ? order > 0 : order < 0);
        }
    }
}
