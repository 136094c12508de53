using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Queries;

/// <summary>Consecutive rows of the table <c>documents</c>, by id or by number. A closed set.</summary>
internal abstract record ScanRange(string Collection)
{
    /// <summary>Returns a statement that steps through the rows. Rows of other collections are among them (<see cref="Has"/>).</summary>
    public abstract SqliteStatement Open(SqliteConnection connection);

    /// <summary>Whether a row of <see cref="Open"/> belongs to the collection.</summary>
    public virtual bool Has(DocumentRow row) => true;

    /// <summary>Returns the part of the range that follows one of its rows.</summary>
    public abstract ScanRange After(DocumentRow row);

    /// <summary>Splits off about the given number of rows, without reading documents. The remainder is null if there are no more.</summary>
    public abstract (ScanRange First, ScanRange? Remainder) Split(SqliteConnection connection, int rows);

    /// <param name="From">The lowest id, in UTF-8.</param>
    /// <param name="To">The id before which the range ends.</param>
    public sealed record OfIds(string Collection, byte[] From, byte[] To, bool IsDescending) : ScanRange(Collection)
    {
        internal const string Upwards = $"SELECT {DocumentRow.Present} {InOrder}";
        internal const string Downwards = $"{Upwards} DESC";

        private const string SkipUpwards = $"SELECT d.id {InOrder} LIMIT 1 OFFSET ?4";
        private const string SkipDownwards = $"SELECT d.id {InOrder} DESC LIMIT 1 OFFSET ?4";
        private const string InOrder =
            "FROM documents d WHERE d.collection = ?1 AND d.id >= CAST(?2 AS TEXT) AND d.id < CAST(?3 AS TEXT) ORDER BY d.id";

        public override SqliteStatement Open(SqliteConnection connection) => Bind(connection.Rent(IsDescending ? Downwards : Upwards));

        public override ScanRange After(DocumentRow row)
        {
            var id = Encoding.UTF8.GetBytes(row.Id);
            return IsDescending ? this with { To = id } : this with { From = ValueKey.Next(id) };
        }

        public override (ScanRange First, ScanRange? Remainder) Split(SqliteConnection connection, int rows)
        {
            using var skip = Bind(connection.Rent(IsDescending ? SkipDownwards : SkipUpwards));
            if (!skip.Bind(4, rows).Step())
            {
                return (this, null);
            }

            var lower = this with { To = skip.Blob(0).ToArray() };
            var upper = this with { From = lower.To };
            return IsDescending ? (upper, lower) : (lower, upper);
        }

        private SqliteStatement Bind(SqliteStatement statement) => statement.Bind(1, Collection).Bind(2, From).Bind(3, To);
    }

    /// <summary>The table's own order, in which each page is read once.</summary>
    /// <param name="To">The number before which the range ends.</param>
    public sealed record OfNumbers(string Collection, long From, long To, bool IsDescending) : ScanRange(Collection)
    {
        internal const string Upwards =
            $"SELECT {DocumentRow.PresentInCollection} FROM documents d WHERE d.number >= ?2 AND d.number < ?3 ORDER BY d.number";

        private const string Downwards = $"{Upwards} DESC";

        public long Length => To - From;

        public static OfNumbers OfTable(SqliteConnection connection, string collection)
        {
            using var ends = connection.Rent("SELECT (SELECT min(number) FROM documents), (SELECT max(number) FROM documents)");
            ends.Step();
            return new(collection, From: ends.Long(0), To: ends.Long(1) + 1, IsDescending: false);
        }

        public override SqliteStatement Open(SqliteConnection connection) =>
            connection.Rent(IsDescending ? Downwards : Upwards).Bind(1, Collection).Bind(2, From).Bind(3, To);

        public override bool Has(DocumentRow row) => !row.Body.IsEmpty;

        public override ScanRange After(DocumentRow row) =>
            IsDescending ? this with { To = row.Number } : this with { From = row.Number + 1 };

        public override (ScanRange First, ScanRange? Remainder) Split(SqliteConnection connection, int rows)
        {
            if (Length <= rows)
            {
                return (this, null);
            }

            var lower = this with { To = IsDescending ? To - rows : From + rows };
            var upper = this with { From = lower.To };
            return IsDescending ? (upper, lower) : (lower, upper);
        }
    }
}
