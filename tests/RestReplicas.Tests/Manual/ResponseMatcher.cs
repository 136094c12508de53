using System.Text.Encodings.Web;

namespace RestReplicas.Tests.Manual;

/// <summary>
/// Compares the responses on a page with real ones. Times, generated ids, cursors and positions differ in each run. The matcher remembers
/// their real values, and puts them into the page's later requests, as a reader does.
/// </summary>
internal sealed partial class ResponseMatcher
{
    private const string Time = @"\d{4}-\d\d-\d\dT[\d:.]+Z";
    private const string IdOrCursor = @"[\w-]{30,}";

    /// <summary>A position follows a quote, a space or an equals sign. A decimal in compact JSON, or an address, never does.</summary>
    private const string LogPosition = """(?<=[" =]s?)\d+\.\d+""";

    private static readonly JsonSerializerOptions Compact = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly Dictionary<string, string> _realValues = [];

    public string WithRealValues(string request) =>
        Variable().Replace(request, shown => _realValues.GetValueOrDefault(shown.Value, shown.Value));

    /// <summary>The page may leave out headers, and lay out JSON freely. All else must be equal.</summary>
    public bool Match(string shown, string real)
    {
        var expected = Normalize(shown, shown);
        var actual = Normalize(real, shown);
        if (Variable().Replace(expected, KindOf) != Variable().Replace(actual, KindOf))
        {
            return false;
        }

        foreach (var (onPage, fromNode) in Variable().Matches(expected).Zip(Variable().Matches(actual)))
        {
            _realValues.TryAdd(onPage.Value, fromNode.Value);
        }

        return true;
    }

    private static string KindOf(Match variable) => $"<{variable.Groups.Values.Last(group => group.Success).Name}>";

    private static string Normalize(string response, string shown)
    {
        if (!response.StartsWith("HTTP/", StringComparison.Ordinal))
        {
            return NormalizeBody(response);
        }

        var parts = response.Trim().Split("\n\n", 2);
        var head = parts[0].Split('\n');
        var shownParts = shown.Split("\n\n", 2);
        var headers = head[1..].Where(header => shownParts[0].Contains($"\n{header.Split(':')[0]}:", StringComparison.Ordinal));
        var rest = parts[1..].Select(part => Normalize(part, shownParts[^1])); // the body, or the response after a redirect
        return string.Join('\n', [head[0], .. headers.Order(StringComparer.Ordinal), .. rest]);
    }

    private static string NormalizeBody(string body) =>
        body.StartsWith('{') ? JsonSerializer.Serialize(JsonElement.Parse(body), Compact) : body.Trim();

    [GeneratedRegex($"(?<time>{Time})|(?<token>{IdOrCursor})|(?<position>{LogPosition})")]
    private static partial Regex Variable();
}
