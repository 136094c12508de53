using System.Runtime.CompilerServices;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging.Abstractions;
using RestReplicas.Model.Lists;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.State;
using RestReplicas.Storage.Writer;

namespace RestReplicas.Tests.Storage.Writer;

/// <summary>A store without its thread: a test runs each transaction itself.</summary>
internal sealed class SteppedStore : IDisposable
{
    private static readonly StorageOptions Options = new() { Reserve = 0, JoinWalWrites = false };

    private readonly Committer _committer;
    private readonly DocumentReader _reader;
    private long _ticket;

    public SteppedStore(string path)
    {
        Data = DataDirectory.Open(path, "test", Options.CacheBytes);
        var setup = new StoreSetup(Data, Options, TimeProvider.System, NullLogger<DatabaseWriter>.Instance);
        Store = DatabaseWriter.Open(setup with { TransactionTime = new StoppedClock() }, wake: () => { });
        _committer = Store.Begin(new StoreCallbacks { Report = Reports.Enqueue, Applied = (_, _) => { }, Failed = _ => { } });
        _reader = new(Data, Options);
    }

    public DataDirectory Data { get; }

    public DatabaseWriter Store { get; }

    public ConcurrentQueue<Input> Reports { get; } = new();

    public SqliteConnection Connection => ConnectionOf(Store.Connection);

    public StateDigest Digest => StateOf(Store).Digest;

    public long LastIndex => LogOf(Store).LastIndex;

    public void Apply(long through) => _committer.Commit([], through);

    public void Save(IReadOnlyList<Entry> entries, HardState? hard = null, long? removeFrom = null, long applyThrough = 0) =>
        _committer.Commit([new QueuedSave(new Save(++_ticket, hard, removeFrom, entries), WaitsForSpace: true)], applyThrough);

    /// <summary>Reads the collection <c>things</c> in several ways. Each result names the position that its reader reported.</summary>
    public List<string> Read()
    {
        var query = new DocumentQuery("things", [], new([]), After: null) { Limits = new(100, int.MaxValue, long.MaxValue) };
        var (listedAt, page) = _reader.List(query, Cancelled);
        var (countedAt, counts) = _reader.Collections();
        var (schemaAt, schema) = _reader.GetSchema("things");
        List<string> results =
        [
            $"{listedAt}: list {string.Join(' ', ((QueryResult.Page)page).Items.Select(Describe))}",
            $"{countedAt}: counts {string.Join(' ', counts)}",
            $"{schemaAt}: schema {Describe(schema)}",
        ];
        foreach (var id in (string[])["d0", "d1", "d2", "d3", "kept"])
        {
            var (at, document) = _reader.Get("things", id); // from the third time on, out of the cache
            results.Add($"{at}: {id} is {Describe(document)}");
        }

        return results;
    }

    public void AssertCachesMatchFile()
    {
        using var connection = SqliteConnections.OpenReader(Data.Database);
        var state = new StateMachine(connection, Options.History);
        using var log = new LogStore(connection, Options, state.LastIndex, Data.RolledBack, NullLogger.Instance);
        AssertEqual(CacheDump.Of(state), CacheDump.Of(StateOf(Store)));
        AssertEqual(CacheDump.Of(log), CacheDump.Of(LogOf(Store)));
        Assert.Equal(Unapplied(log), Unapplied(LogOf(Store)));
        Assert.Null(LogOf(Store).PeekUnapplied(log.LastIndex + 1));

        var committed = CommittedState.Read(connection);
        AssertEqual(CacheDump.Of(committed), CacheDump.Of(Data.States.Current));
        Assert.Same(Data.States.Current, Data.States.Newest);
        Assert.Same(Data.States.Current, Data.States.Cache.Current);
        Assert.Equal(committed.Revocations, Data.RevokedKeys.Stored);

        List<Position> Unapplied(LogStore of) => [.. of.ReadUnapplied(state.LastIndex + 1, log.LastIndex).Select(entry => entry.Position)];
    }

    public void Dispose()
    {
        _reader.Dispose();
        Store.Dispose();
        Data.Dispose();
    }

    private static void AssertEqual(List<string> inFile, List<string> inMemory) => Assert.True(
        inFile.SequenceEqual(inMemory),
        $"Only in the file: {string.Join(" | ", inFile.Except(inMemory))}\nOnly in memory: {string.Join(" | ", inMemory.Except(inFile))}");

    private static string Describe(StoredDocument? document) => document is null ? "none" : $"{document.Id}@{document.Version}";

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_connection")]
    private static extern ref SqliteConnection ConnectionOf(WriteConnection writes);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_state")]
    private static extern ref StateMachine StateOf(DatabaseWriter store);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_log")]
    private static extern ref LogStore LogOf(DatabaseWriter store);
}
