using Dapper;
using Microsoft.Data.Sqlite;
using RestReplicas.Storage.Checkpoints;
using RestReplicas.Storage.Sqlite;
using static SQLitePCL.raw;

namespace RestReplicas.Tests.Storage.Checkpoints;

[Tier(Tier.Full)]
public sealed class WalWriteBufferTests : FolderTest
{
    private readonly string _file;
    private readonly SqliteConnection _writer;
    private readonly WalWriteBuffer _buffer;

    public WalWriteBufferTests()
    {
        _file = Path.Combine(Folder, "a.db");
        _writer = Own(SqliteConnections.OpenWriter(_file, create: true));
        _writer.Execute("CREATE TABLE t (id INTEGER PRIMARY KEY, body BLOB NOT NULL)");
        _buffer = Own(new WalWriteBuffer(_writer, new WalFrames(pageSize: 2048), joins: true));
    }

    [Fact]
    public void A_commit_writes_its_frames_with_a_single_system_call()
    {
        Fill(from: 1, rows: 40); // the header of the WAL
        using var commit = new SqliteStatement(_writer, "COMMIT");
        _writer.Execute("BEGIN IMMEDIATE");
        Fill(from: 41, rows: 50);
        var before = Writes();
        commit.Run();
        Assert.Equal(1, Writes() - before);
    }

    [Fact]
    public void Few_small_commits_make_the_file_longer_also_after_a_truncation()
    {
        Assert.InRange(CountLengths(firstRow: 0), 2, 10);
        Assert.True(WalCopier.Checkpoint(_writer, SQLITE_CHECKPOINT_TRUNCATE, out _));
        Assert.InRange(CountLengths(firstRow: 100), 2, 10);

        using var recovered = Crashed(_file, round: 0);
        Assert.Equal(200, recovered.QuerySingle<int>("SELECT count(*) FROM t"));

        int CountLengths(int firstRow)
        {
            var lengths = new HashSet<long>();
            foreach (var row in Enumerable.Range(firstRow, 100))
            {
                Fill(row, rows: 1);
                lengths.Add(new FileInfo($"{_file}-wal").Length);
            }

            return lengths.Count;
        }
    }

    [Fact]
    public void Commits_use_the_last_space_of_a_disk_that_has_no_room_for_the_padding()
    {
        using var disk = SmallDisk.TryMount(megabytes: 1);
        Needs.Root(disk is not null, "mount a file system");
        var file = Path.Combine(disk.Path, "a.db");
        using var writer = SqliteConnections.OpenWriter(file, create: true);
        writer.Execute("CREATE TABLE t (body BLOB)");
        using var buffer = new WalWriteBuffer(writer, new WalFrames(pageSize: 2048), joins: true);
        File.WriteAllBytes(Path.Combine(disk.Path, "other"), new byte[new DriveInfo(disk.Path).AvailableFreeSpace - (64 << 10)]);

        Insert(bytes: 100);
        Assert.Equal(0, new DriveInfo(disk.Path).AvailableFreeSpace);
        Insert(bytes: 100);
        Assert.Equal(SQLITE_FULL, Assert.Throws<SqliteException>(() => Insert(bytes: 200_000)).SqliteErrorCode);

        using var recovered = Crashed(file, round: 0);
        Assert.Equal(2, recovered.QuerySingle<int>("SELECT count(*) FROM t"));

        void Insert(int bytes) => writer.Execute("INSERT INTO t VALUES (zeroblob(@bytes))", new { bytes });
    }

    /// <summary>Transactions of all sizes, kept and rolled back, too large for the cache, beside checkpoints: as if there were no gathering.</summary>
    [Fact]
    public void Committed_rows_are_immediately_visible_to_other_connections_and_survive_a_crash()
    {
        var random = new Random(7);
        var model = new Dictionary<long, byte[]>();
        using var beside = SqliteConnections.OpenWriter(_file, create: false);
        using var reader = SqliteConnections.OpenReader(_file);
        for (var round = 0; round < 150; round++)
        {
            var next = new Dictionary<long, byte[]>(model);
            _writer.Execute($"PRAGMA synchronous = {(random.Next(2) == 0 ? "FULL" : "NORMAL")}; PRAGMA cache_size = {(random.Next(3) == 0 ? 10 : 2000)}");
            _writer.Execute("BEGIN IMMEDIATE");
            for (var change = random.Next(1, random.Next(2) == 0 ? 4 : 400); change > 0; change--)
            {
                var (id, body) = (random.Next(1000), new byte[random.Next(20) == 0 ? 9000 : 100]);
                random.NextBytes(body);
                _writer.Execute("INSERT OR REPLACE INTO t VALUES (@id, @body)", new { id, body });
                next[id] = body;
                if (random.Next(50) == 0)
                {
                    Assert.Equal(next.Count, _writer.QuerySingle<int>("SELECT count(*) FROM t")); // reads what has left the cache
                }
            }

            var keeps = random.Next(4) > 0;
            _writer.Execute(keeps ? "COMMIT" : "ROLLBACK");
            model = keeps ? next : model;
            AssertSame(model, reader);
            if (random.Next(8) == 0)
            {
                var mode = random.Next(3) switch { 0 => SQLITE_CHECKPOINT_PASSIVE, 1 => SQLITE_CHECKPOINT_RESTART, _ => SQLITE_CHECKPOINT_TRUNCATE };
                Assert.True(WalCopier.Checkpoint(random.Next(2) == 0 ? _writer : beside, mode, out _));
            }

            if (random.Next(10) == 0)
            {
                AssertSame(model, Crashed(_file, round));
            }
        }
    }

    private void Fill(int from, int rows) => _writer.Execute(
        "WITH RECURSIVE n (i) AS (SELECT @from UNION ALL SELECT i + 1 FROM n WHERE i < @from + @rows - 1) INSERT INTO t SELECT i, zeroblob(1000) FROM n",
        new { from, rows });

    /// <summary>Opens a copy of the files, as a process would find them after a crash at this point.</summary>
    private SqliteConnection Crashed(string file, int round)
    {
        var copy = Path.Combine(Folder, $"{round}.db");
        LiveFile.Copy(file, copy);
        LiveFile.Copy(file + "-wal", copy + "-wal");
        return SqliteConnections.OpenReader(copy);
    }

    private static void AssertSame(Dictionary<long, byte[]> model, SqliteConnection connection)
    {
        var rows = connection.Query<(long Id, byte[] Body)>("SELECT id, body FROM t").ToDictionary(r => r.Id, r => r.Body);
        Assert.Equal(model.Count, rows.Count);
        Assert.All(model, row => Assert.Equal(row.Value, rows[row.Key]));
        Assert.Equal("ok", connection.QuerySingle<string>("PRAGMA quick_check"));
    }

    /// <summary>Writing system calls of this thread, which Linux counts (man 5 proc_pid_io).</summary>
    private static long Writes() => File.ReadLines("/proc/thread-self/io").Where(l => l.StartsWith("syscw: ", StringComparison.Ordinal))
        .Select(l => long.Parse(l["syscw: ".Length..], CultureInfo.InvariantCulture)).Single();
}
