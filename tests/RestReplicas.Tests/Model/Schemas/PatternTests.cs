using RestReplicas.Model.Schemas;
using static RestReplicas.Tests.Model.Schemas.SchemaText;

namespace RestReplicas.Tests.Model.Schemas;

public class PatternTests
{
    private readonly RandomText _random = new();

    [Theory]
    [InlineData("^a$", "a\n", false)]
    [InlineData("^.$", "\u2028", false)]
    [InlineData("^.$", "😀", true)]
    [InlineData("^[😀-😎]{2}$", "😁😍", true)]
    [InlineData(@"^\ud83d\ude00\u{1F600}$", "😀😀", true)]
    [InlineData(@"^(?=.😀$)(?<!é)é", "é😀", true)]
    [InlineData(@"\d", "٣", false)]
    [InlineData(@"\w", "é", false)]
    [InlineData(@"a\bé", "aé", true)]
    [InlineData(@"^\s\S$", "\uFEFF\u0085", true)]
    [InlineData(@"^\p{Lu}\P{L}\p{gc=Nd}\p{Script=Greek}$", "𝐀-٣λ", true)]
    [InlineData(@"[^\p{L}\d]", "é1", false)]
    [InlineData(@"^[\w-.]+\@\_$", "a-b.c@_", true)]
    [InlineData("^a{,2}]}$", "a{,2}]}", true)]
    [InlineData(@"^(?<year>\x41)[\b]\cJ\0$", "A\b\n\0", true)]
    [InlineData("^[^]$", "\n", true)]
    [InlineData("[]", "a", false)]
    public void Patterns_match_with_ECMA_262_semantics(string pattern, string text, bool matches) =>
        Assert.Equal(matches, Compile(SchemaOf(pattern)).Accepts(JsonSerializer.Serialize(text)));

    [Theory]
    [InlineData(@"(a)\1", "backtracking")]
    [InlineData(@"(?<a>a)\k<a>", "backtracking")]
    [InlineData("(?i)a", "[Aa]")]
    [InlineData(@"\Aa\z", "Write ^ and $")]
    [InlineData(@"\h", @"\h is not valid")]
    [InlineData(@"\p{IsGreek}", "not supported")]
    [InlineData(@"\u12", @"\u0041")]
    [InlineData("(a", "has no )")]
    [InlineData("a)", "has no (")]
    [InlineData("[a", "ends inside")]
    [InlineData("[z-a]", "ends before it begins")]
    [InlineData("a++", "nothing to repeat")]
    [InlineData("a{2,1}", "less than its minimum")]
    [InlineData("(a{1000}){1000}", "maxLength")]
    public void An_invalid_or_unsupported_pattern_is_refused_with_advice(string pattern, string advice)
    {
        var error = Refusal(SchemaOf(pattern));

        Assert.Equal("#/pattern", error.Pointer);
        Assert.Contains(advice, error.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(@"^\p{Emoji}\p{Emoji_Component}$")]
    [InlineData(@"^\p{Emoji_Modifier_Base}.$")]
    [InlineData(@"(?<=[^\p{Emoji_Modifier}])\p{Emoji}")]
    [InlineData(@"^(?=\p{ExtPict}\p{EComp})(?=\p{EPres}\P{RI})\p{EBase}\p{EMod}$")]
    public void A_schema_knows_the_properties_of_emoji(string pattern)
    {
        var schema = Compile(SchemaOf(pattern));

        Assert.True(schema.Accepts("\"👍🏽\""));
        Assert.False(schema.Accepts("\"ab\""));
    }

    [Fact, Tier(Tier.Full)]
    public void Random_patterns_match_the_same_strings_as_dotnet_Regex()
    {
        for (var round = 0; round < 1_500; round++)
        {
            var pattern = NextPattern(depth: _random.Below(3));
            var schema = Compile(SchemaOf(pattern));
            var regex = new Regex(pattern);
            foreach (var text in _random.Many(12, 12, NextText))
            {
                var matches = schema.Accepts($"\"{text}\"");
                Assert.True(regex.IsMatch(text) == matches, $"SEED={RandomText.Seed}: {pattern} on \"{text}\" is {matches}.");
            }
        }
    }

    [Fact, Tier(Tier.Full)]
    public void Any_random_pattern_either_compiles_or_is_refused_with_an_error()
    {
        const string Syntax = @"\\\(()[]{}?*+|^$-,<>=!:pucxk01adé";
        for (var round = 0; round < 3_000; round++)
        {
            var pattern = string.Concat(_random.Many(1, 8, () => $"{Syntax[_random.Below(Syntax.Length)]}"));

            var schema = CompiledSchema.Compile(Encoding.UTF8.GetBytes(SchemaOf(pattern)), out var error);

            Assert.NotEqual(schema is null, error is null);
            Assert.IsNotType<ValidationResult.TooCostly>(schema?.Validate("\"ad1é\""));
        }
    }

    private static string SchemaOf(string pattern) => $$"""{"pattern":{{JsonSerializer.Serialize(pattern)}}}""";

    /// <summary>Both dialects agree about these characters. The dash is not ASCII, so that texts with it take the NFA.</summary>
    private string NextText() => string.Concat(_random.Many(0, 5, () => _random.Pick("a", "a", "a", "b", "b", "1", " ", "–")));

    private string NextPattern(int depth) => string.Concat(_random.Many(1, 3, () => NextTerm(depth)));

    private string NextTerm(int depth) => _random.Below(depth == 0 ? 7 : 11) switch
    {
        < 5 => _random.Pick("a", "b", "–", ".", @"\d", @"\w", @"\W", @"\s", "[ab]", "[^a–]", @"[\d ]", @"\p{L}") + NextQuantifier(),
        < 7 => _random.Pick("^", "^", "$", "$", @"\b", @"\B"),
        < 9 => $"({string.Join('|', _random.Many(1, 3, () => NextPattern(depth - 1)))}){NextQuantifier()}",
        _ => $"{_random.Pick("(?=", "(?!", "(?<=", "(?<!")}{NextPattern(depth - 1)})",
    };

    private string NextQuantifier() => _random.Pick("", "", "", "*", "+", "?", "{2}", "{0,2}", "{2,}", "{0}");
}
