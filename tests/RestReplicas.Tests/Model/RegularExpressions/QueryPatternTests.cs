using RestReplicas.Model.Json;
using RestReplicas.Model.RegularExpressions;
using RestReplicas.Tests.Model.Schemas;

namespace RestReplicas.Tests.Model.RegularExpressions;

/// <summary>What queries need of patterns: ignoring case, and a fixed beginning.</summary>
[Tier(Tier.Full)]
public sealed class QueryPatternTests : IDisposable
{
    private static readonly string[] Characters =
        ["a", "A", "s", "S", "ſ", "k", "\u212A", "σ", "ς", "Σ", "ß", "ẞ", "i", "İ", "ı", "𐐀", "𐐨", " "];

    private static readonly string[] Classes =
    [
        ".", @"\w", @"\W", @"[^\w]", @"[^\W]", @"[\Wa]", "[a-z]", "[^A-Z]", "[^σk]", "[ß-ſ]", @"\p{Lu}", @"\P{Lu}", @"[^\P{Ll}]", @"\S",
        @"\x4B", @"\u{10400}",
    ];

    private readonly RandomText _random = new();
    private readonly string _input = Path.GetTempFileName();

    public void Dispose() => File.Delete(_input);

    [Theory]
    [InlineData("^äpfel$", "ÄPFEL", true)]
    [InlineData("^äpfel$", "apfel", false)]
    [InlineData("^straße$", "STRAẞE", true)]
    [InlineData("^straße$", "STRASSE", false)]
    [InlineData("^σσ$", "Σς", true)]
    [InlineData("i", "İı", false)]
    [InlineData("[^k]", "K\u212A", false)]
    [InlineData(@"\W", "sſ", false)]
    [InlineData(@"a\b", "aſ", false)]
    [InlineData(@"^\P{Lu}$", "A", true)]
    public void Case_is_ignored_by_simple_folding(string pattern, string text, bool matches) =>
        Assert.Equal(matches, IsMatch(Compile(pattern, ignoresCase: true), text));

    [Theory]
    [InlineData("^abc", false, "abc")]
    [InlineData(@"^a\.b+c", false, "a.b")]
    [InlineData("^é[😀](?:x(y))z{1}$", false, "é😀xyz")]
    [InlineData(@"(?=.*x)^\ba(?!c)b", false, "ab")]
    [InlineData("^ab?", false, "a")]
    [InlineData("^ab{0,2}", false, "a")]
    [InlineData("^a(b|c)d", false, "a")]
    [InlineData(@"^a\ud83d", false, "a")]
    [InlineData("abc", false, "")]
    [InlineData("^a|b", false, "")]
    [InlineData("(^)?a", false, "")]
    [InlineData("(?!^)a", false, "")]
    [InlineData("^12-ab", true, "12-")]
    public void The_prefix_is_the_fixed_beginning(string pattern, bool ignoresCase, string prefix) =>
        Assert.Equal(prefix, Encoding.UTF8.GetString(Compile(pattern, ignoresCase).Prefix));

    [Fact]
    public void Ignoring_case_counts_against_the_budget()
    {
        var source = string.Concat(Enumerable.Repeat(@"\p{L}", 10_000));

        Compile(source, ignoresCase: false);
        var refusal = Assert.Throws<FormatException>(() => Compile(source, ignoresCase: true));

        Assert.Equal("It is too large, alone or together with the other patterns. Use fewer or shorter ones.", refusal.Message);
    }

