using RestReplicas.Model.Filters;
using RestReplicas.Model.Lists;
using RestReplicas.Model.Values;
using RestReplicas.Storage;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Queries;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Indexes;

public sealed partial class IndexTests : StoreTest
{
    private const int Complete = 2;

    [Fact]
    public async Task An_index_can_be_created_redefined_with_another_path_and_deleted()
    {
        await World.Run(Put("a", """{"n":1}"""));

        Assert.Equal(ChangeResult.Created, Result(await World.Run(Index("by-n", "n"))));
        Assert.Equal(ChangeResult.Replaced, Result(await World.Run(Index("by-n", "n"))));
        Assert.Equal(new(new(1), 2), World.Reader.Indexes("things").Indexes.Single().Version);
        Assert.Equal(ChangeResult.Replaced, Result(await World.Run(Index("by-n", @"m\.x"))));
        var index = World.Reader.Indexes("things").Indexes.Single();
        Assert.Equal(("by-n", @"m\.x", new Position(new(1), 4)), (index.Name, index.Paths.Single(), index.Version));
        Assert.Equal(ChangeResult.Deleted, Result(await World.Run(NoIndex("by-n"))));
        Assert.Equal(new Outcome.NotFound(0), await World.Run(NoIndex("by-n")));
        Assert.Empty(World.Reader.Indexes("things").Indexes);
        await Eventually.Holds(() => World.Query("SELECT count(*) FROM index_entries UNION ALL SELECT count(*) FROM index_contents").Sum() == 0);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_collection_has_at_most_16_indexes_and_is_listed_even_if_it_has_only_indexes()
    {
        for (var i = 0; i < 16; i++)
        {
            Assert.Equal(ChangeResult.Created, Result(await World.Run(Index($"i{i}", "n"))));
        }

        Assert.Equal(new Outcome.TooManyIndexes(), await World.Run(Index("i16", "n")));
        Assert.Equal(ChangeResult.Replaced, Result(await World.Run(Index("i15", "m"))));
        Assert.Equal([("things", 0L)], World.Reader.Collections().Collections);
        await World.Run(Put("a"));
        Assert.Equal([("things", 1L)], World.Reader.Collections().Collections);
    }

    [Fact]
    public async Task The_digest_covers_index_definitions_but_not_index_entries()
    {
        World = new(digestEvery: 1);
        await World.Run(Put("a", """{"n":1}"""));
        await World.Run(Index("by-n", "n"));
        await Ready(World);
        var with = World.Digests[^1].Digest;
        await World.Run(NoIndex("by-n"));

        Assert.NotEqual(World.Digests[0].Digest, with);
        Assert.Equal(World.Digests[0].Digest, World.Digests[^1].Digest);
        Assert.Equal(World.Digests[^1].Digest, World.ReopenAndGetState().Digest);
    }

    [Fact]
    public async Task Reading_a_damaged_index_definition_throws_DamagedStateException()
    {
        await World.Run(Index("by-n", "n"));
        World.Tamper("UPDATE indexes SET path = 'm'");

        Assert.Throws<DamagedStateException>(() => World.Reader.Indexes("things"));
        Assert.Throws<DamagedStateException>(() => Page(World, "n"));
    }

    [Fact, Tier(Tier.Full)]
    public async Task An_index_build_resumes_after_a_restart_and_includes_concurrent_writes()
    {
        await World.RunAll([.. Enumerable.Range(0, 3000).Select(i => Put($"d{i:D4}", $$"""{"n":{{i % 10}},"x":"{{new string('x', 500)}}"}"""))]);
        await World.Run(Index("by-n", "n"));
        World.Reopen();
        await World.Run(Put("a", """{"n":-1}"""));
        await World.Run(Put("z", """{"n":-2}"""));
        await World.Run(Delete("d1500"));

        await Ready(World);
        Assert.Equal(3001, World.Query("SELECT count(*) FROM index_entries").Single());
        Assert.Equal("z a", string.Join(' ', Page(World, "n", limit: 2).Items.Select(d => d.Id)));
    }

    [Fact, Tier(Tier.Full)]
    public async Task Indexes_work_on_a_node_that_installed_a_snapshot()
    {
        await RunAndFill([Put("a", """{"n":1}"""), Index("by-n", "n")]);
        using var other = new StoreWorld();

        other.Install(await World.SendSnapshot(other), new(new(1), null));

        await Ready(other);
        Assert.Equal("by-n", Page(other, "n").Cost.Index);
        Assert.Equal(ChangeResult.Created, Result(await other.Run(Put("b", """{"n":0}"""))));
        Assert.Equal("b a", string.Join(' ', Page(other, "n").Items.Select(d => d.Id)));
    }

    [Theory]
    [InlineData("UPDATE index_entries SET key = x'3001' WHERE id = 'd5'")]
    [InlineData("UPDATE index_entries SET document = 1 WHERE id = 'd5'")]
    public async Task A_list_bypasses_an_index_with_a_corrupt_entry_and_the_index_is_rebuilt(string damage)
    {
        World = new(isChecked: false);
        await RunAndFill([.. Enumerable.Range(1, 9).Select(i => Put($"d{i}", $$"""{"n":{{i}}}""")), Index("by-n", "n")]);
        World.Tamper(damage);

        var page = Page(World, "n");

        Assert.Equal("d1 d2 d3 d4 d5 d6 d7 d8 d9", string.Join(' ', page.Items.Select(d => d.Id)));
        Assert.Null(page.Cost.Index);
        await Eventually.Holds(() => Page(World, "n").Cost.Index == "by-n");
        Assert.Empty(World.Damage);
    }

    [Fact]
    public async Task An_index_is_rebuilt_when_a_delete_finds_its_index_entry_missing()
    {
        World = new(isChecked: false);
        await RunAndFill([Put("a", """{"n":1}"""), Put("b", """{"n":2}"""), Index("by-n", "n")]);
        World.Tamper("DELETE FROM index_entries");
        await World.Run(Delete("a"));

        await Eventually.Holds(() => Page(World, "n") is { Cost.Index: "by-n", Items: [{ Id: "b" }] });
    }

    [Fact, Tier(Tier.Full)]
    public async Task The_background_check_finds_and_repairs_missing_entries_in_every_index()
    {
        await RunAndFill([Put("a", """{"n":1,"m":1}"""), Put("b", """{"n":2,"m":2}"""), Index("by-n", "n"), Index("by-m", "m")]);
        World.Close();
        World.Tamper("DELETE FROM index_entries WHERE id = 'a'");
        World.Open();

        foreach (var path in new[] { "n", "m" })
        {
            await Eventually.Holds(() => Page(World, path) is { Items: [{ Id: "a" }, { Id: "b" }] } page && page.Cost.Index == $"by-{path}");
        }

        Assert.Empty(World.Damage);
    }

    [Fact]
    public async Task A_forced_recovery_rebuilds_the_indexes()
    {
        await RunAndFill([Put("a", """{"n":1}"""), Put("b", """{"n":2}"""), Index("by-n", "n")]);
        World.Close();
        World.Tamper("UPDATE documents SET body = CAST('{\"n\":3}' AS BLOB) WHERE id = 'a'");
        World.Tamper("UPDATE indexes SET updated_at = 9");
        DataDirectory.Recover(World.Path, null, "test", new("n1"), _ => { }, force: true);
        World.Open();

        await Eventually.Holds(() => Page(World, "n") is { Cost.Index: "by-n", Items: [{ Id: "b" }, { Id: "a" }] });
        Assert.Empty(World.Damage);
    }

    private static Command Index(string name, string path) => new(null, [new Change.PutIndex("things", name, path)]);

    private static Command NoIndex(string name) => new(null, [new Change.DeleteIndex("things", name)]);

    private static ChangeResult Result(Outcome outcome) => Assert.Single(Assert.IsType<Outcome.Done>(outcome).Results);

    private async Task RunAndFill(IReadOnlyList<Command> commands)
    {
        await World.RunAll(commands);
        await Ready(World);
    }

    private static Task Ready(StoreWorld world) =>
        Eventually.Holds(() => world.Query($"SELECT count(*) FROM index_contents WHERE state != {Complete}").Single() == 0);

    private static QueryResult.Page Page(StoreWorld world, string sort, string filters = "", int limit = 100) =>
        Assert.IsType<QueryResult.Page>(world.Reader.List(Query(sort, filters, limit), Cancelled).Result);

    private static DocumentQuery Query(string sort, string filters, int limit = 100) => new(
        "things",
        [.. Filters(filters)],
        new([.. sort.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(p => new SortPath(FieldPath.Parse(p.TrimStart('-'), out _)!, p.StartsWith('-')))]),
        null)
    {
        Limits = new(limit, 1000, long.MaxValue),
    };

    private static IEnumerable<Filter> Filters(string filters) => filters.Split('&', StringSplitOptions.RemoveEmptyEntries)
        .Select(f => f.Split('=')).Select(f => UrlFilter.Parse(f[0], f[1], FilterRules.OfQuery, out var fault) ?? throw new InvalidOperationException(fault));
}
