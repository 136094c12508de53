using System.Collections.Frozen;

namespace RestReplicas.Model.Values;

/// <summary>
/// Makes strings equal that differ only in case, for <c>$ieq</c> and unique indexes. The letters beyond ASCII come from
/// <c>CaseTable.txt</c>, because the runtime's tables change with its version.
/// </summary>
internal static class CaselessKey
{
    /// <summary>The most bytes that folding makes of one byte, or the reverse: U+023A has two bytes, and its small letter three.</summary>
    public const int MaxGrowth = 2;

    private static readonly FrozenDictionary<int, int> SmallLetters = Load();

    private static readonly FrozenSet<int> Letters = SmallLetters.Keys.Concat(SmallLetters.Values).ToFrozenSet();

    /// <summary>Returns the key in which strings are equal if they differ only in case, or are the same instant.</summary>
    /// <param name="key">The key of a string.</param>
    /// <param name="collation">Below <see cref="Collation.Unicode"/>, only A to Z have a case.</param>
    public static byte[] Of(byte[] key, Collation collation)
    {
        var folded = Array.ConvertAll(InstantKey.Of(key, collation), FoldAscii);
        return collation < Collation.Unicode || Ascii.IsValid(folded) ? folded : FoldBeyondAscii(folded);
    }

    /// <summary>Whether a string has a letter beyond ASCII that has another case.</summary>
    public static bool HasCaseBeyondAscii(ReadOnlySpan<byte> utf8) =>
        !Ascii.IsValid(utf8) && Encoding.UTF8.GetString(utf8).EnumerateRunes().Any(letter => Letters.Contains(letter.Value));

    private static byte FoldAscii(byte character) => char.IsAsciiLetterUpper((char)character) ? (byte)(character | 0x20) : character;

    private static byte[] FoldBeyondAscii(ReadOnlySpan<byte> text)
    {
        var folded = new byte[text.Length * MaxGrowth];
        var written = 0;
        while (!text.IsEmpty)
        {
            Rune.DecodeFromUtf8(text, out var letter, out var length);
            if (SmallLetters.TryGetValue(letter.Value, out var small))
            {
                written += new Rune(small).EncodeToUtf8(folded.AsSpan(written));
            }
            else
            {
                text[..length].CopyTo(folded.AsSpan(written));
                written += length;
            }

            text = text[length..];
        }

        return folded[..written];
    }

    private static FrozenDictionary<int, int> Load()
    {
        using var table = new StreamReader(typeof(CaselessKey).Assembly.GetManifestResourceStream("CaseTable.txt")!);
        var pairs = table.ReadToEnd().Split('\n').Where(line => line is [not '#', ..]).Select(line => line.Split(' '));
        return pairs.ToFrozenDictionary(pair => Convert.ToInt32(pair[0], 16), pair => Convert.ToInt32(pair[1], 16));
    }
}
