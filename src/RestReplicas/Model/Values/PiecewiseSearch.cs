namespace RestReplicas.Model.Values;

/// <summary>
/// Searches a text that arrives in pieces, with the algorithm of Knuth, Morris and Pratt. Unlike <c>IndexOf</c>, it takes linear time also
/// if the text and the part repeat themselves.
/// </summary>
internal readonly ref struct PiecewiseSearch : IDisposable
{
    private readonly ReadOnlySpan<byte> _part;

    /// <summary>For each number of matched bytes, the number that still match if the match begins later.</summary>
    private readonly int[] _fallbacks;

    /// <param name="part">The bytes to find; not empty.</param>
    public PiecewiseSearch(ReadOnlySpan<byte> part)
    {
        _part = part;
        _fallbacks = ArrayPool<int>.Shared.Rent(part.Length + 1);
        _fallbacks[1] = 0;
        for (var length = 1; length < part.Length; length++)
        {
            _fallbacks[length + 1] = Step(_fallbacks[length], part[length]);
        }
    }

    /// <summary>
    /// Reads the next piece. Returns the length of the part if the part was found, or else the number of its bytes that the text ends with.
    /// </summary>
    /// <param name="matched">The result for the previous piece; 0 for the first piece.</param>
    public int Continue(int matched, scoped ReadOnlySpan<byte> piece)
    {
        for (var i = 0; i < piece.Length && matched < _part.Length; i++)
        {
            if (matched == 0)
            {
                var skipped = piece[i..].IndexOf(_part[0]);
                if (skipped < 0)
                {
                    break;
                }

                i += skipped;
            }

            matched = Step(matched, piece[i]);
        }

        return matched;
    }

    public void Dispose() => ArrayPool<int>.Shared.Return(_fallbacks);

    private int Step(int matched, byte next)
    {
        while (matched > 0 && _part[matched] != next)
        {
            matched = _fallbacks[matched];
        }

        return _part[matched] == next ? matched + 1 : 0;
    }
}
