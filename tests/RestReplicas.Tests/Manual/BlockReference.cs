using System.Globalization;

namespace RestReplicas.Tests.Manual;

/// <summary>A call of <c>page</c> or <c>block</c> in a script of tests/e2e, or a line of its file not-run.</summary>
/// <param name="Number">Null if the script computes it.</param>
internal sealed partial record BlockReference(string Page, string Heading, int? Number)
{
    /// <summary>A word of the shell: quoted, a computation, or plain.</summary>
    private const string Word = """(?:'[^']*'|"[^"]*"|\$\(\(.*?\)\)|[\w$.-]+)""";

    /// <summary>Reads a script. Where a function passes its arguments to <c>page</c> or <c>block</c>, each of its calls counts.</summary>
    public static IEnumerable<BlockReference> InScript(string script)
    {
        var code = Comment().Replace(script, "");
        foreach (Match call in PageCall().Matches(code))
        {
            var page = call.Groups["page"].Value;
            var words = WordsOf(call);
            if (!words.Any(word => Parameter().IsMatch(word)))
            {
                yield return Of(page, words);
                continue;
            }

            var function = Definition().Matches(code[..call.Index])[^1].Groups["name"].Value;
            foreach (Match use in Regex.Matches(code, $@"(?<![\w./-]){function}(?: (?<word>{Word}))+"))
            {
                var arguments = WordsOf(use);
                yield return Of(page, [.. words.Select(word => Substitute(word, arguments))]);
            }
        }
    }

    /// <param name="line"><c>PAGE#HEADING N | reason</c></param>
    public static BlockReference InSkipListLine(string line)
    {
        var match = Excuse().Match(line);
        Assert.True(match.Success, $"This is not 'PAGE#HEADING N | reason': {line}");
        return Of(match.Groups["page"].Value, [match.Groups["heading"].Value, match.Groups["number"].Value]);
    }

    public bool RefersTo(PageBlock block) => block.Page == Page && block.Heading == Heading && (Number is null || Number == block.Number);

    private static BlockReference Of(string page, string[] words)
    {
        var number = words.ElementAtOrDefault(1) ?? "1";
        var isLiteral = int.TryParse(number, CultureInfo.InvariantCulture, out var value);
        return new BlockReference(page, words[0], isLiteral ? value : null);
    }

    private static string[] WordsOf(Match call) => [.. call.Groups["word"].Captures.Select(word => word.Value.Trim('\'', '"'))];

    private static string Substitute(string word, string[] arguments) =>
        Parameter().IsMatch(word) ? arguments[word[1] - '1'] : word;

    /// <summary>A comment, or the text of a step.</summary>
    [GeneratedRegex("(^| )# .*|step \".*", RegexOptions.Multiline)]
    private static partial Regex Comment();

    [GeneratedRegex($@"\b(?:page|block) (?<page>[\w/-]+\.md)(?: (?<word>{Word})){{1,2}}")]
    private static partial Regex PageCall();

    [GeneratedRegex(@"^(?<name>\w+)\(\) \{", RegexOptions.Multiline)]
    private static partial Regex Definition();

    [GeneratedRegex(@"^\$[1-9]$")]
    private static partial Regex Parameter();

    [GeneratedRegex(@"^(?<page>[^#]+)#(?<heading>.+) (?<number>\d+) \| \S")]
    private static partial Regex Excuse();
}
