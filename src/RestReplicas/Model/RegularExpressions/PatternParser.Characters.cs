using RestReplicas.Model.Json;

namespace RestReplicas.Model.RegularExpressions;

// Classes and escapes.
internal sealed partial class PatternParser
{
    /// <summary>More than sorting a range takes, so that the budget also limits the memory for sets.</summary>
    private const int RangeCost = 150;

    private const int SetCost = 600;

    private CodePointSet ParseClass()
    {
        Spend(SetCost);
        var isNegated = TrySkip("^"u8);
        var ranges = new List<(int First, int Last)>();
        while (!TrySkip("]"u8))
        {
            var countBefore = ranges.Count;
            ParseClassMember(ranges);
            Spend((ranges.Count - countBefore) * RangeCost);
        }

        var set = WithCases(new CodePointSet(ranges));
        return isNegated ? Complement(set) : set;
    }

    private void ParseClassMember(List<(int First, int Last)> ranges)
    {
        var first = ParseClassAtom(ranges);
        if (Rest.StartsWith("-]"u8) || !TrySkip("-"u8))
        {
            AddCharacter(ranges, first);
            return;
        }

        var last = ParseClassAtom(ranges);
        if (first is null || last is null)
        {
            // In [\w-.], the hyphen is a character.
            AddCharacter(ranges, first);
            AddCharacter(ranges, '-');
            AddCharacter(ranges, last);
            return;
        }

        ranges.Add(first <= last ? (first.Value, last.Value) : throw new FormatException("A range of characters ends before it begins."));
    }

    /// <summary>Returns a character. For an escape such as <c>\d</c>, it adds the ranges and returns null.</summary>
    private int? ParseClassAtom(List<(int First, int Last)> ranges)
    {
        if (BeginsWithPosixClass(Rest))
        {
            Foreign |= ForeignSyntax.PosixClass;
        }

        if (!TrySkip("\\"u8))
        {
            return Read();
        }

        if (TryParseClassEscape() is { } set)
        {
            ranges.AddRange(set.Ranges);
            return null;
        }

        return TrySkip("b"u8) ? '\b' : ParseCharacterEscape();
    }

    private static bool BeginsWithPosixClass(ReadOnlySpan<byte> text)
    {
        if (!text.StartsWith("[:"u8))
        {
            return false;
        }

        var name = text[2..].TrimStart((byte)'^');
        var length = name.IndexOfAnyExceptInRange((byte)'a', (byte)'z');
        return length > 0 && name[length..].StartsWith(":]"u8);
    }

    private static void AddCharacter(List<(int First, int Last)> ranges, int? character)
    {
        if (character is { } codePoint)
        {
            ranges.Add((codePoint, codePoint));
        }
    }

    private CodePointSet? TryParseClassEscape()
    {
        var start = _position;
        var letter = Read();
        var set = letter switch
        {
            'd' or 'D' => CodePointSet.Digits,
            'w' or 'W' => Word,
            's' or 'S' => CodePointSet.Space,
            'p' or 'P' => ParseProperty(),
            _ => null,
        };
        if (set is null)
        {
            _position = start;
            return null;
        }

        return char.IsAsciiLetterUpper((char)letter) ? Complement(set) : set;
    }

    private CodePointSet SetOf(int codePoint)
    {
        // The sets of ASCII characters exist already.
        Spend(codePoint < 128 ? 0 : SetCost);
        return CodePointSet.Of(codePoint);
    }

    /// <summary>Adds the other cases of the characters, if case is ignored.</summary>
    private CodePointSet WithCases(CodePointSet set)
    {
        if (!ignoresCase)
        {
            return set;
        }

        var missing = CaseFolding.FindMissingCases(set, budget);
        Spend(SetCost + ((set.Ranges.Length + missing.Count) * RangeCost));
        return missing.Count == 0 ? set : new([.. set.Ranges, .. missing]);
    }

    private CodePointSet Complement(CodePointSet set)
    {
        Spend(SetCost + (set.Ranges.Length * RangeCost));
        return set.Complement();
    }

    private CodePointSet ParseProperty()
    {
        var name = TrySkip("{"u8) ? Wording.Shorten(ReadUntil('}')) : throw new FormatException("\\p needs a name in braces: \\p{L}.");
        return UnicodeProperties.Find(name) ?? throw new FormatException(
            $"\\p{{{name}}} is not supported. Use a general category such as \\p{{L}}, a common script such as \\p{{Script=Latin}}, " +
            "or ranges of characters.");
    }

    private int ParseCharacterEscape() => Read() switch
    {
        't' => '\t',
        'n' => '\n',
        'v' => '\v',
        'f' => '\f',
        'r' => '\r',
        'c' when !IsAtEnd && char.IsAsciiLetter((char)Rest[0]) => Read() % 32,
        'x' => ReadHex(2),
        'u' => TrySkip("{"u8) ? ParseHex(ReadUntil('}')) : ReadUtf16(),
        '0' when IsAtEnd || !char.IsAsciiDigit((char)Rest[0]) => 0,
        'k' or (>= '1' and <= '9') =>
            throw new FormatException("A backreference such as \\1 needs backtracking, which can take any time. Write the cases out."),
        'A' or 'Z' or 'z' => throw new FormatException("ECMA-262 has no \\A, \\Z or \\z. Write ^ and $."),
        var letter and < 128 when char.IsAsciiLetterOrDigit((char)letter) =>
            throw new FormatException($"The escape \\{(char)letter} is not valid in ECMA-262."),
        var punctuation => punctuation,
    };

    /// <summary>Two escapes that form a surrogate pair are one character.</summary>
    private int ReadUtf16()
    {
        var first = (char)ReadHex(4);
        var afterFirst = _position;
        if (char.IsHighSurrogate(first) && !Rest.StartsWith("\\u{"u8) && TrySkip("\\u"u8))
        {
            var second = (char)ReadHex(4);
            if (char.IsLowSurrogate(second))
            {
                return char.ConvertToUtf32(first, second);
            }
        }

        _position = afterFirst;
        return first;
    }

    private int ReadHex(int length)
    {
        var value = ParseHex(Rest.Length < length ? [] : Rest[..length]);
        _position += length;
        return value;
    }

    private static int ParseHex(ReadOnlySpan<byte> digits) =>
        uint.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value)
        && value <= CodePointSet.MaxCodePoint
            ? (int)value
            : throw new FormatException("An escape with \\x or \\u is not valid. Write \\x41, \\u0041 or \\u{1F600}.");
}
