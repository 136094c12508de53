using Dapper;

namespace RestReplicas.Storage.Reader;

/// <summary>Reads the saved log, including entries that are not applied. Can be used from any thread, concurrently with writes.</summary>
public sealed class LogReader
{
    private readonly ReadConnectionPool _readers;

    internal LogReader(ReadConnectionPool readers) => _readers = readers;

    /// <summary>
    /// Reads consecutive entries from <paramref name="first"/> to <paramref name="last"/>: as many as fit in <paramref name="maxBytes"/> of
    /// payload, but at least one if it exists. Throws <see cref="DamagedEntryException"/> for an entry that does not match its checksum.
    /// </summary>
    public IReadOnlyList<Entry> ReadEntries(long first, long last, int maxBytes) =>
        _readers.Use(reader => reader.Entries.Read(first, last, maxBytes));

    /// <summary>The position of the entry at an index of the log.</summary>
    public Position PositionAt(long index) => _readers.Use(reader =>
    {
        var term = reader.Connection.QueryFirstOrDefault<long>(
            "SELECT term FROM terms WHERE first <= @index ORDER BY first DESC LIMIT 1", new { index });
        return new Position(new Term(term), index);
    });

    /// <summary>
    /// The position of the applied entry at an index, and its timestamp unless it is trimmed or damaged. Null if it is not applied.
    /// </summary>
    public (Position Position, long? Timestamp)? AppliedEntryAt(long index) => _readers.Use<(Position, long?)?>(reader =>
    {
        var (term, baseTimestamp) = reader.Connection.QuerySingle<(long?, long?)>(
            """
            SELECT
                (SELECT term FROM terms WHERE first <= @index AND @index <= (SELECT idx FROM applied) ORDER BY first DESC LIMIT 1),
                (SELECT timestamp FROM base WHERE idx = @index)
            """,
            new { index });
        return term is { } known ? (new(new(known), index), baseTimestamp ?? reader.Entries.ReadIntact(index)?.Timestamp) : null;
    });

    /// <summary>The first index that the log has, including entries that are kept only for the archive.</summary>
    public long FirstEntry() => _readers.Use(reader => reader.Connection.QuerySingle<long>("SELECT idx + 1 FROM base"));
}
