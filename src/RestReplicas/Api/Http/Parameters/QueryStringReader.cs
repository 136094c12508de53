using System.Text.Unicode;
using Microsoft.AspNetCore.WebUtilities;
using RestReplicas.Api.Errors;
using RestReplicas.Replication;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Http.Parameters;

/// <summary>
/// Reads the query parameters that a route supports. Unknown or invalid parameters are errors, and are never ignored or replaced by
/// defaults, because the client may depend on them. Only the first error is reported.
/// </summary>
/// <param name="body">The query, if the request has it in JSON. Its fields are then read as the parameters of the same meaning.</param>
public sealed partial class QueryStringReader(HttpRequest request, QueryBody? body = null)
{
    /// <summary>
    /// The parameter whose value is a query string of filters, for generated clients that cannot send parameters with arbitrary names.
    /// Without the dot, the name is a filter on a member <c>filters</c>.
    /// </summary>
    public const string PackedFilters = ".filters";

    private static readonly List<KeyValuePair<string, string>> Nothing = [];

    /// <summary>Parameters in which jQuery, Ext JS and others send the time, to bypass caches. They are ignored.</summary>
    private static readonly string[] CacheBusters = ["_", "_dc", "_t", "_ts"];

    private readonly List<string> _known = [];
    private readonly List<KeyValuePair<string, string>> _given =
        body is null ? Parse(request.QueryString) : [.. Parse(request.QueryString), .. body.Parameters];

    public Problem? Fault { get; private set; } = CheckEncoding(request.QueryString.Value) ?? CheckUrlBeside(body, request.QueryString);

    /// <summary>The query in JSON; null if the query is in the URL.</summary>
    public QueryBody? Body => body;

    public bool IsFromBody => body is not null;

    /// <summary>The JSON of the body's <c>where</c>; empty if there is none.</summary>
    public ReadOnlyMemory<byte> Where => body?.Where ?? default;

    /// <summary>Returns the name that the client knows a parameter by: <c>.avg</c> is <c>avg</c> in a body.</summary>
    public string NameOf(string parameter) => body?.Route.Fields.FirstOrDefault(field => field.Parameter == parameter)?.Name ?? parameter;

    /// <summary>Returns the single value of the parameter, or null if it is missing.</summary>
    public string? Text(string name)
    {
        if (_given.Count == 0)
        {
            return null;
        }

        _known.Add(name);
        string? value = null;
        foreach (var given in _given)
        {
            if (given.Key != name)
            {
                continue;
            }

            if (value is not null)
            {
                Refuse(name, $"'{name}' is given more than once.");
            }

            value = given.Value;
        }

        if (value is "")
        {
            Refuse(name, $"'{NameOf(name)}' has no value.");
        }

        return value is "" ? null : value;
    }

    /// <summary>Whether a parameter has this value. That does not count as reading it.</summary>
    public bool Has(string name, string value) => _given.Contains(new(name, value));

    /// <summary>Accepts another name for a parameter.</summary>
    public void Rename(string other, string name)
    {
        for (var i = 0; i < _given.Count; i++)
        {
            if (_given[i].Key == other)
            {
                _given[i] = new(name, _given[i].Value);
            }
        }
    }

    /// <summary>All parameters, and the filters in <see cref="PackedFilters"/>.</summary>
    public IEnumerable<KeyValuePair<string, string>> All => _given.SelectMany(Unpack);

    /// <summary>
    /// Returns all parameters that were not read yet, and the filters in <see cref="PackedFilters"/>. A name may occur more than once.
    /// </summary>
    public IReadOnlyList<KeyValuePair<string, string>> Rest()
    {
        var unread = _given.Where(given => !_known.Contains(given.Key)).ToList();
        foreach (var (name, value) in unread)
        {
            _known.Add(name);
            if (name == PackedFilters)
            {
                CheckPacked(value);
            }
        }

        var rest = unread.SelectMany(Unpack).ToList();
        foreach (var (name, value) in rest)
        {
            if (value.Length == 0)
            {
                Refuse(name, $"'{name}' has no value. An empty string is written {name}=\"\".");
            }
        }

        return [.. rest.Where(given => given.Value.Length > 0)];
    }

    /// <summary>Returns which of these values the parameter has, or null if it is missing.</summary>
    public string? OneOf(string name, params ReadOnlySpan<string> values)
    {
        var text = Text(name);
        return text is null || values.Contains(text) ? text : Refuse<string>(name, $"'{name}' is one of: {string.Join(", ", values)}.");
    }

