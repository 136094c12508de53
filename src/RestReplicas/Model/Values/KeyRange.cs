namespace RestReplicas.Model.Values;

/// <summary>The keys from <paramref name="From"/> (inclusive) to <paramref name="To"/> (exclusive).</summary>
public readonly record struct KeyRange(byte[] From, byte[] To)
{
    public static readonly KeyRange All = new([0], [byte.MaxValue]);

    private static readonly Comparer<byte[]> Bytes = Comparer<byte[]>.Create((a, b) => a.AsSpan().SequenceCompareTo(b));

    /// <summary>The range that contains a single key.</summary>
    public static KeyRange Of(byte[] key) => new(key, ValueKey.Next(key));

    /// <summary>The keys that begin with the key of a text.</summary>
    public static KeyRange WithPrefix(byte[] prefix) => new(prefix, [.. prefix, byte.MaxValue]);

    /// <summary>The keys of all values that have the same type as those of a kind.</summary>
    internal static KeyRange OfType(ValueKey.Kind kind) => new([(byte)((byte)kind & 0xF0)], [(byte)(((byte)kind & 0xF0) + 0x10)]);

    public bool IsPoint => To.Length == From.Length + 1 && To[^1] == 0 && To.AsSpan().StartsWith(From);

    /// <summary>
    /// The string of a point, or the string with which a range compares; empty for other values. One end of a comparison is the end of all
    /// strings. The other is the value, or the key that follows the value.
    /// </summary>
    internal ReadOnlySpan<byte> BoundText => ValueKey.TextOf(From.Length > 1 ? From : To).TrimEnd((byte)0);

    private bool IsEmpty => Bytes.Compare(From, To) >= 0;

    public bool Contains(ReadOnlySpan<byte> key) => key.SequenceCompareTo(From) >= 0 && key.SequenceCompareTo(To) < 0;

    /// <summary>The values of the same type that are less or greater than those in this range.</summary>
    /// <param name="relation">gt, gte, lt or lte.</param>
    public KeyRange Beside(string relation)
    {
        var type = OfType((ValueKey.Kind)From[0]);
        return relation switch
        {
            "gt" => type with { From = To },
            "gte" => type with { From = From },
            "lt" => type with { To = From },
            _ => type with { To = To },
        };
    }

    /// <summary>The range of the same values as members of arrays.</summary>
    public KeyRange OfMembers() => new(ValueKey.OfMember(From), ValueKey.OfMember(To));

    /// <summary>
    /// Returns the range, with instants (<see cref="InstantKey"/>) instead of bounds that are times. The range of a prefix, which ends with
    /// the greatest byte, is returned unchanged.
    /// </summary>
    /// <param name="isFromUrl">See <see cref="InstantKey.OfBound"/>.</param>
    public KeyRange WithCollation(Collation collation, bool isFromUrl) => To is [.., byte.MaxValue]
        ? this
        : new(InstantKey.OfBound(From, collation, isFromUrl), InstantKey.OfBound(To, collation, isFromUrl));

    /// <summary>Returns the part of the range that is left when a scan has reached a key. It includes that key, and may be empty.</summary>
    public KeyRange Remaining(byte[] key, bool isDescending) =>
        isDescending ? this with { To = Min(To, ValueKey.Next(key)) } : this with { From = Max(From, key) };

    /// <summary>Whether one of some merged ranges contains the key.</summary>
    public static bool AnyContains(IReadOnlyList<KeyRange> merged, ReadOnlySpan<byte> key)
    {
        var (first, end) = (0, merged.Count);
        while (first < end)
        {
            var middle = (first + end) / 2;
            var range = merged[middle];
            if (key.SequenceCompareTo(range.From) < 0)
            {
                end = middle;
            }
            else if (key.SequenceCompareTo(range.To) >= 0)
            {
                first = middle + 1;
            }
            else
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the ranges of the keys that two lists of merged ranges both contain.</summary>
    public static IReadOnlyList<KeyRange> Intersect(IReadOnlyList<KeyRange> some, IReadOnlyList<KeyRange> others)
    {
        var shared = new List<KeyRange>();
        var (i, j) = (0, 0);
        while (i < some.Count && j < others.Count)
        {
            var both = new KeyRange(Max(some[i].From, others[j].From), Min(some[i].To, others[j].To));
            if (!both.IsEmpty)
            {
                shared.Add(both);
            }

            (i, j) = Bytes.Compare(some[i].To, others[j].To) < 0 ? (i + 1, j) : (i, j + 1);
        }

        return shared;
    }

    /// <summary>Returns the ranges of the keys that some merged ranges contain, and others do not.</summary>
    public static IReadOnlyList<KeyRange> Subtract(IReadOnlyList<KeyRange> some, IReadOnlyList<KeyRange> others)
    {
        var starts = others.Select(range => range.To).Prepend(All.From);
        var ends = others.Select(range => range.From).Append(All.To);
        return Intersect(some, [.. starts.Zip(ends, (from, to) => new KeyRange(from, to)).Where(gap => !gap.IsEmpty)]);
    }

    /// <summary>Sorts ranges, joins those that overlap, and leaves out empty ones.</summary>
    public static IReadOnlyList<KeyRange> Merge(IEnumerable<KeyRange> ranges)
    {
        var merged = new List<KeyRange>();
        foreach (var range in ranges.Where(range => !range.IsEmpty).OrderBy(range => range.From, Bytes))
        {
            if (merged.Count > 0 && Bytes.Compare(range.From, merged[^1].To) < 0)
            {
                merged[^1] = merged[^1] with { To = Max(range.To, merged[^1].To) };
            }
            else
            {
                merged.Add(range);
            }
        }

        return merged;
    }

    /// <summary>Merges ranges, and cuts their bounds to the length of index keys, so the result can contain a few more keys.</summary>
    public static IReadOnlyList<KeyRange> Cut(IEnumerable<KeyRange> ranges) => Merge(ranges.Select(Cut));

    private static KeyRange Cut(KeyRange range) => new(
        ValueKey.Cut(range.From), range.To.Length <= ValueKey.MaxLength ? range.To : ValueKey.Next(ValueKey.Cut(range.To)));

    private static byte[] Max(byte[] one, byte[] other) => Bytes.Compare(one, other) > 0 ? one : other;

    private static byte[] Min(byte[] one, byte[] other) => Bytes.Compare(one, other) < 0 ? one : other;
}
