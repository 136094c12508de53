using System.Text.Unicode;

namespace RestReplicas.Queries;

/// <summary>The filters that a document must match to hold values of a unique index, written as in a list.</summary>
public sealed partial class WhereClause
{
    public const int MaxLength = 2048;

    private const int MaxFilters = 16;

    private static readonly string[] Operators = ["eq", "ne", "in", "exists"];

    private readonly List<Filter> _filters;
    private readonly List<string> _sorted;

    private WhereClause(string text, List<Filter> filters, List<string> sorted)
    {
        Text = text;
        _filters = filters;
        _sorted = sorted;
    }

    /// <summary>The clause as the client wrote it; empty if all documents match.</summary>
    public string Text { get; }

    /// <summary>Returns null if the text is not valid; <paramref name="error"/> says why.</summary>
    public static WhereClause? Parse(string text, out string error)
    {
        var parameters = text.Split('&', StringSplitOptions.RemoveEmptyEntries);
        error = $"'where' has at most {MaxFilters} filters and {MaxLength} characters.";
        if (text.Length > MaxLength || parameters.Length > MaxFilters)
        {
            return null;
        }

        var filters = new List<GivenFilter>();
        var sorted = new List<string>();
        foreach (var parameter in parameters)
        {
            if (ParseFilter(parameter, out error) is not { } given)
            {
                return null;
            }

            given.AddTo(filters);
            sorted.Add($"{given.Filter.Path} {given.Operator} {given.Value}");
        }

        sorted.Sort(StringComparer.Ordinal);
        return new(text, filters.ConvertAll(given => given.Filter.WithInstants(InstantForms.ShortOffsets)), sorted);
    }

    public bool Holds(in ListedDocument document)
    {
        foreach (var filter in _filters)
        {
            if (!filter.Holds(document))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Whether both have the same filters, whatever their order and percent-encoding.</summary>
    public bool IsSameAs(WhereClause other) => _sorted.SequenceEqual(other._sorted);

    private static GivenFilter? ParseFilter(string parameter, out string error)
    {
        error = "'where' has filters as a list does, separated by &: status[ne]=cancelled&room[exists]=true. A % is written %25.";
        if (parameter.Split('=', 2).Select(Decode).ToList() is not [{ Length: > 0 } name, { Length: > 0 } value])
        {
            return null;
        }

        if (name.StartsWith('?') || name.EndsWith('!') || name != name.Trim(' ') || value.StartsWith('='))
        {
            return null; // ?status=open, status!=cancelled, status == open
        }

        if (Filter.Parse(name, value, out error) is not { } filter)
        {
            return null;
        }

        var given = new GivenFilter(name, value, filter);
        error = $"'where' takes the operators {string.Join(", ", Operators)}, each for one member of the document, without []. "
            + $"'{name}' is not such a filter.";
        return Operators.Contains(given.Operator) && filter is { Or: null, Path: { IsEach: false, Names.Count: > 0 } } ? given : null;
    }

    /// <summary>Returns null unless the text is percent-encoded UTF-8.</summary>
    private static string? Decode(string text)
    {
        var encoded = Encoding.UTF8.GetBytes(text);
        var bytes = WebUtility.UrlDecodeToBytes(encoded, 0, encoded.Length);
        return Utf8.IsValid(bytes) && !BrokenEscape().IsMatch(text) ? Encoding.UTF8.GetString(bytes) : null;
    }

    [GeneratedRegex("%(?![0-9A-Fa-f]{2})")]
    private static partial Regex BrokenEscape();
}
