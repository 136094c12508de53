namespace RestReplicas.Model.Values;

/// <summary>A document, as filters, sorts and indexes see it.</summary>
/// <param name="updatedAt">Unix milliseconds.</param>
public readonly ref struct ListedDocument(string id, Position version, long updatedAt, ReadOnlySpan<byte> body)
{
    /// <summary>
    /// The maximum size of an array for which an index has a key for each member. A larger array has a single key,
    /// <see cref="ValueKey.ManyMembers"/>, so that a write adds few keys. Every filter that uses the index also reads
    /// the documents with this key.
    /// </summary>
    private const int MaxMembers = 32;

    /// <summary>So much of a text is folded for its key, which is far shorter.</summary>
    private const int MaxFoldedBytes = 16 * ValueKey.MaxLength;

    private readonly ReadOnlySpan<byte> _body = body;

    public string Id => id;

    public Position Version => version;

    public long UpdatedAt => updatedAt;

    public ReadOnlySpan<byte> Body => _body;

    /// <summary>Who wrote the version, in UTF-8; empty if that is unknown.</summary>
    public ReadOnlySpan<byte> Author { get; init; }

    /// <summary>The key of the value at a path.</summary>
    public byte[] KeyAt(FieldPath path) => path switch
    {
        { Names.Count: > 0 } => ValueKey.Of(_body, path),
        _ when path == FieldPath.Id => ValueKey.OfString(Encoding.UTF8.GetBytes(id)),
        _ when path == FieldPath.Version => ValueKey.OfVersion(version),
        _ when path == FieldPath.UpdatedBy => Author.IsEmpty ? [(byte)ValueKey.Kind.Missing] : ValueKey.OfString(Author),
        _ => ValueKey.OfTime(updatedAt),
    };

    /// <summary>The number at a path, as it was written; empty if there is none.</summary>
    public ReadOnlySpan<byte> NumberAt(FieldPath path) => path.Names.Count > 0 ? ValueKey.NumberAt(_body, path) : default;

    /// <summary>The keys of the members of the array at a path (<see cref="FieldPath.IsEach"/>).</summary>
    public List<byte[]> KeysAt(FieldPath path) => ValueKey.OfEach(_body, path);

    /// <summary>The key by which the document is sorted.</summary>
    public byte[] SortKeyAt(FieldPath path, Collation collation)
    {
        var key = KeyAt(path);
        if (key is [(byte)ValueKey.Kind.Missing] && collation >= Collation.Unicode && ArrayCrossing.IsIn(_body, path))
        {
            return ValueKey.InArray;
        }

        if (path.IsFolded && key is [(byte)ValueKey.Kind.String, ..])
        {
            return ValueKey.Cut(ValueKey.OfString(FoldedText.Of(key.AsSpan(1, Math.Min(key.Length - 1, MaxFoldedBytes)))));
        }

        return ValueKey.Cut(path.Names.Count > 0 ? InstantKey.Of(key, collation) : key);
    }

    /// <summary>The keys that an index has for a path of the document: one, or one for each member of an array, in their order.</summary>
    public IReadOnlyList<byte[]> IndexKeys(FieldPath path, Collation collation)
    {
        if (!path.IsEach)
        {
            return [SortKeyAt(path, collation)];
        }

        var keys = ValueKey.OfEach(_body, path, MaxMembers + 1);
        if (keys.Count > MaxMembers)
        {
            return [ValueKey.ManyMembers];
        }

        if (collation >= Collation.Unicode)
        {
            ArrayCrossing.MarkIn(keys, _body, path);
        }

        return keys.ConvertAll(key => ValueKey.Cut(InstantKey.Of(key, collation)));
    }
}
