namespace RestReplicas.Model.Values;

/// <summary>
/// The replacements of characters beyond ASCII for <see cref="FoldedText"/>. .NET can normalize only with ICU, which a node does not use.
/// So <c>FoldingTable.py</c> generates them from Unicode's data.
/// </summary>
internal static class FoldingTable
{
    private const int PageSize = 256;
    private const int CodePoints = 0x110000;

    /// <summary>The replacements in UTF-8, by code point. A page without any is null.</summary>
    private static readonly byte[]?[]?[] Pages = Load();

    /// <summary>Returns the UTF-8 that replaces a character: empty if the character is left out, and null if it stays.</summary>
    public static byte[]? Find(Rune character) => Pages[character.Value / PageSize]?[character.Value % PageSize];

    private static byte[]?[]?[] Load()
    {
        var pages = new byte[]?[]?[CodePoints / PageSize];
        using var lines = new StreamReader(typeof(FoldingTable).Assembly.GetManifestResourceStream("FoldingTable.txt")!);
        while (lines.ReadLine() is { } line)
        {
            if (line.StartsWith('#'))
            {
                continue;
            }

            var codes = Array.ConvertAll(line.Split(' '), code => int.Parse(code, NumberStyles.HexNumber, CultureInfo.InvariantCulture));
            var replacement = string.Concat(codes[1..].Select(char.ConvertFromUtf32));
            var page = pages[codes[0] / PageSize] ??= new byte[PageSize][];
            page[codes[0] % PageSize] = Encoding.UTF8.GetBytes(replacement);
        }

        return pages;
    }
}
