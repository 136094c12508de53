using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Log;

/// <summary>
/// The outcomes of all entries that one transaction applied, stored as one row, because a row per entry would cost as much
/// as the entry itself. There is one blob per entry, in order, which is empty if the entry has no outcome.
/// </summary>
internal sealed class OutcomeRow
{
    private ByteWriter _packed = new();
    private long _first;

    /// <summary>Selects the row that contains the outcome of an index, and all later rows.</summary>
    public const string Query = "SELECT last, first, outcomes FROM outcomes WHERE last >= @index ORDER BY last";

    /// <summary>The index of the first entry in the current row of <see cref="Query"/>.</summary>
    public static long FirstIndexOf(SqliteStatement row) => row.Long(1);

    public void Begin(long first)
    {
        _first = first;
        _packed = new ByteWriter(1024);
    }

    /// <param name="encoded">The encoded outcome; empty if the entry has none.</param>
    public void Add(ReadOnlySpan<byte> encoded) => _packed.Blob(encoded);

    /// <param name="insert">A statement with the parameters last, first and outcomes.</param>
    public void Write(SqliteStatement insert, long last) => insert.Bind(1, last).Bind(2, _first).Bind(3, _packed.Written.Span).Run();

    /// <summary>
    /// Decodes the current row of <see cref="Query"/>. Throws <see cref="InvariantBrokenException"/> for malformed bytes.
    /// </summary>
    public static void Read(SqliteStatement row, Dictionary<long, Outcome> into)
    {
        var packed = new ByteReader(row.Blob(2).ToArray());
        for (var index = FirstIndexOf(row); !packed.AtEnd; index++)
        {
            if (packed.Blob() is { IsEmpty: false } encoded)
            {
                into[index] = OutcomeCodec.Decode(encoded);
            }
        }
    }
}
