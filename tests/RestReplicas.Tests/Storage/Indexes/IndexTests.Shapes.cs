using RestReplicas.Model.Indexes;
using RestReplicas.Model.Values;
using RestReplicas.Storage;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Sqlite;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Indexes;

// Which indexes are flat, at the levels where the key "missing" can hide an array.
public sealed partial class IndexTests
{
    private const int LevelWithShapes = ClusterLevel.UnicodeCollation - 1;
    private const string WithObject = """{"tags":[1],"lines":{"sku":"a"}}""";
    private const string WithArray = """{"lines":[{"sku":"a"}]}""";

    [Theory]
    [InlineData("a.b", """{"a":[{"b":1}]}""", true)]
    [InlineData("a.b", """{"x":{"a":1},"\u0061":[]}""", true)]
    [InlineData("a.b.c", """{"a":{"b":[1]}}""", true)]
    [InlineData("a.b[]", """{"a":[{"b":[1]}]}""", true)]
    [InlineData("a.0.b", """{"a":[[{"b":1}]]}""", true)]
    [InlineData("a.01", """{"a":[1,2]}""", true)]
    [InlineData("n,.id,a.b", """{"a":[]}""", true)]
    [InlineData("a", """{"a":[1]}""", false)]
    [InlineData("a.b", """{"a":{"b":[1]}}""", false)]
    [InlineData("a.b[]", """{"a":{"b":[1]}}""", false)]
    [InlineData("a.b", """{"a":{"c":[1]},"d":[]}""", false)]
    [InlineData("a.b", """{"x":[{"a":[]}]}""", false)]
    [InlineData("a.b", """{"a":"["}""", false)]
    [InlineData("a.0.b", """{"a":[{"b":1},[]]}""", false)]
    [InlineData("a.1.b", """{"a":[[]]}""", false)]
    [InlineData(@"a\.b", """{"a":[]}""", false)]
    public void A_path_crosses_an_array_that_it_enters_by_a_name(string paths, string body, bool crosses) =>
        Assert.Equal(crosses, IndexPaths.Parse(paths)!.CrossArrayIn(Encoding.UTF8.GetBytes(body)));

    [Fact]
    public void A_deep_field_does_not_count_as_an_array_on_the_way()
    {
        var body = $$"""{"deep":{{new string('[', 500)}}{{new string(']', 500)}}}""";

        Assert.False(IndexPaths.Parse("a.b")!.CrossArrayIn(Encoding.UTF8.GetBytes(body)));
    }

    [Theory, Tier(Tier.Full)]
    [InlineData("new")]
    [InlineData("without")] // its key is "missing" before and after
    public async Task An_index_is_flat_until_a_write_puts_an_array_on_the_way_of_a_path(string id)
    {
        World = await AtLevel(LevelWithShapes);
        await World.RunAll(Put("a", WithObject), Put("without"));
        await RunAndFill([Index("sku", "lines.sku"), Index("pair", "n,lines.n"), Index("tags", "tags")]);
        Assert.Equal("pair sku tags", FlatIndexes(World));
        World.Reopen();
        Assert.Equal("pair sku tags", FlatIndexes(World));

        await World.Run(Put(id, WithArray));

        Assert.Equal("tags", FlatIndexes(World));
        World.Reopen();
        await World.Run(Put("b", WithObject));
        Assert.Equal("tags", FlatIndexes(World));
    }

    [Fact]
    public async Task A_read_sees_the_shape_of_its_own_state()
    {
        World = await AtLevel(LevelWithShapes);
        await RunAndFill([Put("a", WithObject), Index("sku", "lines.sku")]);
        using var connection = SqliteConnections.OpenReader(World.Data.Database);
        using var transaction = connection.BeginTransaction(deferred: true);
        Assert.True(LocalIndex.ReadAll(connection, "things").Single().IsFlat);

        await World.Run(Put("b", WithArray));

        Assert.True(LocalIndex.ReadAll(connection, "things").Single().IsFlat);
        Assert.Equal("", FlatIndexes(World));
    }

