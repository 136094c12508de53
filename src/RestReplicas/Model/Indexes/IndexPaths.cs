namespace RestReplicas.Model.Indexes;

/// <summary>The paths of an index. An entry's key has a part for each path (<see cref="IndexKey"/>).</summary>
public sealed class IndexPaths
{
    public const int MaxPaths = QueryOrder.MaxPaths;

    private const int MaxName = 64;

    private IndexPaths(IReadOnlyList<FieldPath> paths)
    {
        Paths = paths;
        Text = string.Join(',', paths.Select(path => path.Text));
        HasEach = paths.Any(path => path.IsEach);
    }

    public IReadOnlyList<FieldPath> Paths { get; }

    public int Count => Paths.Count;

    /// <summary>The canonical texts of the paths, separated by commas. This is the form in the log and in the file.</summary>
    public string Text { get; }

    /// <summary>Whether a path leads to each element of an array, so that a document can have several entries.</summary>
    public bool HasEach { get; }

    /// <summary>Whether a path leads through a field, which could hold an array.</summary>
    public bool IsNested => Paths.Any(ArrayCrossing.IsPossible);

    /// <summary>Returns null if an index cannot have these paths; <paramref name="error"/> says why.</summary>
    public static IndexPaths? Of(IReadOnlyList<FieldPath> paths, out string error)
    {
        error = paths switch
        {
            { Count: 0 or > MaxPaths } => $"An index has 1 to {MaxPaths} paths.",
            _ when paths.Distinct().Count() < paths.Count => "An index names each path once.",
            _ when paths.Where(path => path.IsEach).DistinctBy(path => path.Array).Count() > 1 =>
                "The paths of an index lead into one array at most, as lines[].sku and lines[].size do.",
            _ => "",
        };
        return error.Length == 0 ? new IndexPaths(paths) : null;
    }

    /// <summary>Parses <see cref="Text"/>. Returns null if it is not valid.</summary>
    public static IndexPaths? Parse(string text)
    {
        var paths = FieldPath.SplitList(text).Select(path => FieldPath.ParseAnyLength(path, out _)).ToList();
        return paths.Contains(null) ? null : Of(paths!, out _);
    }

    /// <summary>A name for the index: <c>by-customer-country</c>.</summary>
    public string SuggestName()
    {
        var words = new string([.. Text.Select(c => char.IsAsciiLetterOrDigit(c) ? c : ' ')])
            .Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var name = string.Join('-', words.Prepend("by"));
        return name.Length > MaxName ? name[..MaxName] : name;
    }

    /// <summary>The keys under which the index has the document: one, or one for each member of the array.</summary>
    public IReadOnlyList<byte[]> KeysOf(in ListedDocument document, Collation collation)
    {
        if (!HasEach)
        {
            return [OnlyKeyOf(document, collation)];
        }

        var values = new IReadOnlyList<byte[]>[Count];
        for (var part = 0; part < Count; part++)
        {
            values[part] = document.IndexKeys(Paths[part], collation);
        }

        var keys = new List<byte[]>();
        var members = values.Max(ofPath => ofPath.Count);
        for (var member = 0; member < members; member++)
        {
            byte[] key = [];
            for (var part = 0; part < Count; part++)
            {
                key = Append(key, part, values[part][Paths[part].IsEach ? member : 0]);
            }

            keys.Add(key);
        }

        return keys is [_] ? keys : [.. keys.Distinct(ValueKey.Comparer)];
    }

    /// <summary>The keys of a document in all collations. An index that is being converted has it under some of them.</summary>
    public IReadOnlyList<byte[]> KeysInAnyCollation(in ListedDocument document)
    {
        var keys = new HashSet<byte[]>(ValueKey.Comparer);
        foreach (var collation in Collations.All)
        {
            keys.UnionWith(KeysOf(document, collation));
        }

        return [.. keys];
    }

    /// <summary>Whether a document has an array on the way of one of the paths (<see cref="ArrayCrossing"/>).</summary>
    public bool CrossArrayIn(ReadOnlySpan<byte> body)
    {
        for (var part = 0; part < Count; part++)
        {
            if (ArrayCrossing.IsIn(body, Paths[part]))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether two bodies have the same text at all paths, and so the same keys. False for metadata or damaged JSON.</summary>
    public bool AreWrittenAlike(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other)
    {
        try
        {
            for (var part = 0; part < Count; part++)
            {
                var path = Paths[part].IsEach ? Paths[part].Array : Paths[part];
                var text = path.IsMetadata ? [] : path.TextIn(one);
                if (path.IsMetadata || !text.SequenceEqual(path.TextIn(other)))
                {
                    return false;
                }

                if (text.IsEmpty && ArrayCrossing.IsIn(one, path) != ArrayCrossing.IsIn(other, path))
                {
                    return false;
                }
            }

            return true;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return false;
        }
    }

    /// <summary>Returns each prefix with each value appended.</summary>
    public List<byte[]> Append(IReadOnlyList<byte[]> prefixes, int part, IReadOnlyList<byte[]> values)
    {
        var keys = new List<byte[]>(prefixes.Count * values.Count);
        foreach (var prefix in prefixes)
        {
            foreach (var value in values)
            {
                keys.Add(Append(prefix, part, value));
            }
        }

        return keys;
    }

    /// <summary>Appends a part to the parts before it.</summary>
    /// <param name="part">The number of the path, from 0.</param>
    /// <param name="value">The key of the value at that path.</param>
    public byte[] Append(byte[] prefix, int part, byte[] value) =>
        IsLast(part) ? [.. prefix, .. value] : [.. prefix, .. IndexKey.Escape(value), .. IndexKey.Separator];

    /// <summary>Returns the keys that begin with a prefix, and whose next part is in a range of values.</summary>
    public KeyRange Within(byte[] prefix, int part, KeyRange values) => IsLast(part)
        ? new([.. prefix, .. values.From], [.. prefix, .. values.To])
        : new([.. prefix, .. IndexKey.Escape(values.From)], [.. prefix, .. IndexKey.Escape(values.To)]);

    /// <summary>Returns the key of the value that an entry's key has for a path.</summary>
    public ReadOnlySpan<byte> ValueIn(ReadOnlySpan<byte> key, int part)
    {
        var rest = IndexKey.SkipParts(key, part);
        return IsLast(part) ? rest : IndexKey.FirstPart(rest);
    }

    public override string ToString() => Text;

    private byte[] OnlyKeyOf(in ListedDocument document, Collation collation)
    {
        var key = document.SortKeyAt(Paths[^1], collation);
        for (var part = Count - 2; part >= 0; part--)
        {
            key = [.. IndexKey.Escape(document.SortKeyAt(Paths[part], collation)), .. IndexKey.Separator, .. key];
        }

        return key;
    }

    private bool IsLast(int part) => part == Count - 1;
}
