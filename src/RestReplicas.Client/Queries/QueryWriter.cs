using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;

namespace RestReplicas.Client.Queries;

/// <summary>Writes the text of an interpolated query.</summary>
internal sealed class QueryWriter(ValueFormat values)
{
    /// <summary>The parameters so far, of which the last may be incomplete.</summary>
    private readonly List<string> _parameters = [""];

    /// <summary>The indexes of the parameters that were given an empty collection.</summary>
    private readonly HashSet<int> _withoutElements = [];

    /// <summary>The name of the filter whose value comes next; null within a name, or in a parameter that takes names of members.</summary>
    private string? Filter => _parameters[^1].TrimStart('?').Split('=', 2) is [not ("sort" or "fields") and var name, _] ? name : null;

    /// <summary>Why the cluster may take an interpolated value for another one; null if it cannot.</summary>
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
            if (Filter is { } filter && FindAmbiguity(filter, value, text) is { } reason)
            {
                Ambiguity ??= $"The value of '{filter}' is ambiguous: {reason}.";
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
        var parameters = _parameters.Select((text, index) => _withoutElements.Contains(index) ? WithoutElements(text) : text);
        return string.Join('&', parameters.OfType<string>());
    }

    private static FilterOperator? OperatorOf(string filter) => QueryParameter.SplitName(filter).Operator;

    private static bool TakesList(string filter) => OperatorOf(filter) is FilterOperator.In or FilterOperator.Nin;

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

    /// <summary>A single value is not quoted, because programs join and quote strings themselves. So the cluster parses it.</summary>
    private string? FindAmbiguity(string filter, object? value, string text)
    {
        if (value is null)
        {
            return "it is null";
        }

        var before = QueryParameter.Parse(_parameters[^1]).Value;
        if (before.Count(letter => letter == '"') % 2 == 1)
        {
            return text.AsSpan().ContainsAny('"', '\\') ? "it stands in quotes, and has a quote or a backslash" : null;
        }

        var @operator = OperatorOf(filter);
        if (TakesList(filter) && (text.Contains(',', StringComparison.Ordinal) || text != text.Trim(' ')))
        {
            return "its commas and outer spaces would separate values";
        }

        var beginsValue = before == "" || (TakesList(filter) && before.TrimEnd().EndsWith(','));
        if (beginsValue && text.StartsWith('"'))
        {
            return "its quotes would be removed";
        }

        var takesLiterals = beginsValue
            && !filter.StartsWith('.')
            && @operator is not (FilterOperator.Prefix or FilterOperator.Like or FilterOperator.Exists);
        return takesLiterals && JsonText.IsLiteral(text) && values.WriteQuoted(value, filter).StartsWith('"')
            ? $"the string \"{text}\" would also be read as the JSON value {text}"
            : null;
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