    [Fact]
    public async Task An_index_that_is_built_again_has_the_shape_of_the_present_documents()
    {
        World = await AtLevel(LevelWithShapes);
        await RunAndFill([Put("a", WithArray), Put("b", WithObject), Index("sku", "lines.sku")]);
        var number = World.Query("SELECT number FROM indexes").Single();
        World.Store.Repairs.RebuildIndex(number);
        await World.Run(Put("c", WithObject));
        await Ready(World);
        Assert.Equal("", FlatIndexes(World));
        await World.Run(Delete("a"));

        World.Store.Repairs.RebuildIndex(number);

        await Eventually.Holds(() => FlatIndexes(World) == "sku");
        await World.Run(NoIndex("sku"));
        await Eventually.Holds(() => CountShapes(World) == 0);
    }

    [Theory]
    [InlineData(ClusterLevel.First)]
    [InlineData(ClusterLevel.FlatIndexes - 1)]
    public async Task Indexes_of_an_earlier_level_get_their_shapes_in_the_background(int level)
    {
        World = await AtLevel(level);
        await RunAndFill([Put("a", WithObject), Put("z", WithArray), Index("sku", "lines.sku"), Index("city", "to.city"), Index("n", "n")]);
        Assert.Equal("", FlatIndexes(World));

        await World.RaiseLevel(ClusterLevel.FlatIndexes);

        await Eventually.Holds(() => CountShapes(World) == 3);
        Assert.Equal("city n", FlatIndexes(World));
    }

    /// <summary>Each step of the background work reads one document.</summary>
    [Theory, Tier(Tier.Full)]
    [InlineData(WithObject, true)]
    [InlineData(WithArray, false)]
    public async Task A_write_to_a_document_that_was_already_checked_counts_for_the_shape(string body, bool isFlat)
    {
        World = await AtLevel(ClusterLevel.FlatIndexes - 1);
        await RunAndFill([Put("a", WithObject), Put("b", WithObject), Put("c", WithObject), Index("sku", "lines.sku")]);
        using var connection = SqliteConnections.OpenWriter(
            Directory.GetFiles(World.CopyAsIfCrashed(), "replica.db", SearchOption.AllDirectories).Single(), create: false);
        DatabaseFormat.Raise(connection, ClusterLevel.FlatIndexes);
        var contents = new IndexContents(connection);
        contents.Continue(isOver: () => true);
        contents.Continue(isOver: () => true);
        Assert.True(LocalIndex.ReadAll(connection, "things").Single() is { IsUsable: true, IsFlat: false });

        contents.Replace("things", number: 1, new ListedDocument("a", new(new(1), 9), 9, Encoding.UTF8.GetBytes(body)));
        contents.Continue(isOver: () => true);
        contents.Continue(isOver: () => true);

        Assert.False(contents.MayHaveWork);
        Assert.Equal(isFlat, LocalIndex.ReadAll(connection, "things").Single().IsFlat);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_snapshot_carries_the_shapes_of_its_indexes()
    {
        World = await AtLevel(LevelWithShapes);
        await RunAndFill([Put("a", WithArray), Index("sku", "lines.sku"), Index("city", "to.city")]);
        using var other = new StoreWorld();
        await other.RunAll([Put("a"), Index("sku", "lines.sku")]);

        other.Install(await World.SendSnapshot(other), new(new(1), null));

        Assert.Equal("city", FlatIndexes(other));
        await other.Run(Put("b", """{"to":[]}"""));
        Assert.Equal("", FlatIndexes(other));
    }

    [Fact, Tier(Tier.Full)]
    public async Task The_background_check_finds_an_index_that_is_wrongly_marked_as_flat()
    {
        World = await AtLevel(LevelWithShapes);
        await RunAndFill([Put("a", WithArray), Index("sku", "lines.sku")]);
        World.Close();
        World.Tamper($"UPDATE index_shapes SET shape = {(int)IndexShape.Flat}");
        World.Open();

        await Eventually.Holds(() => World.Query("SELECT shape FROM index_shapes") is [(int)IndexShape.CrossesArrays]);
        Assert.Empty(World.Damage);
    }

    private static long CountShapes(StoreWorld world) => world.Query("SELECT count(*) FROM index_shapes").Single();

    private static string FlatIndexes(StoreWorld world)
    {
        using var connection = SqliteConnections.OpenReader(world.Data.Database);
        using var transaction = connection.BeginTransaction(deferred: true);
        var flat = LocalIndex.ReadAll(connection, "things").Where(index => index.IsFlat);
        return string.Join(' ', flat.Select(index => index.Definition.Name));
    }
}