    public long? Number(string name, long least, long most, string unit)
    {
        if (Text(name) is not { } text)
        {
            return null;
        }

        // TryParse ignores trailing null characters.
        var isNumber = long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value) && !text.EndsWith('\0');
        return isNumber && value >= least && value <= most
            ? value
            : Refuse<long?>(name, $"'{NameOf(name)}' is a whole number of {unit}, from {least} to {most}.");
    }

    public TimeSpan? Milliseconds(string name, TimeSpan least, TimeSpan most) =>
        Number(name, (long)least.TotalMilliseconds, (long)most.TotalMilliseconds, "milliseconds") is { } value
            ? TimeSpan.FromMilliseconds(value)
            : null;

    public TimeSpan? Timeout(TimeSpan longest) => Milliseconds("timeout", TimeSpan.FromMilliseconds(1), longest);

    public Position? Position(string name)
    {
        if (Text(name) is not { } text)
        {
            return null;
        }

        return Protocol.Position.TryParse(text, out var position)
            ? position
            : Refuse<Position?>(name, $"'{name}' must be a position of the form term.index, such as 7.48213.");
    }

    /// <summary>Parses a point in time: a time or a position.</summary>
    public PointInTime? TimeOrPosition(string name)
    {
        if (Text(name) is not { } text)
        {
            return null;
        }

        var bound = PointInTime.Parse(text, term => Service<DocumentReader>().MayHaveTerm(term));
        return bound is null ? Refuse<PointInTime>(name, PointInTime.Rule) : bound with { Parameter = NameOf(name) };
    }

    public void Refuse(string name, string detail) => Refuse(Problems.InvalidRequest(NameOf(name), detail));

    public void Refuse(Problem problem) => Fault ??= problem;

    /// <summary>Refuses a value without filters, because a restore would then take all documents.</summary>
    private void CheckPacked(string filters)
    {
        if (Split(filters).Count == 0 || CheckEncoding(filters) is not null)
        {
            Refuse(
                PackedFilters,
                $"'{NameOf(PackedFilters)}' has one or more filters, written as in a URL: author=Snorri&pages[lt]=100. "
                + "In their values, write % as %25, & as %26 and + as %2B.");
        }
    }

    private static List<KeyValuePair<string, string>> Unpack(KeyValuePair<string, string> given) =>
        given.Key == PackedFilters ? Split(given.Value) : [given];

    private T Service<T>()
        where T : notnull => request.HttpContext.RequestServices.GetRequiredService<T>();

    private T? Refuse<T>(string name, string detail)
    {
        Refuse(name, detail);
        return default;
    }

    /// <summary>Returns the first error, including unknown parameters. Call this last.</summary>
    public Problem? Finish()
    {
        foreach (var (name, _) in _given)
        {
            if (!_known.Contains(name))
            {
                Refuse(
                    name,
                    _known.Count == 0
                        ? "This route takes no parameters."
                        : $"This route takes only these parameters: {string.Join(", ", _known.Order(StringComparer.Ordinal))}."
                            + (name is "rev" or "version" or "etag" ? " Send a version in the header If-Match." : ""));
            }
        }

        return Fault;
    }

    /// <summary>Refuses a query that is partly in the URL, and partly in the body.</summary>
    private static Problem? CheckUrlBeside(QueryBody? body, QueryString url)
    {
        if (body is null || Parse(url).Find(given => !body.Route.Parameters.Contains(given.Key)) is not { Key: { } name })
        {
            return null;
        }

        var field = body.Route.Fields.FirstOrDefault(field => field.Name == name || field.Parameter == name);
        var advice = field is null ? "Filters belong in the body's 'where' or 'filters'." : $"Send '{field.Name}' in the body.";
        var taken = string.Join(", ", body.Route.Parameters);
        return Problems.InvalidRequest(name, $"The query is in the body, so the URL takes only these parameters: {taken}. {advice}");
    }

    /// <summary>Refuses invalid percent-encoding. The framework would leave it as it is, which would change the value.</summary>
    private static Problem? CheckEncoding(string? query)
    {
        if (query is null || !query.Contains('%', StringComparison.Ordinal))
        {
            return null;
        }

        var bytes = Encoding.UTF8.GetBytes(query);
        if (!BrokenEscape().IsMatch(query) && Utf8.IsValid(WebUtility.UrlDecodeToBytes(bytes, 0, bytes.Length)))
        {
            return null;
        }

        return Problems.InvalidRequest(
            "query", "The query is not percent-encoded UTF-8 (RFC 3986 §2.5): each % needs two hexadecimal digits, and % itself is %25.");
    }

    [GeneratedRegex("%(?![0-9A-Fa-f]{2})")]
    private static partial Regex BrokenEscape();

    /// <summary>Parses the query string. The framework's own collection is not used, because it ignores the case of names.</summary>
    private static List<KeyValuePair<string, string>> Parse(QueryString query)
    {
        if (!query.HasValue)
        {
            return Nothing;
        }

        var given = Split(query.Value);
        given.RemoveAll(parameter => CacheBusters.Contains(parameter.Key) && IsMilliseconds(parameter.Value));
        return given;
    }

    private static List<KeyValuePair<string, string>> Split(string? query)
    {
        var given = new List<KeyValuePair<string, string>>();
        foreach (var pair in new QueryStringEnumerable(query))
        {
            given.Add(new(pair.DecodeName().ToString(), pair.DecodeValue().ToString()));
        }

        return given;
    }

    /// <summary>Whether the value is a time in Unix milliseconds, from 2001 to 2286.</summary>
    private static bool IsMilliseconds(string value) => value.Length == 13 && value.All(char.IsAsciiDigit);
}