    [Theory]
    [InlineData("u")]
    [InlineData("iu")]
    public async Task Random_patterns_match_as_in_JavaScript_and_only_texts_with_their_prefix(string flags)
    {
        var cases = Enumerable.Range(0, 2_000)
            .Select(_ => new { source = NextPattern(_random.Below(3)), texts = _random.Many(12, 12, NextText).ToList() })
            .ToList();

        // V8 also tries a search between the halves of a surrogate pair, which the standard does not.
        var answers = await Evaluate<bool[][]>(
            $"input.map(({{ source, texts }}) => texts.map(text => new RegExp(`^[^]*?(?:${{source}})`, '{flags}').test(text)))", cases);

        foreach (var (example, expected) in cases.Zip(answers))
        {
            var pattern = Compile(example.source, ignoresCase: flags == "iu");
            foreach (var (text, matches) in example.texts.Zip(expected))
            {
                var place = $"SEED={RandomText.Seed}: /{example.source}/{flags} on \"{text}\"";
                Assert.True(IsMatch(pattern, text) == matches, $"{place} is {matches} in JavaScript.");
                Assert.True(!matches || Encoding.UTF8.GetBytes(text).AsSpan().StartsWith(pattern.Prefix), $"{place} lacks the prefix.");
            }
        }
    }

    [Fact]
    public async Task Every_character_has_the_cases_that_it_has_in_JavaScript()
    {
        Assert.SkipUnless(await Evaluate<string>("process.versions.unicode", 0) == "17.0", "Node.js has another version of Unicode.");
        var all = Enumerable.Range(0, CodePointSet.MaxCodePoint + 1).Where(Rune.IsValid).ToList();

        var expected = await Evaluate<string[]>(
            """
            {
                const cased = input.match(/[\p{Cased}\p{Changes_When_Casemapped}\p{Changes_When_Casefolded}]/giu);
                const text = cased.join('');
                cased.map(character => text.match(new RegExp(character, 'giu')))
                    .filter(cases => cases.length > 1).map(cases => cases.join(''));
            }
            """,
            string.Concat(all.Select(char.ConvertFromUtf32)));

        Assert.Equal(expected, all.Select(CasesOf).Where(cases => cases.Count > 1).Select(cases => string.Concat(cases)));

        static List<string> CasesOf(int character)
        {
            var others = CaseFolding.FindMissingCases(CodePointSet.Of(character), new WorkBudget(0));
            return [.. others.Select(other => other.First).Append(character).Order().Select(char.ConvertFromUtf32)];
        }
    }

    private static Pattern Compile(string source, bool ignoresCase) =>
        new(Encoding.UTF8.GetBytes(source), new WorkBudget(100_000_000), new WorkBudget(1_000_000), ignoresCase);

    private static bool IsMatch(Pattern pattern, string text)
    {
        NfaMatcher? matcher = null;
        var matches = pattern.IsMatch(Encoding.UTF8.GetBytes(text), new WorkBudget(long.MaxValue), ref matcher);
        matcher?.Dispose();
        return matches;
    }

    /// <summary>Returns the value of a script in Node.js, which knows the input as <c>input</c>.</summary>
    private async Task<T> Evaluate<T>(string script, object input)
    {
        const string Program = """
            const input = JSON.parse(fs.readFileSync(process.argv[1], 'utf8'));
            console.log(JSON.stringify(eval(process.argv[2])));
            """;
        await File.WriteAllTextAsync(_input, JsonSerializer.Serialize(input), TestContext.Current.CancellationToken);
        return JsonSerializer.Deserialize<T>(await Cli.Output(["node", "-e", Program, _input, script]))!;
    }

    private string NextText() => string.Concat(_random.Many(0, 4, () => _random.Pick(Characters)));

    private string NextPattern(int depth) => _random.Pick("", "", "^") + string.Concat(_random.Many(1, 3, () => NextTerm(depth)));

    private string NextTerm(int depth) => _random.Below(depth == 0 ? 6 : 9) switch
    {
        < 3 => _random.Pick(Characters) + NextQuantifier(),
        < 5 => _random.Pick(Classes) + NextQuantifier(),
        < 6 => _random.Pick("^", "$", @"\b", @"\B"),
        < 8 => $"({string.Join('|', _random.Many(1, 2, () => NextPattern(depth - 1)))}){NextQuantifier()}",
        _ => $"{_random.Pick("(?=", "(?!", "(?<=", "(?<!")}{NextPattern(depth - 1)})",
    };

    private string NextQuantifier() => _random.Pick("", "", "", "", "*", "+", "?", "{1}", "{1,2}");
}
