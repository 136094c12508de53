using Dapper;
using RestReplicas.Common;
using RestReplicas.Storage.Files;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.State;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.Snapshots;

/// <summary>Snapshots are databases with committed state only: <c>node</c> is empty, and the log ends at the applied entry.</summary>
internal static class SnapshotFile
{
    /// <summary>SQLite's check of the pages reads a file twice, and the check of the rows once more.</summary>
    private const int PassesOfCheck = 3;

    /// <summary>With reads of this size, a cloud's disk is limited by its bytes, not by its operations.</summary>
    private const int CheckedChunkBytes = 64 << 10;

    /// <summary>Turns a copy into a snapshot: deletes the disk id, term and vote, and the entries that are not applied.</summary>
    public static void Strip(string file) => DurableFile.Edit(file, () =>
    {
        // No journal is needed, because the file is deleted if this fails. Deleted data is overwritten.
        using var connection = SqliteConnections.OpenScratch(file);
        connection.Run("""
            PRAGMA secure_delete = ON;
            BEGIN;
            DELETE FROM node;
            DELETE FROM log WHERE idx > (SELECT idx FROM applied);
            DELETE FROM outcomes WHERE last > (SELECT idx FROM applied);
            DELETE FROM terms WHERE first > (SELECT idx FROM applied);
            COMMIT;
            """);
    });

    /// <summary>Throws <see cref="InvalidDataException"/> if the file is damaged, or is not the expected snapshot.</summary>
    public static StoredLog Check(string file, Snapshot? expected = null, CopyRun? run = null) =>
        Read(file, expected, connection => WatchCheck(connection, run ?? new CopyRun(), () => CheckContent(connection)));

    /// <summary>Like <see cref="Check"/>, for a snapshot that its sender has checked. The checksum shows any change.</summary>
    public static StoredLog CheckReceived(string file, Snapshot expected, CopyRun run) =>
        CheckReceived(file, expected.Checksum, run, expected);

    /// <inheritdoc cref="CheckReceived(string, Snapshot, CopyRun)"/>
    public static StoredLog CheckReceived(string file, string checksum, CopyRun run, Snapshot? expected = null) =>
        Checksum(file, run) == checksum
            ? Read(file, expected, check: _ => { })
            : throw new InvalidDataException("The checksum of the snapshot differs.");

    /// <summary>Runs the checks of a database's pages and rows as a step of a copy.</summary>
    public static void WatchCheck(SqliteConnection connection, CopyRun run, Action check)
    {
        var pageSize = connection.QuerySingle<long>("PRAGMA page_size");
        run.Begin(CopySteps.Checking, PassesOfCheck * DatabaseSize.Of(connection).Used);
        run.Watch(connection, BytesRead, check);

        long BytesRead()
        {
            _ = sqlite3_db_status(connection.Handle, SQLITE_DBSTATUS_CACHE_MISS, out var pages, out _, resetFlg: 0);
            return pages * pageSize;
        }
    }

    /// <summary>Checks the structure of a database that nobody writes. SQLite walks each tree from its last page to its first.</summary>
    public static void CheckPages(SqliteConnection connection)
    {
        using var readAhead = new ReadAhead(connection, CheckedChunkBytes);
        readAhead.Begin();
        var result = connection.QueryFirst<string>("PRAGMA quick_check(1)");
        Require(result == "ok", result);
    }

    /// <summary>
    /// Checks all rows of an idle file against their hashes, and the hashes against the digest. Throws <see cref="DamagedStateException"/>.
    /// </summary>
    public static void CheckRows(SqliteConnection connection)
    {
        using var readAhead = new ReadAhead(connection, CheckedChunkBytes);
        readAhead.Begin();
        var names = new NameIndexSum();
        ReadAll(names);
        if (!names.MatchesIndex(connection))
        {
            ReadAll(sum: null); // to name a document that is missing
            throw new DamagedStateException("The index on names does not match the documents.");
        }

        void ReadAll(NameIndexSum? sum)
        {
            using var pass = new StateCheckPass(connection) { Names = sum };
            while (!pass.IsDone)
            {
                pass.Advance(long.MaxValue, _ => []);
            }
        }
    }

    /// <summary>SHA-256, lower-case hexadecimal.</summary>
    public static string Checksum(string file, CopyRun run)
    {
        using var stream = File.OpenRead(file);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        run.Begin(CopySteps.Hashing, stream.Length);
        var chunk = new byte[DurableFile.PartBytes];
        var read = stream.Read(chunk);
        while (read > 0)
        {
            run.Advance(stream.Position);
            hash.AppendData(chunk.AsSpan(0, read));
            read = stream.Read(chunk);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    private static StoredLog Read(string file, Snapshot? expected, Action<SqliteConnection> check)
    {
        try
        {
            Require(expected is null || new FileInfo(file).Length == expected.Bytes, "its length differs");
            using var connection = SqliteConnections.OpenReader(file);
            DatabaseFormat.CheckFormat(connection, file);
            Require(connection.QuerySingle<long>("SELECT count(*) FROM node") == 0, "it contains the term and vote of a disk");
            check(connection);
            var content = StoreLoader.ReadLog(connection);
            Require(content.Log.Last == content.Applied, "its log does not end at the applied entry");
            Require(expected is null || content.Applied == expected.At, "its position differs");
            Require(expected is null || content.Digest == expected.Digest, "its digest differs");
            return content;
        }
        catch (Exception e)
            when (e is SqliteException or StartupException or DamagedStateException or DamagedEntryException or FileNotFoundException)
        {
            throw new InvalidDataException($"'{file}' is not a valid snapshot: {e.Message}", e);
        }
    }

    private static void CheckContent(SqliteConnection connection)
    {
        CheckPages(connection);
        var log = StoreLoader.ReadLog(connection).Log;
        using var rows = new EntryReader(connection);
        StoreLoader.CheckEntries(rows, log.Base, log);
        CheckRows(connection);
    }

    private static void Require(bool isValid, string damage)
    {
        if (!isValid)
        {
            throw new InvalidDataException($"The snapshot is damaged: {damage}.");
        }
    }
}
