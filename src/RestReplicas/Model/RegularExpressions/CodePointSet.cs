using CodePointRange = (int First, int Last);

namespace RestReplicas.Model.RegularExpressions;

/// <summary>The characters that one position of a pattern accepts.</summary>
internal sealed class CodePointSet
{
    public const int MaxCodePoint = 0x10FFFF;

    public static readonly CodePointSet Digits = new([('0', '9')]);
    public static readonly CodePointSet Word = new([('0', '9'), ('A', 'Z'), ('_', '_'), ('a', 'z')]);
    public static readonly CodePointSet Dot = new CodePointSet([('\n', '\n'), ('\r', '\r'), (0x2028, 0x2029)]).Complement();

    public static readonly CodePointSet Space = new(
    [
        ('\t', '\r'), (' ', ' '), (0xA0, 0xA0), (0x1680, 0x1680), (0x2000, 0x200A), (0x2028, 0x2029), (0x202F, 0x202F), (0x205F, 0x205F),
        (0x3000, 0x3000), (0xFEFF, 0xFEFF),
    ]);

    private static readonly CodePointSet[] AsciiSingles = [.. Enumerable.Range(0, 128).Select(ascii => new CodePointSet([(ascii, ascii)]))];

    private readonly CodePointRange[] _ranges;
    private readonly ulong _lowerAscii;
    private readonly ulong _upperAscii;

    /// <param name="ranges">In any order. They may overlap.</param>
    public CodePointSet(List<CodePointRange> ranges)
    {
        _ranges = Merge(ranges);
        foreach (var (first, last) in _ranges)
        {
            for (var ascii = first; ascii <= Math.Min(last, 127); ascii++)
            {
                ref var bits = ref ascii < 64 ? ref _lowerAscii : ref _upperAscii;
                bits |= 1UL << ascii;
            }
        }
    }

    /// <summary>Sorted, and with a gap between any two.</summary>
    public ReadOnlySpan<CodePointRange> Ranges => _ranges;

    /// <summary>The approximate memory that the set needs, in bytes.</summary>
    public long Bytes => 64 + (2 * sizeof(int) * _ranges.Length);

    /// <summary>A bit for each ASCII character.</summary>
    public UInt128 AsciiBits => new(_upperAscii, _lowerAscii);

    public static CodePointSet Of(int codePoint) => codePoint < 128 ? AsciiSingles[codePoint] : new([(codePoint, codePoint)]);

    public bool Contains(int codePoint)
    {
        if ((uint)codePoint >= 128)
        {
            return IsInRanges(codePoint);
        }

        var bits = codePoint < 64 ? _lowerAscii : _upperAscii;
        return ((bits >> codePoint) & 1) != 0;
    }

    public CodePointSet Complement()
    {
        var gaps = new List<CodePointRange>(_ranges.Length + 1);
        var next = 0;
        foreach (var (first, last) in _ranges)
        {
            gaps.Add((next, first - 1));
            next = last + 1;
        }

        gaps.Add((next, MaxCodePoint));
        gaps.RemoveAll(gap => gap.First > gap.Last);
        return new(gaps);
    }

    private bool IsInRanges(int codePoint)
    {
        var low = 0;
        var high = _ranges.Length;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (_ranges[middle].Last < codePoint)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low < _ranges.Length && _ranges[low].First <= codePoint;
    }

    private static CodePointRange[] Merge(List<CodePointRange> ranges)
    {
        ranges.Sort();
        var merged = new List<CodePointRange>(ranges.Count);
        foreach (var range in ranges)
        {
            if (merged.Count > 0 && range.First <= merged[^1].Last + 1)
            {
                merged[^1] = (merged[^1].First, Math.Max(merged[^1].Last, range.Last));
            }
            else
            {
                merged.Add(range);
            }
        }

        return [.. merged];
    }
}
