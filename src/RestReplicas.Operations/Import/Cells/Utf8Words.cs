namespace RestReplicas.Operations.Import.Cells;

/// <summary>A set of words, in which cells are looked up without creating strings.</summary>
internal sealed class Utf8Words(IReadOnlyCollection<string> words, StringComparer comparer)
{
    private readonly HashSet<string> _words = new(words, comparer);
    private readonly int _longest = words.Select(Encoding.UTF8.GetByteCount).DefaultIfEmpty().Max();

    public bool Contains(ReadOnlySpan<byte> cell)
    {
        if (cell.Length > _longest)
        {
            return false;
        }

        Span<char> text = stackalloc char[cell.Length];
        return _words.GetAlternateLookup<ReadOnlySpan<char>>().Contains(text[..Encoding.UTF8.GetChars(cell, text)]);
    }
}
