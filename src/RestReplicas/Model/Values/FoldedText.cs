using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace RestReplicas.Model.Values;

/// <summary>
/// Removes the differences that people do not type: case, accents, ligatures, widths, and kinds of apostrophes, dashes and spaces.
/// <c>Müller</c>, <c>MÜLLER</c> and <c>Muller</c> become equal. The replacement of a character does not depend on its neighbours.
/// </summary>
public static class FoldedText
{
    /// <summary>The most bytes that folding makes of one byte: the three bytes of U+FDFA become 33.</summary>
    internal const int MaxGrowth = 11;

    /// <summary>The number of bytes that are folded at a time, on the stack.</summary>
    private const int PieceBytes = 256;

    private const int FoldedPieceBytes = (PieceBytes * MaxGrowth) + 1;

    public static string Of(string text) => Encoding.UTF8.GetString(Of(Encoding.UTF8.GetBytes(text)));

    /// <summary>Returns the folded text in UTF-8. An incomplete character at the end is left out.</summary>
    public static byte[] Of(ReadOnlySpan<byte> utf8Text)
    {
        var folded = new ArrayBufferWriter<byte>();
        Span<byte> piece = stackalloc byte[FoldedPieceBytes];
        while (!utf8Text.IsEmpty)
        {
            folded.Write(piece[..FoldPiece(ref utf8Text, piece)]);
        }

        return folded.WrittenSpan.ToArray();
    }

    /// <summary>
    /// Whether the folded text contains the part. It takes linear time, and allocates nothing. A space at the end of a longer part also
    /// matches the end of the text, because phones add one to a suggested word. So the result for a text that was cut is no proof for the
    /// whole text.
    /// </summary>
    /// <param name="utf8Text">The text, not folded. It may end in the middle of a character.</param>
    /// <param name="foldedUtf8Part">A result of <see cref="Of(ReadOnlySpan{byte})"/>.</param>
    [SkipLocalsInit]
    public static bool Contains(ReadOnlySpan<byte> utf8Text, ReadOnlySpan<byte> foldedUtf8Part)
    {
        if (utf8Text.Length > PieceBytes)
        {
            return LongTextContains(utf8Text, foldedUtf8Part);
        }

        Span<byte> folded = stackalloc byte[FoldedPieceBytes];
        var length = FoldPiece(ref utf8Text, folded);
        if (EndsWithWord(foldedUtf8Part))
        {
            folded[length++] = (byte)' ';
        }

        return folded[..length].IndexOf(foldedUtf8Part) >= 0;
    }

    private static bool EndsWithWord(ReadOnlySpan<byte> part) => part is [.., not (byte)' ', (byte)' '];

    [SkipLocalsInit]
    private static bool LongTextContains(ReadOnlySpan<byte> text, ReadOnlySpan<byte> part)
    {
        if (part.IsEmpty)
        {
            return true;
        }

        // Preparing the search takes time for each byte of the part.
        if (part.Length > ((long)text.Length * MaxGrowth) + 1)
        {
            return false;
        }

        using var search = new PiecewiseSearch(part);
        Span<byte> piece = stackalloc byte[FoldedPieceBytes];
        var matched = 0;
        while (!text.IsEmpty && matched < part.Length)
        {
            matched = search.Continue(matched, piece[..FoldPiece(ref text, piece)]);
        }

        return matched == part.Length || (matched == part.Length - 1 && EndsWithWord(part));
    }

    /// <summary>Folds up to <see cref="PieceBytes"/> of a text, and removes them from it. Returns the number of bytes written.</summary>
    private static int FoldPiece(ref ReadOnlySpan<byte> text, scoped Span<byte> folded)
    {
        var end = Math.Min(text.Length, PieceBytes);
        var read = FoldAscii(text[..end], folded);
        var written = read;
        while (read < end)
        {
            var first = text[read];
            if (char.IsAscii((char)first))
            {
                folded[written++] = char.IsAsciiLetterUpper((char)first) ? (byte)(first | 0x20) : first;
                read++;
                continue;
            }

            // Invalid bytes are decoded as U+FFFD.
            if (Rune.DecodeFromUtf8(text[read..end], out var character, out var length) == OperationStatus.NeedMoreData)
            {
                // The next piece begins with this character, unless the text ends in it.
                read = end == text.Length ? end : read;
                break;
            }

            written += Fold(character, folded[written..]);
            read += length;
        }

        text = text[read..];
        return written;
    }

    /// <summary>
    /// Folds the beginning of a text in blocks, as long as they are ASCII. Returns the number of bytes. <see cref="Ascii"/> can do that,
    /// too, but takes longer for texts as short as names.
    /// </summary>
    private static int FoldAscii(ReadOnlySpan<byte> text, Span<byte> folded)
    {
        var blockBytes = Vector128<byte>.Count;
        var done = 0;
        while (done < text.Length && text.Length >= blockBytes)
        {
            var start = Math.Min(done, text.Length - blockBytes); // the last block overlaps the one before
            var block = Vector128.Create(text[start..]);
            if (block.ExtractMostSignificantBits() != 0)
            {
                break;
            }

            var isUpper = Vector128.LessThan(block - Vector128.Create((byte)'A'), Vector128.Create((byte)26));
            (block | (isUpper & Vector128.Create((byte)0x20))).CopyTo(folded[start..]);
            done = start + blockBytes;
        }

        return done;
    }

    private static int Fold(Rune character, Span<byte> folded)
    {
        if (FoldingTable.Find(character) is not { } replacement)
        {
            return character.Value is >= 0xAC00 and <= 0xD7A3 ? DecomposeHangul(character, folded) : character.EncodeToUtf8(folded);
        }

        // Most replacements have a byte or two, for which a loop is faster than CopyTo.
        for (var i = 0; i < replacement.Length; i++)
        {
            folded[i] = replacement[i];
        }

        return replacement.Length;
    }

    /// <summary>Writes the two or three letters of a syllable (The Unicode Standard, "Conjoining Jamo Behavior").</summary>
    private static int DecomposeHangul(Rune syllable, Span<byte> folded)
    {
        const int Vowels = 21;
        const int Endings = 28;
        var (beginning, ending) = Math.DivRem(syllable.Value - 0xAC00, Endings);
        var (consonant, vowel) = Math.DivRem(beginning, Vowels);
        var written = new Rune(0x1100 + consonant).EncodeToUtf8(folded);
        written += new Rune(0x1161 + vowel).EncodeToUtf8(folded[written..]);
        return ending == 0 ? written : written + new Rune(0x11A7 + ending).EncodeToUtf8(folded[written..]);
    }
}
