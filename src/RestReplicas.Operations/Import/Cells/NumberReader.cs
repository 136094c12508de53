namespace RestReplicas.Operations.Import.Cells;

/// <summary>Reads numbers as people and spreadsheets write them. Text from a table becomes a number only here.</summary>
/// <param name="sign">The decimal separator.</param>
internal sealed partial class NumberReader(char sign) : CellReader
{
    public static readonly NumberReader Point = new('.');
    public static readonly NumberReader Comma = new(',');

    /// <summary>The number of digits that a double keeps exactly.</summary>
    public const int ExactDigits = 15;

    /// <summary>Stands for non-breaking spaces, which occur only between the digits of numbers.</summary>
    private const byte NonBreakingSpace = (byte)'_';

    public override Reading Read(ReadOnlySpan<byte> cell, Span<byte> json)
    {
        Span<byte> ascii = stackalloc byte[MaxLength * 3];
        if (cell.Length > MaxLength || cell.Contains(NonBreakingSpace))
        {
            return default;
        }

        var text = Ascii.IsValid(cell) ? cell : ToAscii(cell, ascii);
        var first = text.IndexOfAnyInRange((byte)'0', (byte)'9');
        if (first < 0)
        {
            return default;
        }

        if (first > 0 && text[first - 1] == sign && (first == 1 || !char.IsAsciiLetter((char)text[first - 2])))
        {
            first--; // .5, but not Rs.5
        }

        var end = text.LastIndexOfAnyInRange((byte)'0', (byte)'9') + 1;
        var digits = ReadDigits(text[first..end], json);
        if (digits.Length == 0 || text.Length == end - first)
        {
            return digits;
        }

        return NumberSurroundings.TryRead(text[..first], text[end..], out var beside) ? Surround(digits, beside, json) : default;
    }

    /// <summary>Other scripts have their own forms of the point and the comma.</summary>
    public override bool MayBeAmbiguous(ReadOnlySpan<byte> cell) => cell.ContainsAny((byte)'.', (byte)',') || !Ascii.IsValid(cell);

    /// <summary>Adds the sign, the unit and their caveats to a reading of the digits.</summary>
    private static Reading Surround(Reading digits, NumberSurroundings beside, Span<byte> json)
    {
        var length = digits.Length;
        if (beside.IsNegative && json[..length] is not [(byte)'0'])
        {
            json[..length].CopyTo(json[1..]);
            json[0] = (byte)'-';
            length++;
        }

        return new(length, digits.Caveats | beside.Caveats, digits.Decimals, beside.Unit);
    }

    private Reading ReadDigits(ReadOnlySpan<byte> text, Span<byte> json)
    {
        var e = text.IndexOfAny((byte)'E', (byte)'e');
        var exponent = e < 0 ? default : text[e..];
        text = e < 0 ? text : text[..e];
        var point = text.IndexOf((byte)sign);
        var whole = point < 0 ? text : text[..point];
        var fraction = point < 0 ? default : text[(point + 1)..];
        var separator = whole.IndexOfAnyExceptInRange((byte)'0', (byte)'9');
        var hasWrongFraction = fraction.ContainsAnyExceptInRange((byte)'0', (byte)'9');
        if (hasWrongFraction || (separator >= 0 && (e > 0 || !HasGroups(whole, whole[separator]))))
        {
            return default;
        }

        if (e > 0 && point < 0 && exponent is not [_, (byte)'+' or (byte)'-', ..])
        {
            return default; // programs write 1.25E+01 or 1.25E1, but 1E01 may be the name of a room
        }

        var caveats = whole is [(byte)'0', _, ..] && e < 0 ? Caveats.Loses : 0;
        caveats |= separator >= 0 && whole[separator] == ' ' ? Caveats.Spaced : 0;
        caveats |= fraction is [_, .., (byte)'0'] && e < 0 ? Caveats.EndsWithZero : 0; // not for 1.0, which programs write for 1
        var length = 0;
        foreach (var b in whole.TrimStart((byte)'0'))
        {
            json[length] = b;
            length += char.IsAsciiDigit((char)b) ? 1 : 0;
        }

        caveats |= length > ExactDigits && point < 0 ? Caveats.Loses : 0;
        json[length] = (byte)'0';
        length = Math.Max(length, 1);
        if (fraction.TrimEnd((byte)'0') is { IsEmpty: false } decimals)
        {
            json[length] = (byte)'.';
            decimals.CopyTo(json[(length + 1)..]);
            length += 1 + decimals.Length;
        }

        if (e > 0)
        {
            if (ExactNumber.Of(Encoding.ASCII.GetString(json[..length]), exponent[1..]) is not { Json.Length: < MaxLength } exact)
            {
                return default;
            }

            caveats |= exact.MayBeShortened ? Caveats.Shortened : 0;
            length = Encoding.ASCII.GetBytes(exact.Json, json);
        }

        return new(length, caveats, e > 0 ? 0 : fraction.Length);
    }

    private bool HasGroups(ReadOnlySpan<byte> text, byte separator) =>
        (separator == (sign == '.' ? ',' : '.') || separator is (byte)' ' or NonBreakingSpace or (byte)'\'')
        && Groups().IsMatch(Encoding.ASCII.GetString(text)) && (text.Count((byte)'.') != 3 || !IPAddress.TryParse(text, out _));

    /// <summary>Three digits after each separator; in India, two after all but the last.</summary>
    [GeneratedRegex(@"^[1-9](\d{0,2}(\D)(\d{3}\2)*|\d?(\D)(\d\d\4)+)\d{3}$")]
    private static partial Regex Groups();

    /// <summary>Replaces the typographic forms of signs and spaces, and the digits of other scripts. Other characters stay.</summary>
    private static ReadOnlySpan<byte> ToAscii(ReadOnlySpan<byte> text, Span<byte> ascii)
    {
        Span<char> characters = stackalloc char[MaxLength];
        characters = characters[..Encoding.UTF8.GetChars(text, characters)];
        foreach (ref var c in characters)
        {
            c = c switch
            {
                '\u00a0' or '\u202f' or '\u2009' => (char)NonBreakingSpace,
                '\u2212' or '\u2013' or '\uff0d' => '-',
                '\u2019' => '\'',
                '\uff0e' => '.',
                '\uff0c' => ',',
                > '\u007f' when char.IsDigit(c) => (char)('0' + (int)char.GetNumericValue(c)),
                _ => c,
            };
        }

        return ascii[..Encoding.UTF8.GetBytes(characters, ascii)];
    }
}
