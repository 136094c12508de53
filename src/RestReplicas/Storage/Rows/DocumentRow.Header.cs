using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Rows;

internal readonly partial struct DocumentRow
{
    /// <summary>What a writer needs to know of a row. It is read without the body, and stays valid after its statement is reset.</summary>
    public readonly struct Header(SqliteStatement row)
    {
        /// <summary>The columns that the constructor reads, of <c>documents</c> or <c>versions</c>.</summary>
        public const string Columns = "number, term, idx, updated_at, hash, length(body)";

        /// <summary>The number of the first column that a query appends for its own use.</summary>
        public const int FirstAppended = 6;

        private readonly byte[] _blob = row.Blob(4).ToArray();

        public long Number { get; } = row.Long(0);

        public Position Version { get; } = new(new Term(row.Long(1)), row.Long(2));

        public long UpdatedAt { get; } = row.Long(3);

        /// <summary>The size of the body.</summary>
        public long Bytes { get; } = row.Long(5);

        public Metadata Meta => Metadata.Parse(_blob);

        public long? ExpiresAt => Meta.ExpiresAt;

        /// <summary>Runs a query for one row, and resets it. Returns null if there is no such row.</summary>
        public static Header? Find(SqliteStatement query)
        {
            Header? found = query.Step() ? new Header(query) : null;
            query.Reset();
            return found;
        }
    }
}
