using RestReplicas.Model.Json;

namespace RestReplicas.Model.RegularExpressions;

/// <summary>
/// Parses a regular expression of ECMA-262 as with the flag <c>u</c>. Generators also pass on expressions that were written without that
/// flag, so punctuation may be escaped needlessly, and a brace or bracket that has no meaning is a character.
/// </summary>
/// <remarks>Throws <see cref="FormatException"/> with a sentence for the author of the pattern.</remarks>
internal sealed partial class PatternParser(byte[] source, WorkBudget budget, bool ignoresCase)
{
    private const int MaxDepth = 100;
    private const int MaxLookarounds = 28;
    private const int TermCost = 150;

    private int _position;
    private int _depth;

    /// <summary>A lookaround is listed after those that it contains.</summary>
    public List<Lookaround> Lookarounds { get; } = [];

    /// <summary>The syntax of other dialects that was read as plain characters.</summary>
    public ForeignSyntax Foreign { get; private set; }

    /// <summary>The characters of <c>\w</c>.</summary>
    public CodePointSet Word => ignoresCase ? CaseFolding.Word : CodePointSet.Word;

    private bool IsAtEnd => _position == source.Length;

    private ReadOnlySpan<byte> Rest => source.AsSpan(_position);

    public PatternNode Parse()
    {
        var pattern = ParseChoice();
        return IsAtEnd ? pattern : throw new FormatException("A ) has no (. Write \\) for the character.");
    }

    private PatternNode ParseChoice()
    {
        List<PatternNode> alternatives = [ParseSequence()];
        while (TrySkip("|"u8))
        {
            alternatives.Add(ParseSequence());
        }

        return alternatives.Count == 1 ? alternatives[0] : new PatternNode.Choice(alternatives);
    }

    private PatternNode ParseSequence()
    {
        Spend(TermCost);
        var parts = new List<PatternNode>();
        while (Rest is not ([] or [(byte)'|' or (byte)')', ..]))
        {
            Spend(TermCost);
            parts.Add(ParseTerm());
        }

        return parts.Count == 1 ? parts[0] : new PatternNode.Sequence(parts);
    }

    private PatternNode ParseTerm()
    {
        if (TryParseQuantifier() is not null)
        {
            throw new FormatException("A quantifier has nothing to repeat. Write a backslash before *, +, ? or { for the character.");
        }

        var atom = ParseAtom();
        if (TryParseQuantifier() is not var (min, max))
        {
            return atom;
        }

        TrySkip("?"u8);
        return max < min
            ? throw new FormatException("The maximum of a quantifier is less than its minimum.")
            : new PatternNode.Repetition(atom, min, max);
    }

    private PatternNode ParseAtom() => Read() switch
    {
        '^' => new PatternNode.Condition(PositionFacts.Start),
        '$' => new PatternNode.Condition(PositionFacts.End),
        '(' => ParseGroup(),
        '[' => new PatternNode.Character(ParseClass()),
        '.' => new PatternNode.Character(CodePointSet.Dot),
        '\\' when TrySkip("b"u8) => new PatternNode.Condition(PositionFacts.WordBoundary),
        '\\' when TrySkip("B"u8) => new PatternNode.Condition(PositionFacts.WordBoundary, IsNegated: true),
        '\\' => new PatternNode.Character(WithCases(TryParseClassEscape() ?? SetOf(ParseCharacterEscape()))),
        var literal => new PatternNode.Character(WithCases(SetOf(literal))),
    };

    private PatternNode ParseGroup()
    {
        if (!TrySkip("?"u8))
        {
            return ParseGroupBody();
        }

        return Read() switch
        {
            ':' => ParseGroupBody(),
            '=' => ParseLookaround(isAhead: true, isNegated: false),
            '!' => ParseLookaround(isAhead: true, isNegated: true),
            '<' when TrySkip("="u8) => ParseLookaround(isAhead: false, isNegated: false),
            '<' when TrySkip("!"u8) => ParseLookaround(isAhead: false, isNegated: true),
            '<' when ReadUntil('>').Length > 0 => ParseGroupBody(),
            _ => throw new FormatException(
                "A group begins with (, (?:, (?<name> or a lookaround. Instead of the flag (?i), write [Aa], or in a query $options."),
        };
    }

    private PatternNode ParseGroupBody()
    {
        if (++_depth > MaxDepth)
        {
            throw new FormatException($"Groups are nested more than {MaxDepth} levels deep.");
        }

        var body = ParseChoice();
        _depth--;
        return TrySkip(")"u8) ? body : throw new FormatException("A ( has no ). Write \\( for the character.");
    }

    private PatternNode.Condition ParseLookaround(bool isAhead, bool isNegated)
    {
        var body = ParseGroupBody();
        if (Lookarounds.Count == MaxLookarounds)
        {
            throw new FormatException($"It has more than {MaxLookarounds} lookaheads and lookbehinds.");
        }

        var fact = (PositionFacts)((int)PositionFacts.FirstLookaround << Lookarounds.Count);
        Lookarounds.Add(new Lookaround(body, fact, isAhead));
        return new(fact, isNegated);
    }

    private (int Min, int? Max)? TryParseQuantifier()
    {
        var start = _position;
        (int, int?)? quantifier = IsAtEnd ? null : Read() switch
        {
            '*' => (0, null),
            '+' => (1, null),
            '?' => (0, 1),
            '{' => TryParseCounts(),
            _ => null,
        };
        if (quantifier is null)
        {
            _position = start;
        }

        return quantifier;
    }

    private (int Min, int? Max)? TryParseCounts()
    {
        if (TryParseCount() is not { } min)
        {
            if (TrySkip(","u8) && Rest.TrimStart("0123456789"u8).StartsWith("}"u8))
            {
                Foreign |= ForeignSyntax.OmittedMinimum;
            }

            return null;
        }

        var max = TrySkip(","u8) ? TryParseCount() : min;
        return TrySkip("}"u8) ? (min, max) : null;
    }

    private int? TryParseCount()
    {
        int? count = null;
        while (Rest is [>= (byte)'0' and <= (byte)'9', ..])
        {
            count = (int)Math.Min(((count ?? 0) * 10L) + (Read() - '0'), int.MaxValue);
        }

        return count;
    }

    private int Read() =>
        IsAtEnd ? throw new FormatException("It ends inside an escape, a class or a group.") : Utf8Text.ReadForward(source, ref _position);

    /// <summary>Returns the text before a delimiter, and skips both.</summary>
    private ReadOnlySpan<byte> ReadUntil(char delimiter)
    {
        var length = Rest.IndexOf((byte)delimiter);
        var text = length < 0 ? throw new FormatException($"A {delimiter} is missing.") : Rest[..length];
        _position += length + 1;
        return text;
    }

    private bool TrySkip(ReadOnlySpan<byte> text)
    {
        var isThere = Rest.StartsWith(text);
        _position += isThere ? text.Length : 0;
        return isThere;
    }

    private void Spend(long work)
    {
        if (!budget.Spend(work))
        {
            throw Pattern.TooLarge();
        }
    }
}
