using System.Text.Unicode;

namespace RestReplicas.Model.Indexes;

/// <summary>The filters that a document must match to hold values of a unique index, written as in a URL or in JSON.</summary>
public sealed partial class WhereClause
{
    public const int MaxLength = 2048;

    private const int MaxFilters = 16;

    private static readonly string[] Operators = ["eq", "ne", "in", "exists"];

    /// <summary>The filters as they were parsed, without a collation.</summary>
    private readonly List<Filter> _parsed;

    private readonly List<Filter> _filters;

    /// <summary>The same for clauses that have the same filters, whatever their order and encoding.</summary>
    private readonly List<string> _canonical;

    private WhereClause(string text, IEnumerable<Filter> filters, List<string> canonical, Collation collation = Collations.Newest)
    {
        Text = text;
        _parsed = [.. filters];
        _filters = _parsed.ConvertAll(filter => filter.WithCollation(collation));
        _canonical = canonical;
    }

    public bool IsJson { get; private init; }

    public Filter Filter => Filter.All(_filters);

    /// <summary>The filters of a clause that is written as in a URL.</summary>
    public IReadOnlyList<GivenFilter> Given { get; private init; } = [];

    /// <summary>The clause as the client wrote it; empty if all documents match.</summary>
    public string Text { get; }

    /// <summary>Returns null if the text is not valid; <paramref name="error"/> says why.</summary>
    public static WhereClause? Parse(string text, FilterRules rules, out string error)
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
            if (ParseFilter(parameter, rules, out error) is not { } given)
            {
                return null;
            }

            given.AddTo(filters);
            sorted.Add($"{given.Field!.Path} {given.Operator} {given.Value}");
        }

        sorted.Sort(StringComparer.Ordinal);
        return new(text, filters.Select(given => given.Filter), sorted) { Given = filters };
    }

    /// <summary>Returns null if the filter is not valid.</summary>
    /// <param name="json">Valid JSON.</param>
    public static WhereClause? ParseJson(string json, FilterRules rules, out FilterRemark? error)
    {
        error = new("", $"'filter' has at most {MaxLength} characters.");
        return json.Length <= MaxLength
            && JsonFilter.Parse(Encoding.UTF8.GetBytes(json), rules, out error) is { } parsed
            ? new(json, parsed.Filter.Conjuncts, [Convert.ToHexString(parsed.Canonical)]) { IsJson = true }
            : null;
    }

    /// <summary>Returns the clause with the meaning that it has in a collation. A parsed clause has the newest.</summary>
    public WhereClause WithCollation(Collation collation) => new(Text, _parsed, _canonical, collation) { IsJson = IsJson, Given = Given };

    public bool Holds(in ListedDocument document) => FilterEvaluator.Holds(_filters, document);

    /// <summary>Whether both have the same filters, whatever their order and percent-encoding.</summary>
    public bool IsSameAs(WhereClause other) => _canonical.SequenceEqual(other._canonical);

    private static GivenFilter? ParseFilter(string parameter, FilterRules rules, out string error)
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

        if (UrlFilter.Parse(rules.Normalize(name), value, rules, out error) is not { } filter)
        {
            return null;
        }

        var given = new GivenFilter(name, value, filter);
        error = $"'where' takes the operators {string.Join(", ", Operators)}, each for one field of the document, without []. "
            + $"'{name}' is not such a filter. For others, use 'filter', which is written in JSON.";
        var isOfOneValue = filter is not Filter.AnyOf && given.Field is { Path: { IsEach: false, IsMetadata: false } };
        return Operators.Contains(given.Operator) && isOfOneValue ? given : null;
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
