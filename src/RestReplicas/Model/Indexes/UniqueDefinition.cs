using System.Buffers.Binary;

namespace RestReplicas.Model.Indexes;

/// <summary>
/// The definition of a unique index, which tells the values that a document holds. Nodes use it when they apply entries, so its results
/// must be the same in every release and runtime: <c>UniqueKeys.tsv</c> in the tests has examples that must never change.
/// </summary>
/// <param name="Paths">Paths to members of the document.</param>
/// <param name="IgnoresCase">Whether strings are equal if they differ only in case (<see cref="CaselessKey"/>).</param>
public sealed record UniqueDefinition(IndexPaths Paths, bool IgnoresCase, WhereClause Where)
{
    /// <summary>The maximum number of different values that a document holds in one index.</summary>
    public const int MaxValues = 1000;

    /// <summary>The maximum number of values that the documents of one log entry hold in all indexes.</summary>
    public const int MaxValuesInEntry = 10_000;

    /// <summary>The same for the documents that a client's entry replaces or deletes. It is more than one document can hold.</summary>
    public const int MaxFormerValuesInEntry = 30_000;

    private const char IgnoresCaseFlag = 'i';
    private const char JsonFlag = 'j';
    private const char UnicodeFlag = 'u';

    /// <summary>The collation of the level at which the index was created. The index keeps it for ever.</summary>
    public Collation Collation { get; private init; } = Collations.Newest;

    /// <summary>The form in the file.</summary>
    public string Text =>
        $"{Paths.Text}\n{Flag(IgnoresCase, IgnoresCaseFlag)}{Flag(Where.IsJson, JsonFlag)}"
        + $"{Flag(Collation == Collation.Unicode, UnicodeFlag)}\n{Where.Text}";

    /// <summary>The form in the log. It names no collation: the level at which the entry is applied decides that.</summary>
    public string LoggedText => WithCollation(Collation.ShortOffsets).Text;

    /// <summary>Whether the index has neither a filter nor a path with <c>[]</c>.</summary>
    public bool IsPlain => Where.Text == "" && !Paths.HasEach;

    /// <summary>Parses <see cref="Text"/>. Returns null if it is not valid.</summary>
    public static UniqueDefinition? Parse(string text)
    {
        if (text.Split('\n', 3) is not [var first, var flags, var last]
            || flags is not ("" or "i" or "j" or "ij" or "u" or "iu" or "ju" or "iju")
            || IndexPaths.Parse(first) is not { } paths
            || ParseWhere(last, isJson: flags.Contains(JsonFlag)) is not { } where)
        {
            return null;
        }

        var collation = flags.Contains(UnicodeFlag) ? Collation.Unicode : Collation.ShortOffsets;
        return new UniqueDefinition(paths, flags.Contains(IgnoresCaseFlag), where).WithCollation(collation);
    }

    public UniqueDefinition WithCollation(Collation collation) =>
        this with { Collation = collation, Where = Where.WithCollation(collation) };

    /// <summary>The collation does not count, so that a program can put an index of an earlier level at each start.</summary>
    public bool IsSameAs(UniqueDefinition other) =>
        Paths.Text == other.Paths.Text && IgnoresCase == other.IgnoresCase && Where.IsSameAs(other.Where);

    /// <summary>Returns the keys of the strings at the index's paths, as they are written.</summary>
    public IEnumerable<byte[]> StringsIn(ReadOnlyMemory<byte> body) =>
        from path in Paths.Paths
        from key in path.IsEach ? ValueKey.OfEach(body.Span, path) : [ValueKey.Of(body.Span, path)]
        where !ValueKey.TextOf(key).IsEmpty
        select ValueKey.OfString(ValueKey.TextOf(key));

    /// <summary>Returns the keys of the values that a document holds, each once; null if they exceed <see cref="MaxValues"/>.</summary>
    public List<UniqueKey>? KeysOf(ReadOnlySpan<byte> body) =>
        Where.Holds(new ListedDocument(id: "", version: default, updatedAt: 0, body)) ? KeysWithoutFilter(body) : [];

