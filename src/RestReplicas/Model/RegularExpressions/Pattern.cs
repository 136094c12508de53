using RestReplicas.Model.Json;

namespace RestReplicas.Model.RegularExpressions;

/// <summary>
/// A regular expression of ECMA-262 that is matched without backtracking. The engine of .NET that does not backtrack has no lookarounds,
/// gives <c>\d</c> and <c>$</c> other meanings, takes 70 to 900 KB to construct a short pattern, and cannot count its work.
/// </summary>
internal sealed class Pattern
{
    private const int AutomatonCost = 2_000;
    private const int SearchCost = 25;
    private const int DfaByteCost = 4;

    private readonly Nfa _nfa;
    private readonly (Nfa Body, PositionFacts Fact)[] _lookarounds;
    private readonly AsciiDfa? _dfa;
    private readonly CodePointSet _word;
    private readonly ForeignSyntax _foreign;

    /// <param name="budget">Limits what is needed to match at all.</param>
    /// <param name="dfaBudget">Limits what makes matching faster. Once it is spent, patterns do without.</param>
    /// <param name="ignoresCase">Whether it matches as with the flags <c>iu</c>, and not as with <c>u</c> alone.</param>
    /// <exception cref="FormatException">The pattern is not valid, needs backtracking, or is too large.</exception>
    public Pattern(ReadOnlySpan<byte> source, WorkBudget budget, WorkBudget dfaBudget, bool ignoresCase = false)
    {
        var parser = new PatternParser(source.ToArray(), budget, ignoresCase);
        var root = parser.Parse();
        _nfa = new NfaBuilder(isBackward: false, budget).Build(root);
        _lookarounds = parser.Lookarounds
            .Select(lookaround => (new NfaBuilder(isBackward: lookaround.IsAhead, budget).Build(lookaround.Body), lookaround.Fact))
            .ToArray();
        budget.Spend((1 + _lookarounds.Length) * AutomatonCost);
        _dfa = AsciiDfaBuilder.TryBuild(_nfa, dfaBudget);
        _word = parser.Word;
        Excerpt = Wording.Shorten(source);
        Prefix = PrefixFinder.Find(root);
        _foreign = parser.Foreign;
    }

    /// <summary>The beginning of the source, for messages.</summary>
    public string Excerpt { get; }

    /// <summary>The UTF-8 with which every matching text begins; empty if none is known.</summary>
    public byte[] Prefix { get; }

    /// <summary>The approximate memory that the automata need, in bytes.</summary>
    public long Bytes => _nfa.Bytes + _lookarounds.Sum(lookaround => lookaround.Body.Bytes) + (_dfa?.Bytes ?? 0);

    public static FormatException TooLarge() =>
        new("It is too large, alone or together with the other patterns. Use fewer or shorter ones.");

    /// <summary>Says what to write in place of each syntax that has another meaning here than its author may expect.</summary>
    public IEnumerable<string> Hints()
    {
        if (_foreign.HasFlag(ForeignSyntax.PosixClass))
        {
            yield return $"The pattern {Excerpt} has a POSIX class, which is read as plain characters. "
                + "Write ranges, such as [A-Za-z0-9] for [[:alnum:]].";
        }

        if (_foreign.HasFlag(ForeignSyntax.OmittedMinimum))
        {
            yield return $"The pattern {Excerpt} has a repetition without a minimum, which is read as plain characters. "
                + "Write the minimum, such as {0,3} for {,3}.";
        }
    }

    /// <summary>Returns whether the pattern matches anywhere in the text.</summary>
    /// <param name="matcher">Is created when it is first needed. The caller reuses and disposes it.</param>
    public bool IsMatch(ReadOnlySpan<byte> text, WorkBudget budget, ref NfaMatcher? matcher)
    {
        if (!budget.Spend(SearchCost + ((long)text.Length * DfaByteCost)))
        {
            return false;
        }

        if (_dfa is not null && Ascii.IsValid(text))
        {
            return _dfa.IsMatch(text);
        }

        matcher ??= new(budget);
        return matcher.IsMatch(_nfa, _lookarounds, _word, text);
    }
}
