using Dapper;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Idempotency;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.State;

/// <summary>
/// Reads all rows once, table by table in the order of row numbers, and sums up their hashes. The sum covers the rows up to the last one
/// read, and is updated when they change.
/// </summary>
internal sealed class StateCheckPass : IDisposable
{
    /// <summary>Approximate size of a row without its body, in bytes.</summary>
    private const int RowOverhead = 256;

    private readonly SqliteConnection _connection;
    private readonly SqliteStatement _begin;
    private readonly SqliteStatement _end;
    private readonly SqliteStatement _applied;
    private readonly SqliteStatement _byName;
    private readonly List<(StateTable Table, SqliteStatement Rows)> _tables = [];
    private (DigestTable Table, long Row) _last;
    private UInt128 _sum;

    public StateCheckPass(SqliteConnection connection)
    {
        _connection = connection;
        _begin = new(connection, "BEGIN");
        _end = new(connection, "COMMIT");
        _applied = new(connection, "SELECT idx, digest FROM applied");
        _byName = new(connection, "SELECT number FROM documents WHERE collection = ?1 AND id = ?2");
        Reset();
    }

    public bool IsDone { get; private set; }

    public bool IsResumed { get; private set; }

    /// <summary>Checks every document against the indexes; null to skip this.</summary>
    public IndexChecker? Indexes { get; init; }

    /// <summary>Collects the documents' names; null to look up each in the index on names.</summary>
    public NameIndexSum? Names { get; init; }

    /// <summary>The last row that was read.</summary>
    public (DigestTable Table, long Row) Last => _last;

    /// <summary>Returns about the sum of all results of <see cref="Advance"/>, or more.</summary>
    public long EstimateBytes() =>
        DatabaseSize.Of(_connection).Used
        + (RowOverhead * _connection.QuerySingle<long>("SELECT ifnull(sum(documents), 0) FROM collections"));

    /// <summary>Continues the pass of an earlier process. The sum of its rows is unknown, so this pass compares no digest.</summary>
    public void ResumeAfter((DigestTable Table, long Row) last)
    {
        AddNewTables();
        if ((int)last.Table < _tables.Count)
        {
            _last = last;
            IsResumed = true;
        }
    }

    /// <summary>Reads about <paramref name="bytes"/> more, and returns how many. Throws <see cref="DamagedStateException"/>.</summary>
    /// <param name="differences">
    /// Returns the changes up to an index since the last call; null if some are unknown, so that the pass must restart.
    /// </param>
    public long Advance(long bytes, Func<long, List<RowChange>?> differences)
    {
        _begin.Run();
        try
        {
            var read = ReadNext(bytes, differences);
            _end.Run();
            return read;
        }
        catch
        {
            _ = sqlite3_exec(_connection.Handle, "ROLLBACK");
            throw;
        }
    }

    public void Dispose()
    {
        foreach (var statement in (SqliteStatement[])[_begin, _end, _applied, _byName, .. _tables.Select(table => table.Rows)])
        {
            statement.Dispose();
        }
    }

    private long ReadNext(long bytes, Func<long, List<RowChange>?> differences)
    {
        _applied.Step();
        var index = _applied.Long(0);
        var digest = _applied.Sum(1);
        _applied.Reset();
        long read = 0;
        if ((IsResumed ? [] : differences(index)) is not { } changes)
        {
            Reset();
        }
        else if (!IsDone)
        {
            // Changes to rows that were not read yet are not added: these rows will be read with the changes.
            foreach (var change in changes.Where(c => (c.Table, c.Row).CompareTo(_last) <= 0))
            {
                _sum += change.Hash;
            }

            AddNewTables();
            Indexes?.Begin();
            read = Read(bytes);
            if (IsDone)
            {
                CheckThatNoRowIsMissing(index, digest);
            }
        }

        return read;
    }

    private void CheckThatNoRowIsMissing(long index, UInt128 digest)
    {
        if (_sum != digest && !IsResumed)
        {
            throw new DamagedStateException($"The sum of all row hashes differs from the digest of the state at index {index}.");
        }

        SavedKeys.Check(_connection);
    }

    /// <summary>Adds the tables of a new level to the pass, because the cluster's level may rise during a pass.</summary>
    private void AddNewTables()
    {
        foreach (var table in StateTable.Of(FileFormat.Of(_connection)).Skip(_tables.Count))
        {
            _tables.Add((table, new SqliteStatement(_connection, $"{table.Rows} WHERE {table.Number} > ?1 ORDER BY {table.Number}")));
        }
    }

    private void Reset()
    {
        _last = (DigestTable.Documents, long.MinValue);
        _sum = UInt128.Zero;
    }

    private long Read(long bytes)
    {
        long read = 0;
        while (!IsDone && read < bytes)
        {
            var current = _last.Table;
            var (table, rows) = _tables[(int)current];
            rows.Bind(1, _last.Row);
            while (read < bytes && rows.Step())
            {
                var row = table.Check(rows);
                _sum += row.Hash;
                if (current == DigestTable.Documents)
                {
                    CheckIndexes(new DocumentRow(rows));
                }

                read += row.Bytes + RowOverhead;
                _last = (current, row.Number);
            }

            rows.Reset();
            if (read < bytes)
            {
                // Rows inserted into this table from now on count as read, so their changes are added.
                IsDone = (int)current == _tables.Count - 1;
                _last = IsDone ? (current, long.MaxValue) : (current + 1, long.MinValue);
            }
        }

        return read;
    }

    private void CheckIndexes(DocumentRow row)
    {
        var collection = StateTable.CollectionOf(row);
        var document = row.ToListed();
        if (Names is null)
        {
            LookUp(collection, document.Id, row.Number);
        }
        else
        {
            Names.Add(collection, document.Id, row.Number);
        }

        Indexes?.Check(collection, row.Number, document);
    }

    /// <summary>Checks that the index on names contains a document, because readers find documents by name.</summary>
    private void LookUp(string collection, string id, long number)
    {
        var isFound = _byName.Bind(1, collection).Bind(2, id).Step() && _byName.Long(0) == number;
        _byName.Reset();
        if (!isFound)
        {
            throw new DamagedStateException($"The document {collection}/{id} is missing in the index on names.");
        }
    }
}
