using Dapper;
using Microsoft.Data.Sqlite;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.State;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Indexes;

/// <summary>Builds from sorted runs, one document or entry in each step.</summary>
[Tier(Tier.Full)]
public sealed class IndexBuildTests : IDisposable
{
    private const int Ids = 40;

    private readonly StoreWorld _world = new();
    private readonly SqliteConnection _connection;
    private readonly StateMachine _state;

    public IndexBuildTests()
    {
        var file = _world.Data.Database;
        _world.Close();
        _connection = SqliteConnections.OpenWriter(file, create: false);
        _state = new StateMachine(_connection);
        _connection.Run("BEGIN");
    }

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 30)];

    public void Dispose()
    {
        _state.Indexes.Reset();
        _connection.Dispose();
        _world.Dispose();
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void An_index_that_was_built_beside_random_writes_equals_one_that_had_every_write(int seed)
    {
        var random = new Random(seed);
        _state.Indexes.RunBytes = random.Next(50, 500);
        _state.Indexes.RoomForRuns = () => random.Next(5000);
        Apply(IndexOn("reference"));
        Finish();
        for (var i = 0; i < 2 * Ids; i++)
        {
            Apply(RandomWrite(random));
        }

        Apply(IndexOn("built"));
        var restarts = random.Next(2);
        for (var step = 0; _state.Indexes.MayHaveWork; step++)
        {
            Assert.InRange(step, 0, 2000);
            _state.Indexes.Continue(isOver: () => true);
            Apply(RandomWrite(random));
            if (random.Next(50) == 0 && restarts-- > 0)
            {
                _state.Indexes.Reset();
            }
            else if (step == Ids / 2)
            {
                Apply(new Command(null, [new Change.PutIndex("others", "other", "n")]));
            }
        }

        Assert.NotEmpty(EntriesOf("reference"));
        Assert.Equal(EntriesOf("reference"), EntriesOf("built"));
    }

    [Fact]
    public void An_index_is_stored_as_clearing_until_it_is_complete_also_one_that_an_earlier_release_has_begun()
    {
        Apply(Put("a", """{"n":1}"""));
        Apply(Put("b", """{"n":2}"""));
        Apply(IndexOn("built"));
        _connection.Run("UPDATE index_contents SET state = 1, filled = 'a'");
        _state.Indexes.Reset();
        Apply(Put("a", """{"n":3}"""));

        var states = new List<IndexState>();
        while (_state.Indexes.MayHaveWork)
        {
            states.Add(_connection.QuerySingle<IndexState>("SELECT state FROM index_contents"));
            _state.Indexes.Continue(isOver: () => true);
        }

        Assert.Equal([IndexState.Clearing], states.Distinct());
        Assert.Equal(IndexState.Complete, _connection.QuerySingle<IndexState>("SELECT state FROM index_contents"));
        Assert.Equal(2, EntriesOf("built").Count);
    }

    [Fact]
    public void An_index_that_is_merged_in_one_step_has_all_entries()
    {
        Apply(IndexOn("reference"));
        Finish();
        for (var n = 0; n < 100; n++)
        {
            Apply(Put($"d{n}", $$"""{"n":{{n % 7}}}"""));
        }

        Apply(IndexOn("built"));
        Finish();

        Assert.Equal(100, EntriesOf("built").Count);
        Assert.Equal(EntriesOf("reference"), EntriesOf("built"));
    }

    [Fact]
    public void Creating_and_deleting_an_index_takes_the_same_steps_beside_many_others()
    {
        StepsOfOneIndex();
        var alone = StepsOfOneIndex();
        for (var n = 0; n < 100; n++)
        {
            Apply(new Command(null, [new Change.PutIndex($"tenant{n}", "other", "n")]));
        }

        Finish();

        Assert.InRange(StepsOfOneIndex(), 0, alone + 10);
        Assert.Equal(100, _connection.QuerySingle<int>("SELECT count(*) FROM index_contents"));

        int StepsOfOneIndex()
        {
            var steps = SqliteConnections.StepsOf(_connection)!;
            var before = steps.Count;
            Apply(IndexOn("built"));
            Finish();
            Apply(new Command(null, [new Change.DeleteIndex("things", "built")]));
            Finish();
            return steps.Count - before;
        }
    }

    [Fact]
    public void An_index_that_is_deleted_during_its_build_leaves_nothing()
    {
        Apply(Put("a", """{"n":1}"""));
        Apply(Put("b", """{"n":2}"""));
        Apply(IndexOn("built"));
        _state.Indexes.Continue(isOver: () => true);
        Apply(Put("a", """{"n":3}"""));

        Apply(new Command(null, [new Change.DeleteIndex("things", "built")]));
        Apply(Put("a", """{"n":4}"""));
        Finish();

        Assert.Empty(_connection.Query<long>("SELECT number FROM index_contents UNION ALL SELECT number FROM index_entries"));
    }

    [Fact]
    public void A_run_that_could_not_be_stored_fails_the_merge()
    {
        using var sorter = new EntrySorter(Path.Combine(_world.Path, "no such folder", "runs"), runBytes: 1);
        sorter.Add(new IndexEntry([1], "a", Document: 1));
        sorter.StoreRun();

        Assert.Throws<DirectoryNotFoundException>(() => sorter.TakeNext());
    }

    [Fact]
    public void Without_room_for_runs_each_one_goes_directly_into_the_index()
    {
        using var build = new IndexBuild(Path.Combine(_world.Path, "no such folder", "runs"), runBytes: 1, room: () => 0);

        Assert.True(build.TryAdd("a", row: 1, keys: [[2], [1]]));

        Assert.True(build.IsMerging);
        Assert.Equal(["01 a 1", "02 a 1"], build.TakeSorted(isOver: () => false).Select(Text).ToList());
        Assert.False(build.IsMerging || build.HasReadAll);
    }

    [Theory]
    [InlineData(0, 100)]
    [InlineData(500, 1 << 20)]
    [InlineData(500, 300)]
    [InlineData(20_000, 100_000)]
    public void The_sorter_orders_by_key_keeps_the_order_of_equal_keys_and_leaves_no_file(int count, int runBytes)
    {
        var random = new Random(count);
        var entries = Enumerable.Range(0, count).Select(i => new IndexEntry(RandomKey(random), $"d{i}", Document: i)).ToList();
        var file = Path.Combine(_world.Path, "runs");
        var sorted = new List<IndexEntry>();
        using (var sorter = new EntrySorter(file, runBytes))
        {
            foreach (var entry in entries)
            {
                sorter.Add(entry);
                if (sorter.IsRunFull)
                {
                    sorter.StoreRun();
                }
            }

            while (sorter.TakeNext() is { } next)
            {
                sorted.Add(next);
            }
        }

        Assert.Equal(entries.OrderBy(entry => Convert.ToHexString(entry.Key), StringComparer.Ordinal).Select(Text), sorted.Select(Text));
        Assert.False(File.Exists(file));
    }

    private static byte[] RandomKey(Random random) => random.GetItems<byte>([0, 1, 255], random.Next(5));

    private static string Text(IndexEntry entry) => $"{Convert.ToHexString(entry.Key)} {entry.Id} {entry.Document}";

    private static Command IndexOn(string name) => new(null, [new Change.PutIndex("things", name, "n")]);

    private static Command RandomWrite(Random random)
    {
        var id = $"d{random.Next(Ids):D2}";
        return random.Next(4) switch
        {
            0 => Delete(id),
            1 => Put(id, $$"""{"n":[{{random.Next(5)}},{{random.Next(5)}}]}"""),
            _ => Put(id, $$"""{"n":{{random.Next(3)}}}"""),
        };
    }

    private void Apply(Command command)
    {
        _state.Begin();
        _state.Apply(CommandEntry(1, _state.LastIndex + 1, command));
        _state.Finish();
    }

    private void Finish()
    {
        while (_state.Indexes.MayHaveWork)
        {
            _state.Indexes.Continue(isOver: () => false);
        }
    }

    private List<string> EntriesOf(string name) => _connection.Query<string>(
        "SELECT hex(key) || ' ' || id || ' ' || document FROM index_entries JOIN indexes USING (number) WHERE name = @name ORDER BY 1",
        new { name }).AsList();
}
