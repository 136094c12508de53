using RestReplicas.Storage.Disk;

namespace RestReplicas.Storage.Rows;

internal readonly partial struct DocumentRow
{
    /// <summary>What a writer needs to know of a row. It is read without the body, and stays valid after its statement is reset.</summary>
    /// <param name="Bytes">The size of the body.</param>
    public readonly record struct Header(long Number, Position Version, UInt128 Hash, long? ExpiresAt, byte[] Trail, long Bytes)
    {
        /// <summary>The columns that <see cref="Read"/> needs, of <c>documents</c> or <c>versions</c>.</summary>
        public const string Columns = "number, term, idx, hash, length(body)";

        /// <summary>The number of the first column that a query appends for its own use.</summary>
        public const int AppendedColumn = 5;

        public static Header Read(SqliteStatement row)
        {
            var version = new Position(new Term(row.Long(1)), row.Long(2));
            var blob = row.Blob(3);
            return new(row.Long(0), version, HashOf(blob), ExpiryOf(blob), TrailOf(blob).ToArray(), Bytes: row.Long(4));
        }

        /// <summary>Runs a query for one row, and resets it. Returns null if there is no such row.</summary>
        public static Header? Find(SqliteStatement query)
        {
            Header? found = query.Step() ? Read(query) : null;
            query.Reset();
            return found;
        }
    }
}
