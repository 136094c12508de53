using Dapper;
using Microsoft.Data.Sqlite;
using RestReplicas.Storage.Checkpoints;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Snapshots;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.Writer;
using static RestReplicas.Tests.Storage.StoreWorld;
using static SQLitePCL.raw;

namespace RestReplicas.Tests.Storage.Checkpoints;

/// <summary>
/// Checkpoints without end beside commits, as SQLite before 3.51.3 lost some of them. Two seconds; <c>STRESS=300</c> makes it
/// as many.
/// </summary>
[Tier(Tier.Full)]
public sealed class CheckpointStressTests : IDisposable
{
    private const int CommitsBetweenLooks = 2000;
    private const int Documents = 5000;

    private static readonly TimeSpan Lasts = TimeSpan.FromSeconds(
        double.TryParse(Environment.GetEnvironmentVariable("STRESS"), CultureInfo.InvariantCulture, out var seconds) ? seconds : 2);

    /// <summary>Uses a folder in memory if possible, because the race needs many commits and no disk.</summary>
    private readonly string _folder = Directory.Exists("/dev/shm")
        ? Directory.CreateDirectory($"/dev/shm/restreplicas-{Guid.NewGuid():N}").FullName
        : TemporaryFolders.CreateFolder().FullName;

    private readonly SemaphoreSlim _told = new(0);
    private readonly Dictionary<string, string> _documents = [];
    private HardState _promised = new(default, null);
    private volatile Exception? _failure;
    private long _applied;
    private long _index;

    public void Dispose()
    {
        _told.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Every_commit_survives_a_restart_despite_concurrent_WAL_checkpoints(bool joins)
    {
        var options = new StorageOptions { CheckpointBytes = 1 << 16, MaxWalBytes = 64 << 20, Reserve = 0, JoinWalWrites = joins };
        CreateDisk(Path.Combine(_folder, "data"));
        var (watch, restarts) = (Stopwatch.StartNew(), 0);
        do
        {
            using var directory = DataDirectory.Open(Path.Combine(_folder, "data"), "test");
            using (var storage = NewStorage(directory, options, TimeProvider.System))
            {
                var store = storage.Open();
                Check(store.StartState, directory);
                using var copying = new Copying(directory.Database);
                Commit(storage, store);
            }

            restarts++;
        }
        while (watch.Elapsed < Lasts);

        using var last = DataDirectory.Open(Path.Combine(_folder, "data"), "test");
        Check(Load(last), last);
        TestContext.Current.SendDiagnosticMessage($"{_index} commits and {restarts} restarts in {watch.Elapsed.TotalSeconds:0} s, {(joins ? "joined" : "single")} writes");
    }

    /// <summary>Commits transactions, each with a vote and a new or replaced document.</summary>
    private void Commit(StorageThread storage, DatabaseWriter store)
    {
        storage.Start(new()
        {
            Report = input =>
            {
                if (input is StateDamaged(var why))
                {
                    Fail(new InvalidDataException(why));
                }
                else if (input is Saved)
                {
                    _told.Release();
                }
            },
            Applied = (entries, _) => Volatile.Write(ref _applied, entries[^1].Position.Index),
            Failed = Fail,
        });
        for (var commits = 0; commits < CommitsBetweenLooks; commits++)
        {
            _index++;
            _promised = new(new(1 + (_index / 100)), new(Guid.NewGuid()));
            var (id, body) = ($"d{_index * 7919 % Documents}", $$"""{"n":{{_index}},"x":"{{new string('x', (int)(_index % 3000))}}"}""");
            _documents[id] = body;
            storage.Enqueue(new Save(_index, _promised, null, [CommandEntry(_promised.Term.Value, _index, Put(id, body))]));
            Assert.True(_told.Wait(TimeSpan.FromSeconds(60)), "a commit takes more than a minute");
            Assert.Null(_failure);
            storage.Apply(_index);
            store.Trim(_index - Documents);
        }

        Assert.True(SpinWait.SpinUntil(() => Volatile.Read(ref _applied) == _index || _failure is not null, TimeSpan.FromSeconds(60)));
        Assert.Null(_failure);
    }

    private void Check(StartState state, DataDirectory directory)
    {
        Assert.Equal((_promised, _index, _index), (new HardState(state.Term, state.VotedFor), state.Log.LastIndex, state.Applied.Index));
        using var connection = SqliteConnections.OpenReader(directory.Database);
        SnapshotFile.CheckPages(connection);
        SnapshotFile.CheckRows(connection);
        Assert.Equal(_index - state.Log.Base, connection.QuerySingle<long>("SELECT count(*) FROM log"));
        Assert.Equal(
            _documents,
            connection.Query<(string Id, byte[] Body)>("SELECT id, body FROM documents").ToDictionary(d => d.Id, d => Encoding.UTF8.GetString(d.Body)));
    }

    private void Fail(Exception failure)
    {
        _failure = failure;
        _told.Release();
    }

    /// <summary>More checkpoints than the store makes: the race is between the beginning of one and a commit that begins the WAL anew.</summary>
    private sealed class Copying : IDisposable
    {
        private readonly SqliteConnection _connection;
        private readonly Task _task;
        private volatile bool _ends;

        public Copying(string file)
        {
            _connection = SqliteConnections.OpenWriter(file, create: false);
            _task = Task.Factory.StartNew(
                () =>
                {
                    while (!_ends)
                    {
                        WalCopier.Checkpoint(_connection, SQLITE_CHECKPOINT_PASSIVE, out _);
                    }
                },
                CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }

        public void Dispose()
        {
            _ends = true;
            _task.GetAwaiter().GetResult();
            _connection.Dispose();
        }
    }
}
