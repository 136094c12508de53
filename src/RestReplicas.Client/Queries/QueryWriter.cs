using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;

namespace RestReplicas.Client.Queries;

/// <summary>Writes the text of an interpolated query.</summary>
internal sealed class QueryWriter(ValueFormat values)
{
    private const string Null = "null";

    /// <summary>The parameters so far, of which the last may be incomplete.</summary>
    private readonly List<string> _parameters = [""];

    /// <summary>The indexes of the parameters that were given an empty collection.</summary>
    private readonly HashSet<int> _withoutElements = [];

    /// <summary>The places at which a value begins with an interpolated string <c>null</c>: the parameter's index, and an offset.</summary>
    private readonly List<(int Parameter, int Offset)> _nullStrings = [];

    /// <summary>The name of the filter whose value comes next; null within a name, or in a parameter that takes names of members.</summary>
    private string? Filter => _parameters[^1].TrimStart('?').Split('=', 2) is [not ("sort" or "fields") and var name, _] ? name : null;

    /// <summary>Why an interpolated value may select more than a change is meant for; null if it cannot.</summary>
    public string? Ambiguity { get; private set; }

    public void Append(string? text)
    {
        var parts = (text ?? "").Split('&');
        _parameters[^1] += parts[0];
        _parameters.AddRange(parts[1..]);
    }

    /// <param name="type">The declared type of the value.</param>
    public void AppendValue(object? value, Type type, string? format)
    {
        if (values.ElementsOf(value, type, Filter) is not { } elements)
        {
            var text = Formatted(value, format) ?? values.Write(value, type, Filter);
            if (Filter is { } filter)
            {
                CheckSingleValue(filter, value, text);
            }

            Append(Uri.EscapeDataString(text));
        }
        else if (Filter is null or "group" or "sum" or "min" or "max" or ".avg")
        {
            Append(string.Join(',', elements.Select(name => Uri.EscapeDataString(values.Write(name, typeof(object), filter: null)))));
        }
        else
        {
            AppendElements(elements, Filter, format);
        }
    }

    public RequestQuery ToQuery() => RequestQuery.Parse(ToString().TrimStart('?').Replace("#", "%23", StringComparison.Ordinal));

    public override string ToString()
    {
        var parameters = _parameters.Select((text, index) =>
            _withoutElements.Contains(index) ? WithoutElements(text) : QuoteNulls(text, index));
        return string.Join('&', parameters.OfType<string>());
    }

    private static FilterOperator? OperatorOf(string filter) => QueryParameter.SplitName(filter).Operator;

    private static bool TakesList(string filter) => OperatorOf(filter) is FilterOperator.In or FilterOperator.Nin;

    private static bool TakesLiterals(string filter) =>
        !filter.StartsWith('.') && OperatorOf(filter) is not (FilterOperator.Prefix or FilterOperator.Like or FilterOperator.Exists);

    private static string? Formatted(object? value, string? format) =>
        format is not null && value is IFormattable formattable ? formattable.ToString(format, CultureInfo.InvariantCulture) : null;

    /// <summary>
    /// The cluster refuses a filter without a value. But no document has one of no values, and every document has none of them.
    /// </summary>
    private static string? WithoutElements(string parameter) => parameter.Split('=', 2) switch
    {
        [var name, ""] when OperatorOf(name) is FilterOperator.In or FilterOperator.Eq => ListQuery.NoDocument,
        [var name, ""] when OperatorOf(name) is FilterOperator.Ne or FilterOperator.Nin => null,
        _ => parameter,
    };

    /// <summary>A single value is not quoted, because it may be a part of one, and "10" is meant to match the number.</summary>
    /// <exception cref="ArgumentException">The cluster would take the text for another value.</exception>
    private void CheckSingleValue(string filter, object? value, string text)
    {
        var before = QueryParameter.Parse(_parameters[^1]).Value;
        var isInQuotes = before.Count(letter => letter == '"') % 2 == 1;
        var beginsValue = before == "" || (!isInQuotes && TakesList(filter) && before.TrimEnd().EndsWith(','));
        var misreading = text switch
        {
            _ when isInQuotes => text.AsSpan().ContainsAny('"', '\\') ? "stands in quotes, and has a quote or a backslash" : null,
            _ when TakesList(filter) && (text.Contains(',', StringComparison.Ordinal) || text != text.Trim(' ')) =>
                "has a comma or outer spaces, so it would be read as a list",
            ['"', ..] when beginsValue => "begins with a quote, so it would be read as JSON",
            _ => null,
        };
        if (misreading is not null)
        {
            throw new ArgumentException(
                $"The value of '{filter}' {misreading}. Interpolate a list of values, whose strings are taken as they are, "
                + "or use a lambda, such as Where(p => p.Note == text).");
        }

        if (value is null)
        {
            Ambiguity ??= $"The value of '{filter}' is ambiguous: it is null.";
        }
        else if (beginsValue && TakesLiterals(filter) && JsonText.IsLiteral(text) && values.WriteQuoted(value, filter).StartsWith('"'))
        {
            NoteLiteral(filter, text);
        }
    }

    /// <param name="text">A string that reads like a number, <c>true</c>, <c>false</c> or <c>null</c>.</param>
    private void NoteLiteral(string filter, string text)
    {
        if (text == Null)
        {
            _nullStrings.Add((_parameters.Count - 1, _parameters[^1].Length));
        }
        else
        {
            Ambiguity ??= $"The value of '{filter}' is ambiguous: the string \"{text}\" would also be read as the JSON value {text}.";
        }
    }

    /// <summary>Quotes each interpolated string <c>null</c> that has turned out to be a whole value.</summary>
    private string QuoteNulls(string parameter, int index)
    {
        foreach (var (_, start) in _nullStrings.Where(place => place.Parameter == index).Reverse())
        {
            var rest = parameter[(start + Null.Length)..];
            if (rest == "" || (TakesList(parameter.Split('=')[0]) && WebUtility.UrlDecode(rest).TrimStart(' ') is "" or [',', ..]))
            {
                parameter = $"{parameter[..start]}%22{Null}%22{rest}";
            }
        }

        return parameter;
    }

    /// <summary>Separates the values of <c>in</c> by commas. Other operators take one value, so their filter is repeated.</summary>
    private void AppendElements(List<object?> elements, string filter, string? format)
    {
        if (elements is [])
        {
            _withoutElements.Add(_parameters.Count - 1);
        }

        var isOnOnePath = !filter.StartsWith('[');
        var valuesPerFilter = TakesList(filter) ? QueryParameter.MaxValues : 1;
        if (!isOnOnePath && OperatorOf(filter) is FilterOperator.In or FilterOperator.Eq && elements.Count > valuesPerFilter)
        {
            throw new ArgumentException(
                $"'{filter}' has too many values. On several paths, [in] takes {QueryParameter.MaxValues}, and = one.");
        }

        var lists = elements.Select(element => Uri.EscapeDataString(Quoted(element, filter, format))).Chunk(valuesPerFilter);
        Append(string.Join($"&{filter}=", lists.Select(list => string.Join(',', list))));
    }

    /// <summary>A formatted number stays without quotes, so that it matches numbers.</summary>
    private string Quoted(object? element, string filter, string? format) => Formatted(element, format) switch
    {
        null => values.WriteQuoted(element, filter),
        var text when Numbers.IsNumber(element!.GetType()) && !text.Contains(',', StringComparison.Ordinal) => text,
        var text => JsonText.Quote(text),
    };
}
