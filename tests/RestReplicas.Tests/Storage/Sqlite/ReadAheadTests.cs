using Dapper;
using Microsoft.Data.Sqlite;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Tests.Storage.Sqlite;

[Tier(Tier.Full)]
public sealed class ReadAheadTests : FolderTest
{
    private const int Rows = 300;

    [Fact]
    public void Each_transaction_reads_its_own_state_while_checkpoints_change_the_file()
    {
        var file = Path.Combine(Directory.CreateDirectory(Folder).FullName, "test.db");
        using var writer = SqliteConnections.OpenWriter(file, create: true);
        writer.Run($"""
            PRAGMA synchronous = OFF;
            CREATE TABLE t AS WITH n (i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n LIMIT {Rows}) SELECT 0 AS v, zeroblob(500) FROM n
            """);
        using var reader = SqliteConnections.OpenReader(file);
        using var readAhead = new ReadAhead(reader);
        var random = new Random(1);
        for (var round = 0; round < 300; round++)
        {
            var expected = Values(writer, from: 1, Rows);
            reader.Run("BEGIN; SELECT 1 FROM t LIMIT 1");
            readAhead.Begin();
            for (var read = 0; read < 3; read++)
            {
                var skipped = random.Next(Rows);
                Assert.Equal(expected.Skip(skipped).Take(20), Values(reader, skipped + 1, count: 20));
                var downwards = reader.Query<long>("SELECT v FROM t WHERE rowid <= @skipped ORDER BY rowid DESC LIMIT 20", new { skipped });
                Assert.Equal(expected.Take(skipped).Reverse().Take(20), downwards);
                ChangeOrCheckpoint(writer, random);
            }

            readAhead.End();
            reader.Run("COMMIT");
            ChangeOrCheckpoint(writer, random);
        }
    }

    [Fact]
    public void A_scan_that_reads_whole_blocks_returns_each_row_in_both_directions()
    {
        const int ManyRows = 5000;
        var file = Path.Combine(Directory.CreateDirectory(Folder).FullName, "test.db");
        using var writer = SqliteConnections.OpenWriter(file, create: true);
        writer.Run($"""
            CREATE TABLE t (v, padding);
            CREATE INDEX between_the_pages ON t (v);
            WITH n (i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n LIMIT {ManyRows}) INSERT INTO t SELECT i, zeroblob(500) FROM n;
            PRAGMA wal_checkpoint(TRUNCATE)
            """);
        using var reader = SqliteConnections.OpenReader(file);
        using var readAhead = new ReadAhead(reader) { DiskTime = TimeSpan.MinValue };
        reader.Run("BEGIN; SELECT 1 FROM t LIMIT 1");
        readAhead.Begin();

        var expected = Enumerable.Sequence(1L, ManyRows, 1L).ToList();
        Assert.Equal(expected, Values(reader, from: 1, ManyRows));
        Assert.Equal(expected.AsEnumerable().Reverse(), reader.Query<long>("SELECT v FROM t ORDER BY rowid DESC"));
    }

    private static List<long> Values(SqliteConnection connection, int from, int count) =>
        [.. connection.Query<long>("SELECT v FROM t WHERE rowid >= @from LIMIT @count", new { from, count })];

    private static void ChangeOrCheckpoint(SqliteConnection writer, Random random) =>
        writer.Run(random.Next(2) == 0 ? "PRAGMA wal_checkpoint" : $"UPDATE t SET v = v + 1 WHERE rowid % {random.Next(1, 30)} = 0");
}