    /// <summary>Like <see cref="KeysOf"/>, also for a document that does not match the index's filter.</summary>
    public List<UniqueKey>? KeysWithoutFilter(ReadOnlySpan<byte> body)
    {
        var values = new List<byte[]?>[Paths.Count];
        for (var i = 0; i < values.Length; i++)
        {
            values[i] = ValuesAt(body, Paths.Paths[i]);
        }

        if (values.Any(ofPath => ofPath.TrueForAll(value => value is null)))
        {
            return [];
        }

        var elements = DifferentElements([.. values.Where(ofPath => ofPath.Count > 1)]).Take(MaxValues + 1).ToList();
        return elements.Count > MaxValues ? null : Combine(values, elements);
    }

    /// <summary>Whether a document holds a value in a plain index, and the same one after a change. This computes no hash.</summary>
    public bool KeepsValue(ReadOnlySpan<byte> before, ReadOnlySpan<byte> after)
    {
        foreach (var path in Paths.Paths)
        {
            var value = ValueKey.Of(after, path);
            if (!CanBeHeld(value) || !value.AsSpan().SequenceEqual(ValueKey.Of(before, path)))
            {
                return false;
            }
        }

        return true;
    }

    private static string Flag(bool isSet, char flag) => isSet ? flag.ToString() : "";

    private static WhereClause? ParseWhere(string text, bool isJson) =>
        isJson ? WhereClause.ParseJson(text, FilterRules.OfStoredIndex, out _) : WhereClause.Parse(text, FilterRules.OfStoredIndex, out _);

    private static bool CanBeHeld(byte[] key) =>
        (ValueKey.Kind)key[0] is ValueKey.Kind.False or ValueKey.Kind.True or ValueKey.Kind.Number or ValueKey.Kind.String;

    /// <summary>Returns the positions of the elements that have a value at each path, and differ from all before them.</summary>
    /// <param name="values">The value of each element, for each path into an array with several.</param>
    private static IEnumerable<int> DifferentElements(List<byte[]?>[] values) => values is []
        ? [0]
        : Enumerable.Range(0, values[0].Count)
            .Where(element => Array.TrueForAll(values, ofPath => ofPath[element] is not null))
            .DistinctBy(element => IndexKey.Join(values.Select(ofPath => ofPath[element]!)), ValueKey.Comparer);

    /// <summary>A key is the SHA-256 of the SHA-256s of its parts.</summary>
    private static List<UniqueKey> Combine(List<byte[]?>[] values, List<int> elements)
    {
        var keys = new List<UniqueKey>(elements.Count);
        Span<byte> hashes = stackalloc byte[values.Length * UniqueKey.Size];
        Span<byte> key = stackalloc byte[UniqueKey.Size];
        foreach (var element in elements)
        {
            for (var i = 0; i < values.Length; i++)
            {
                var isOfElement = values[i].Count > 1;
                if (isOfElement || keys.Count == 0)
                {
                    SHA256.HashData(values[i][isOfElement ? element : 0], hashes[(i * UniqueKey.Size)..]);
                }
            }

            SHA256.HashData(hashes, key);
            keys.Add(UniqueKey.Read(key));
        }

        return keys;
    }

    /// <summary>Returns the value at a path, or that of each element of its array, as <see cref="Normalize"/> does.</summary>
    private List<byte[]?> ValuesAt(ReadOnlySpan<byte> body, FieldPath path) => path.IsEach
        ? ValueKey.OfEach(body, path).ConvertAll(key => Normalize(key is [(byte)ValueKey.Kind.Array, _, ..] ? key[1..] : key))
        : [Normalize(ValueKey.Of(body, path))];

    /// <summary>Returns the form in which equal values have equal bytes; null if nobody can hold the value.</summary>
    private byte[]? Normalize(byte[] key) => (ValueKey.Kind)key[0] switch
    {
        ValueKey.Kind.String => IgnoresCase ? CaselessKey.Of(key, Collation) : InstantKey.Of(key, Collation),
        _ => CanBeHeld(key) ? key : null,
    };
}

/// <summary>The hash of a value of a unique index.</summary>
public readonly record struct UniqueKey(UInt128 First, UInt128 Last)
{
    public const int Size = SHA256.HashSizeInBytes;

    public static UniqueKey Read(ReadOnlySpan<byte> bytes) =>
        new(BinaryPrimitives.ReadUInt128BigEndian(bytes), BinaryPrimitives.ReadUInt128BigEndian(bytes[(Size / 2)..]));

    public byte[] ToBytes()
    {
        var bytes = new byte[Size];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, First);
        BinaryPrimitives.WriteUInt128BigEndian(bytes.AsSpan(Size / 2), Last);
        return bytes;
    }
}
