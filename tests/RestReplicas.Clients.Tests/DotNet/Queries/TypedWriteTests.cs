using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>Patches by expressions, lifetimes, and ids that cannot exist.</summary>
[Collection(OutsideClients.Name)]
public sealed class TypedWriteTests(ServedCluster cluster) : TypedCallTest(cluster)
{
    [Fact, Tier(Tier.Full)]
    public async Task A_typed_patch_stores_the_same_JSON_as_serializing_the_changed_object()
    {
        CultureInfo.CurrentCulture = OtherCulture.Create();
        var before = new Article { Note = "old", Price = 1m, Maker = new("Oslo", 1900), Tags = ["a", "b", "c"], Stock = { ["x"] = 1 } };
        var articles = await Fill("typed-patch", before);

        var version = await articles.PatchAsync(
            "0",
            patch => patch
                .Set(a => a.Price, 20).Increment(a => a.Price, -0.05m).Increment(a => a.Limit, 1).Increment(a => a.Rank!.Value, 1)
                .Set(a => a.Note, null).Set(a => a.Day, null).Set(a => a.Odd, "\"é\"").Set(a => a.Shelf, 7)
                .Set(a => a.NamedStage, Stage.Paid).Set(a => a.Code, new Code(5)).Set(a => a.Maker!.HomeTown, "Bergen")
                .Set(a => a.Tags[1], "B").Remove(a => a.Tags[0]).Append(a => a.Tags, "d").Append(a => a.Sizes, 4)
                .Remove(a => a.Stock["x"]).Increment(a => a.Stock["a/b"], 3).Increment(a => a.Rank, 1),
            cancellationToken: Cancelled);
        await Store.CreateBatch().Patch(articles, "0", patch => patch.Increment(a => a.Limit, 1), version).ExecuteAsync(null, Cancelled);

        var expected = new Article
        {
            Price = 19.95m,
            Limit = 2,
            Rank = 2,
            Odd = "\"é\"",
            Shelf = 7,
            NamedStage = Stage.Paid,
            Code = new(5),
            Maker = new("Bergen", 1900),
            Tags = ["B", "c", "d"],
            Sizes = [4],
            Stock = { ["a/b"] = 3 },
        };
        await articles.PutAsync("1", expected, cancellationToken: Cancelled);
        var stored = await Store.Collection<JsonElement>("typed-patch").Query().Select(raw => raw.Value).ToListAsync(Cancelled);
        Assert.True(JsonElement.DeepEquals(stored[0], stored[1]), $"{stored[0]}\n{stored[1]}");
    }

    [Fact]
    public async Task PutAsync_accepts_an_expected_version_and_a_time_to_live()
    {
        var locks = Store.Collection<Counter>("typed-locks");
        var taken = await locks.AddAsync("lock", new("one", 1), TimeSpan.FromHours(1), Cancelled);

        await locks.PutAsync("lock", new("one", 2), TimeSpan.FromDays(10), taken.Version, cancellationToken: Cancelled);

        var late = locks.PutAsync("lock", new("two", 1), TimeSpan.FromDays(1), taken.Version, cancellationToken: Cancelled);
        Assert.Equal("precondition-failed", await ProblemOf(late));
        var renewed = await locks.GetAsync("lock", cancellationToken: Cancelled);
        Assert.Equal(2, renewed!.Value.Count);
        Assert.InRange(renewed.ExpiresAt!.Value, DateTimeOffset.UtcNow.AddDays(9), DateTimeOffset.UtcNow.AddDays(11));
    }

    [Theory]
    [InlineData("a@b")]
    [InlineData("")]
    [InlineData("..")]
    [InlineData("_schema")]
    [InlineData("_Changes")]
    [InlineData("a/_versions")]
    [InlineData("possible")]
    public async Task An_invalid_id_behaves_like_the_id_of_a_missing_document(string id)
    {
        var counters = Store.Collection<Counter>("typed-ids");

        Assert.Null(await counters.GetAsync(id, cancellationToken: Cancelled));
        Assert.Empty(await counters.VersionsAsync(id, Cancelled).ToListAsync(Cancelled));
        Assert.False(await counters.DeleteAsync(id, cancellationToken: Cancelled));
        Assert.Equal("not-found", await ProblemOf(counters.UpdateAsync(id, counter => counter, Cancelled)));
        Assert.Equal("not-found", await ProblemOf(counters.PatchAsync(id, "{}", cancellationToken: Cancelled)));
        Assert.Equal("precondition-failed", await ProblemOf(counters.PatchAsync(id, "{}", "1.1", cancellationToken: Cancelled)));
        Assert.Equal("precondition-failed", await ProblemOf(counters.DeleteAsync(id, "1.1", cancellationToken: Cancelled)));
    }

    [Fact]
    public async Task An_id_of_128_characters_is_found_and_a_longer_id_returns_null()
    {
        var counters = Store.Collection<Counter>("typed-long-ids");
        var longest = "_A-.~9".PadRight(128, 'z');
        await counters.PutAsync(longest, new("one", 1), cancellationToken: Cancelled);

        Assert.NotNull(await counters.GetAsync(longest, cancellationToken: Cancelled));
        Assert.Null(await counters.GetAsync(longest + "z", cancellationToken: Cancelled));
    }
}
