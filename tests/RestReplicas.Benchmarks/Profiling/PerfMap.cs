namespace RestReplicas.Benchmarks.Profiling;

/// <summary>Where the JIT has put which function: lines of start, length (both hexadecimal) and name.</summary>
internal sealed class PerfMap
{
    private readonly List<(long From, long To, string Name)> _all;
    private readonly List<long> _starts;

    public PerfMap(int process)
    {
        _all = [.. File.ReadLines(FileOf(process))
            .Select(l => l.Split(' ', 3))
            .Where(p => p.Length == 3)
            .Select(p => (From: Convert.ToInt64(p[0], 16), Size: Convert.ToInt64(p[1], 16), Name: p[2]))
            .Select(p => (p.From, p.From + p.Size, p.Name))
            .OrderBy(p => p.From)];
        _starts = _all.ConvertAll(p => p.From);
    }

    public static string FileOf(int process) => string.Create(CultureInfo.InvariantCulture, $"/tmp/perf-{process}.map");

    /// <returns>Null: not compiled by the JIT.</returns>
    public string? Function(long address)
    {
        var found = _starts.BinarySearch(address);
        var last = found >= 0 ? found : ~found - 1; // that starts at the address or before it
        return last >= 0 && address < _all[last].To ? Names.Short(_all[last].Name) : null;
    }
}
