using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Rows;

/// <summary>
/// A stored version of a document: a row of the table <c>documents</c>, or of <c>versions</c> if it is a former one. Only this type reads
/// their columns. A query names its table <c>d</c>, and begins with one of the lists of columns below. The row is valid until its statement
/// takes the next step.
/// </summary>
internal readonly partial struct DocumentRow(SqliteStatement statement)
{
    /// <summary>The columns of a row of <c>documents</c>.</summary>
    public const string Present = $"{Shared}, FALSE, NULL, NULL, NULL";

    /// <summary>Like <see cref="Present"/>, but the body is read only if the row's collection is the first parameter.</summary>
    public const string PresentInCollection = $"{BeforeBody}, CASE d.collection WHEN ?1 THEN d.body END, FALSE, NULL, NULL, NULL";

    /// <summary>
    /// The columns of a row of <c>documents</c>, for reading the history: its version has ended if its collection was emptied.
    /// </summary>
    public const string PresentWithEnd = $"{Shared}, FALSE, (SELECT idx {Emptying}), (SELECT timestamp {Emptying}), NULL";

    /// <summary>The columns of a row of <c>versions</c>.</summary>
    public const string Former = $"{Shared}, TRUE, d.until, d.ended_at, d.deleted_at";

    /// <summary>The number of the first column that a query appends for its own use.</summary>
    public const int FirstAppended = (int)Column.DeletedAt + 1;

    private const string BeforeBody = "d.number, d.id, d.term, d.idx, d.updated_at, d.hash";
    private const string Shared = $"{BeforeBody}, d.body";
    private const string Emptying = "FROM emptied WHERE collection = d.collection AND idx > d.idx ORDER BY idx LIMIT 1";

    private enum Column
    {
        Number,
        Id,
        Term,
        Index,
        UpdatedAt,
        Hash,
        Body,
        IsFormer,
        EndIndex,
        EndedAt,
        DeletedAt,
    }

    /// <summary>The statement, for the columns that its query appends.</summary>
    public SqliteStatement Statement => statement;

    /// <summary>False if an outer join found no row.</summary>
    public bool Exists => !statement.IsNull((int)Column.Number);

    /// <summary>The number of the row in its table.</summary>
    public long Number => Long(Column.Number);

    public RowAddress Address => new(Number, IsFormer: Long(Column.IsFormer) != 0);

    public string Id => statement.Text((int)Column.Id);

    /// <summary>The position of the entry that wrote the body.</summary>
    public Position Version => new(new Term(Long(Column.Term)), Long(Column.Index));

    /// <summary>That entry's timestamp, in Unix milliseconds.</summary>
    public long UpdatedAt => Long(Column.UpdatedAt);

    public ReadOnlySpan<byte> Body => statement.Blob((int)Column.Body);

    public Metadata Meta => Metadata.Parse(statement.Blob((int)Column.Hash));

    /// <summary>The entry that replaced or removed the version, or emptied its collection; null if there is none.</summary>
    public LogPoint? End => OptionalLong(Column.EndIndex) is { } index ? new LogPoint(index, Long(Column.EndedAt)) : null;

    /// <summary>Whether no stored version follows, and the document was removed or its collection emptied.</summary>
    public bool IsLastOfGoneDocument => Address.IsFormer ? OptionalLong(Column.DeletedAt) is not null : End is not null;

    public bool HasId(ReadOnlySpan<byte> utf8) => statement.Blob((int)Column.Id).SequenceEqual(utf8);

    /// <summary>Returns whether this was the document's version just before the entry with this index was applied.</summary>
    public bool ExistedBefore(long index) => Long(Column.Index) < index && index <= (End?.Index ?? long.MaxValue);

    /// <summary>Returns whether this is the last stored version of a document that has expired, and was not deleted before.</summary>
    public bool EndsInExpiry(long now)
    {
        var metadata = Meta;
        if (!Address.IsFormer)
        {
            return metadata.ExpiresAt <= (End?.Time ?? now);
        }

        // Below ClusterLevel.ExactUndo, it was not recorded what became of later versions that were not stored.
        var isUnknown = metadata.LastChange is null && OptionalLong(Column.DeletedAt) > Long(Column.EndedAt);
        return isUnknown ? metadata.ExpiresAt <= now : metadata.HasExpired;
    }

    /// <summary>Returns the last change of the document. This must be its last stored version.</summary>
    public LastChange ReadLastChange()
    {
        if (!Address.IsFormer)
        {
            var wasEmptied = End is { } emptying && !EndsInExpiry(emptying.Time);
            return wasEmptied ? new(End!.Value.Index, End.Value.Time) : new(Version.Index, UpdatedAt);
        }

        return ReadLastChange(Long(Column.DeletedAt));
    }

    /// <summary>Returns the last change of the life whose last stored version this is.</summary>
    /// <param name="time">The time of that change, which the row has only as long as no other life follows.</param>
    public LastChange ReadLastChange(long time)
    {
        long? ownEnd = time == Long(Column.EndedAt) ? Long(Column.EndIndex) : null;
        return new(Meta.LastChange ?? ownEnd, time);
    }

    /// <summary>
    /// Throws <see cref="DamagedStateException"/> or <see cref="DamagedVersionException"/> if the row does not match its hash.
    /// </summary>
    /// <param name="document">The result of <see cref="ToListed()"/>.</param>
    public void Verify(string collection, in ListedDocument document)
    {
        if (MatchesHash(collection, document))
        {
            return;
        }

        if (Address.IsFormer)
        {
            throw new DamagedVersionException(collection, VersionTrail.IndexOf(Number));
        }

        throw DamageEvidence.Document(collection, document.Id);
    }

    /// <param name="document">The result of <see cref="ToListed()"/>.</param>
    public bool MatchesHash(string collection, in ListedDocument document)
    {
        var metadata = Meta;
        return RowHash.OfDocument(collection, document, metadata.ExpiresAt, metadata.IsCreation) == metadata.Hash;
    }

    /// <summary>Returns the document as filters, sorts and indexes see it, without a copy of its body.</summary>
    public ListedDocument ToListed() => ToListed(Id);

    /// <param name="id">The id by which the row was found.</param>
    public ListedDocument ToListed(string id) => new(id, Version, UpdatedAt, Body) { Author = Meta.Author };

    /// <summary>Like <see cref="ToListed()"/>, but quicker, for a caller that looks at nothing but the body.</summary>
    public ListedDocument ToBodyOnly() => new(id: "", default, updatedAt: 0, Body);

    /// <summary>Copies the document out of the row.</summary>
    /// <param name="document">The result of <see cref="ToListed()"/>.</param>
    public StoredDocument ToDocument(in ListedDocument document)
    {
        var metadata = Meta;
        return new(document.Id, document.Version, document.UpdatedAt, document.Body.ToArray())
        {
            ExpiresAt = metadata.ExpiresAt,
            UpdatedBy = NameOf(metadata.Author),
            IsCreation = metadata.IsCreation,
            End = End,
            DeletedBy = NameOf(metadata.DeletedBy),
        };
    }

    private static string? NameOf(ReadOnlySpan<byte> utf8) => utf8.IsEmpty ? null : Encoding.UTF8.GetString(utf8);

    private long Long(Column column) => statement.Long((int)column);

    private long? OptionalLong(Column column) => statement.IsNull((int)column) ? null : Long(column);
}

/// <summary>Where a <see cref="DocumentRow"/> is stored.</summary>
/// <param name="IsFormer">True for a row of <c>versions</c>, false for one of <c>documents</c>.</param>
internal readonly record struct RowAddress(long Number, bool IsFormer)
{
    public static RowAddress OfPresent(long number) => new(number, IsFormer: false);

    public static RowAddress OfFormer(long number) => new(number, IsFormer: true);
}
