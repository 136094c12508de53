namespace RestReplicas.Queries;

/// <summary>The keys from <paramref name="From"/> (inclusive) to <paramref name="To"/> (exclusive).</summary>
public readonly record struct KeyRange(byte[] From, byte[] To)
{
    public static readonly KeyRange All = new([0], [byte.MaxValue]);

    private static readonly Comparer<byte[]> Bytes = Comparer<byte[]>.Create((a, b) => a.AsSpan().SequenceCompareTo(b));

    /// <summary>The range that contains a single key.</summary>
    public static KeyRange Of(byte[] key) => new(key, ValueKey.Next(key));

    public bool IsPoint => To.Length == From.Length + 1 && To[^1] == 0 && To.AsSpan().StartsWith(From);

    public bool Contains(ReadOnlySpan<byte> key) => key.SequenceCompareTo(From) >= 0 && key.SequenceCompareTo(To) < 0;

    /// <summary>The range of the same values as members of arrays.</summary>
    public KeyRange OfMembers() => new(ValueKey.OfMember(From), ValueKey.OfMember(To));

    /// <summary>
    /// Returns the range, with instants (<see cref="InstantKey"/>) instead of bounds that are times. The range of a prefix, which ends with
    /// the greatest byte, is returned unchanged.
    /// </summary>
    public KeyRange WithInstants(InstantForms forms) =>
        To is [.., byte.MaxValue] ? this : new(InstantKey.OfBound(From, forms), InstantKey.OfBound(To, forms));

    /// <summary>Returns the part of the range that is left when a scan has reached a key. It includes that key, and may be empty.</summary>
    public KeyRange Remaining(byte[] key, bool isDescending) =>
        isDescending ? this with { To = Min(To, ValueKey.Next(key)) } : this with { From = Max(From, key) };

    /// <summary>Returns the ranges of the keys that both lists contain.</summary>
    public static IReadOnlyList<KeyRange> Intersect(IReadOnlyList<KeyRange> some, IReadOnlyList<KeyRange> others) =>
    [
        .. from a in some
           from b in others
           let both = new KeyRange(Max(a.From, b.From), Min(a.To, b.To))
           where Bytes.Compare(both.From, both.To) < 0
           select both
    ];

    /// <summary>
    /// Sorts and merges ranges. Cuts their bounds to the length of index keys, so the result can contain a few more keys.
    /// </summary>
    public static IReadOnlyList<KeyRange> Cut(IEnumerable<KeyRange> ranges)
    {
        var merged = new List<KeyRange>();
        foreach (var range in ranges.Select(Cut).OrderBy(r => r.From, Bytes))
        {
            if (merged.Count > 0 && Bytes.Compare(range.From, merged[^1].To) < 0)
            {
                merged[^1] = merged[^1] with { To = Bytes.Compare(range.To, merged[^1].To) > 0 ? range.To : merged[^1].To };
            }
            else
            {
                merged.Add(range);
            }
        }

        return merged;
    }

    private static KeyRange Cut(KeyRange range) => new(
        ValueKey.Cut(range.From), range.To.Length <= ValueKey.MaxLength ? range.To : ValueKey.Next(ValueKey.Cut(range.To)));

    private static byte[] Max(byte[] one, byte[] other) => Bytes.Compare(one, other) > 0 ? one : other;

    private static byte[] Min(byte[] one, byte[] other) => Bytes.Compare(one, other) < 0 ? one : other;
}
