using Microsoft.Extensions.Logging;
using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>Deletions, patches, indexes and schemas by expressions, and interpolated queries, on real nodes.</summary>
[Collection(OutsideClients.Name)]
public sealed class TypedCallTests : IDisposable
{
    private readonly Warnings _warnings = new();
    private readonly string _nodes;
    private readonly ReplicaStore _store;

    public TypedCallTests(ServedCluster cluster)
    {
        _nodes = string.Join(',', cluster.Urls);
        var options = new ReplicaStoreOptions { Nodes = _nodes, Timeout = Eventually.Limit };
        options.SerializerOptions.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull;
        _store = new(options, logger: _warnings);
    }

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task A_query_deletes_only_the_documents_that_match()
    {
        var articles = await Fill("typed-delete", [.. Enumerable.Range(0, 250).Select(number => new Article { Limit = number })]);
        int[] none = [];

        Assert.Equal(0, await articles.Where(a => none.Contains(a.Limit)).DeleteAsync(cancellationToken: Cancelled));
        Assert.Equal(246, await articles.Where(a => a.Limit >= 3 && a.Limit != 7).DeleteAsync(cancellationToken: Cancelled));

        Assert.Equal([0, 1, 2, 7], await articles.OrderBy(a => a.Limit).Select(a => a.Value.Limit).ToListAsync(Cancelled));
    }

    [Fact]
    public async Task A_deletion_that_may_select_everything_by_mistake_must_be_confirmed()
    {
        var articles = await Fill("typed-all", new() { Limit = 1 }, new() { Limit = 2 }, new() { Limit = 3 });
        string? search = null;
        var unfiltered = articles.Where(a => search == null || a.Name == search);
        var withoutNote = articles.Where(a => a.Note == null && a.Limit == 1);
        var past = withoutNote.WithConsistency(ReadConsistency.AsOf(DateTimeOffset.UtcNow));

        await Assert.ThrowsAsync<InvalidOperationException>(() => unfiltered.DeleteAsync(cancellationToken: Cancelled));
        await Assert.ThrowsAsync<InvalidOperationException>(() => past.DeleteAsync(all: true, cancellationToken: Cancelled));
        await Assert.ThrowsAsync<ReplicaStoreException>(() => Delete(articles.Where(a => a.Note == null)));
        await Assert.ThrowsAsync<ReplicaStoreException>(() => Delete(withoutNote.Where("misspelled[ne]=1")));
        Assert.Equal(3, await unfiltered.CountAsync(Cancelled));

        Assert.Equal(1, await withoutNote.DeleteAsync(all: true, cancellationToken: Cancelled));
        Assert.Equal(1, await articles.Where(a => a.Limit == 2).DeleteAsync(all: true, cancellationToken: Cancelled));
        Assert.Equal(1, await unfiltered.DeleteAsync(all: true, cancellationToken: Cancelled));
        Assert.Equal(0, await Delete(articles.Where(a => a.Note == null)));
    }

    [Fact]
    public async Task A_deletion_that_only_looks_for_an_empty_text_must_be_confirmed()
    {
        var articles = await Fill("typed-empty-text", new() { Limit = 1, Note = "a" }, new() { Limit = 2, Note = "b" }, new());
        var text = "";
        var withNote = articles.Where(a => a.Note != null && a.Note.StartsWith(text, StringComparison.Ordinal));

        await Assert.ThrowsAsync<InvalidOperationException>(() => Delete(withNote));
        await Assert.ThrowsAsync<InvalidOperationException>(() => Delete(articles.Where(a => a.Name.Contains(text))));
        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            Delete(articles.Where(a => a.Name.Contains(text) || a.Odd.Contains(text))));

        Assert.Equal(1, await Delete(withNote.Where(a => a.Limit == 1)));
        Assert.Equal(1, await withNote.DeleteAsync(all: true, cancellationToken: Cancelled));
        Assert.Equal(1, await articles.Query().CountAsync(Cancelled));
    }

    [Fact]
    public async Task A_narrow_deletion_needs_no_confirmation_for_a_member_that_no_document_has()
    {
        var articles = await Fill(
            "typed-narrow", [.. Enumerable.Range(0, 5).Select(number => new Article { Limit = number, Tags = ["a", "b"] })]);

        Assert.Equal(1, await Delete(articles.Where(a => a.Tags.Count == 2 && a.Limit == 3)));
        Assert.Equal(1, await Delete(articles.Where(a => a.Limit == 1 && a.Sizes.Length == 0)));
        Assert.Equal(1, await Delete(articles.Where("limit[eq]=2").Where(a => a.Note == null)));
        Assert.Equal(1, await Delete(articles.Where(a => a.Limit != 0 && a.Note == null)));

        Assert.Equal(0, Assert.Single(await articles.Query().ToListAsync(Cancelled)).Value.Limit);
    }

    [Fact]
    public async Task Filters_on_the_same_or_on_missing_members_are_combined_as_in_the_expression()
    {
        var articles = await Fill(
            "typed-combined",
            new() { Name = "a", Tags = ["x"], Sizes = [1] },
            new() { Name = "b", Tags = ["x"] },
            new() { Name = "c" });

        Assert.Equal(2, await articles.Where(a => a.Tags.Count == 0 || a.Sizes.Length == 0).CountAsync(Cancelled));
        Assert.Equal(0, await articles.Where("name=a").Where(a => a.Name == "b").DeleteAsync(cancellationToken: Cancelled));
        Assert.Equal(0, await articles.Where("name=a").Where("name[eq]=b").DeleteAsync(cancellationToken: Cancelled));
        Assert.Equal(1, await articles.Where("name[in]=a,b").Where(a => a.Name == "b" || a.Name == "c").CountAsync(Cancelled));
        Assert.Equal(0, await articles.Where(a => a.Tags.Any() && a.Tags.Count == 0).CountAsync(Cancelled));
    }

    [Fact]
    public async Task A_token_of_another_query_is_refused()
    {
        var articles = await Fill("typed-token", new() { Limit = 1 }, new() { Limit = 2 });
        var page = await articles.Where(a => a.Limit > 0).GetPageAsync(1, "", Cancelled);

        var refusal = await Assert.ThrowsAsync<ReplicaStoreException>(() =>
            articles.Where(a => a.Limit > 1).GetPageAsync(1, page.ContinuationToken, Cancelled));

        Assert.Equal(HttpStatusCode.BadRequest, refusal.StatusCode);
        Assert.Equal(2, (await articles.Query().GetPageAsync(5000, cancellationToken: Cancelled)).Items.Count);
    }

    [Fact]
    public async Task A_patch_stores_what_the_serializer_would_have_written()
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
        await _store.CreateBatch().Patch(articles, "0", patch => patch.Increment(a => a.Limit, 1), version).ExecuteAsync(null, Cancelled);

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
        var stored = await _store.Collection<JsonElement>("typed-patch").Query().Select(raw => raw.Value).ToListAsync(Cancelled);
        Assert.True(JsonElement.DeepEquals(stored[0], stored[1]), $"{stored[0]}\n{stored[1]}");
    }

    [Fact]
    public async Task A_unique_index_has_the_members_and_the_condition_of_its_expressions()
    {
        var stays = await Fill("typed-unique", new Article { Name = "room", Sizes = [1, 2] });
        for (var start = 0; start < 2; start++)
        {
            await stays.PutIndexAsync(
                "night",
                [a => a.Name, a => a.Sizes],
                unique: true,
                ignoreCase: true,
                where: a => a.Stage != Stage.Cancelled && a.Day == null && a.Odd != "a&b",
                Cancelled);
        }

        await stays.AddAsync(new() { Name = "room", Sizes = [3] }, Cancelled);
        await stays.AddAsync(new() { Name = "other", Sizes = [2] }, Cancelled);
        await stays.AddAsync(new() { Name = "room", Sizes = [2], Stage = Stage.Cancelled }, Cancelled);
        await stays.AddAsync(new() { Name = "room", Sizes = [2], Day = DateOnly.MinValue }, Cancelled);
        await stays.AddAsync(new() { Name = "room", Sizes = [2], Odd = "a&b" }, Cancelled);

        Assert.Equal("not-unique", await ProblemOf(stays.AddAsync(new() { Name = "ROOM", Sizes = [2, 9] }, Cancelled)));
        var broken = stays.PutIndexAsync("name", a => new { a.Name, a.Limit }, unique: true, cancellationToken: Cancelled);
        Assert.Equal("not-unique", await ProblemOf(broken));
    }

    [Fact]
    public async Task The_schema_of_a_type_takes_its_own_documents_and_refuses_others()
    {
        var draw = new Draws(new Random(1));
        var articles = _store.Collection<Article>("typed-schema");
        await articles.PutSchemaAsync(Cancelled);

        // A maker without a year lacks a parameter of its constructor.
        var drawn = Enumerable.Range(0, 20).Select(_ => draw.Article() with { MadeAt = DateTime.UnixEpoch });
        await Fill("typed-schema", [.. drawn, new() { MadeAt = DateTime.UnixEpoch, Maker = new("Oslo", null) }]);

        var raw = _store.Collection<JsonElement>("typed-schema");
        foreach (var wrong in (string[])["""{"price":"cheap"}""", """{"name":null}""", """{"namedStage":"Lost"}""", """{"maker":{}}"""])
        {
            Assert.Equal("schema-violation", await ProblemOf(raw.AddAsync(JsonElement.Parse(wrong), Cancelled)));
        }
    }

    [Fact]
    public async Task The_schema_of_a_type_allows_missing_nullable_members_and_has_the_bounds_of_integers()
    {
        using var store = new ReplicaStore(new ReplicaStoreOptions { Nodes = _nodes, Timeout = Eventually.Limit }); // it writes nulls
        var raw = store.Collection<JsonElement>("typed-bounds");
        var shelves = store.Collection<Shelf>("typed-bounds");
        await raw.PutAsync("old", JsonElement.Parse("""{"level":254,"label":null}"""), cancellationToken: Cancelled);
        await shelves.PutSchemaAsync(Cancelled);

        await Patch(patch => patch.Increment(shelf => shelf.Level, 1));

        Assert.Equal("schema-violation", await ProblemOf(Patch(patch => patch.Increment(shelf => shelf.Level, 1))));
        Assert.Equal("schema-violation", await ProblemOf(Patch(patch => patch.Increment(shelf => shelf.Free, -1))));
        Assert.Equal("schema-violation", await ProblemOf(raw.AddAsync(JsonElement.Parse("""{"level":1}"""), Cancelled)));
        Assert.Equal(new Shelf(255, null, null) { Label = null }, (await shelves.GetAsync("old", cancellationToken: Cancelled))!.Value);

        Task Patch(Action<PatchBuilder<Shelf>> patch) => shelves.PatchAsync("old", patch, cancellationToken: Cancelled);
    }

    [Fact]
    public async Task Each_element_of_an_interpolated_collection_is_one_value()
    {
        CultureInfo.CurrentCulture = OtherCulture.Create();
        var articles = await Fill(
            "typed-interpolated",
            new() { Name = "Smith, John", Price = 9.95m, NamedStage = Stage.Paid, Tags = ["a", "b"] },
            new() { Name = "Smith", Price = -1m, NamedStage = Stage.Open, Tags = ["a"] },
            new() { Name = "\"a\" & b", Limit = 249, Day = new(2026, 1, 2) });
        string[] names = ["Smith, John", "\"a\" & b"];
        string[] none = [];
        string[] tags = ["a", "b"];
        string[] order = ["-limit", "price"];
        List<decimal> prices = [9.95m, -1m];
        HashSet<Stage> stages = [Stage.Paid, Stage.Cancelled];
        DateTime[] days = [new(2026, 1, 2)];

        Assert.Equal("0 2", await Ids($"name[in]={names}"));
        Assert.Equal("0 2", await Ids($"name={names}"));
        Assert.Equal("1", await Ids($"name[ne]={names}"));
        Assert.Equal("0 1", await Ids($"price[in]={prices}"));
        Assert.Equal("0 1", await Ids($"price[in]={prices:F2}"));
        Assert.Equal("0", await Ids($"price={9.95m}"));
        Assert.Equal("0", await Ids($"namedStage[in]={stages}"));
        Assert.Equal("1", await Ids($"namedStage={Stage.Open}"));
        Assert.Equal("2", await Ids($"day[in]={days:yyyy-MM-dd}"));
        Assert.Equal("0", await Ids($"tags[contains]={tags}"));
        Assert.Equal("2", await Ids($"limit[in]={Enumerable.Range(1, 250)}"));
        Assert.Equal("", await Ids($"name[in]={none}&sort=price"));
        Assert.Equal("2 1 0", await Ids($"name[ne]={none}&sort={order}"));
        Assert.Equal("1", await Ids($"name[in]={string.Join(',', "Smith", "Jones")}"));

        async Task<string> Ids(ListQuery query) =>
            string.Join(' ', await articles.ListAsync(query, cancellationToken: Cancelled).Select(a => a.Id).ToListAsync(Cancelled));
    }

    [Fact]
    public async Task Hints_are_logged()
    {
        var articles = await Fill("typed-hints", new Article { Price = 1 });

        Assert.Single(await articles.Where(a => a.Price == 1).ToListAsync(Cancelled));
        Assert.Empty(_warnings.Lines);

        await articles.ListAsync($"{nameof(Article.Price)}=1", cancellationToken: Cancelled).ToListAsync(Cancelled);
        await articles.Where("Price=1").GetPageAsync(1, cancellationToken: Cancelled);
        await articles.SummarizeAsync("sum=Price", cancellationToken: Cancelled);
        Assert.Equal(3, _warnings.Lines.Count(line => line.Contains("They have 'price'", StringComparison.Ordinal)));

        await articles.PutSchemaAsync("""{"requierd":["price"]}""", Cancelled);
        Assert.Contains("requierd", _warnings.Lines.Last(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a@b")]
    [InlineData("")]
    [InlineData("..")]
    [InlineData("_schema")]
    [InlineData("_Changes")]
    [InlineData("a/_versions")]
    [InlineData("possible")]
    public async Task An_id_that_cannot_exist_is_not_found_like_any_other(string id)
    {
        var counters = _store.Collection<Counter>("typed-ids");

        Assert.Null(await counters.GetAsync(id, cancellationToken: Cancelled));
        Assert.Empty(await counters.VersionsAsync(id, Cancelled).ToListAsync(Cancelled));
        Assert.False(await counters.DeleteAsync(id, cancellationToken: Cancelled));
        Assert.Equal("not-found", await ProblemOf(counters.UpdateAsync(id, counter => counter, Cancelled)));
        Assert.Equal("not-found", await ProblemOf(counters.PatchAsync(id, "{}", cancellationToken: Cancelled)));
        Assert.Equal("precondition-failed", await ProblemOf(counters.PatchAsync(id, "{}", "1.1", cancellationToken: Cancelled)));
        Assert.Equal("precondition-failed", await ProblemOf(counters.DeleteAsync(id, "1.1", cancellationToken: Cancelled)));
    }

    [Fact]
    public async Task The_longest_id_is_found_and_a_longer_one_is_not()
    {
        var counters = _store.Collection<Counter>("typed-long-ids");
        var longest = "_A-.~9".PadRight(128, 'z');
        await counters.PutAsync(longest, new("one", 1), cancellationToken: Cancelled);

        Assert.NotNull(await counters.GetAsync(longest, cancellationToken: Cancelled));
        Assert.Null(await counters.GetAsync(longest + "z", cancellationToken: Cancelled));
    }

    [Fact]
    public async Task A_put_takes_a_version_and_a_lifetime()
    {
        var locks = _store.Collection<Counter>("typed-locks");
        var taken = await locks.AddAsync("lock", new("one", 1), TimeSpan.FromHours(1), Cancelled);

        await locks.PutAsync("lock", new("one", 2), TimeSpan.FromDays(10), taken.Version, cancellationToken: Cancelled);

        var late = locks.PutAsync("lock", new("two", 1), TimeSpan.FromDays(1), taken.Version, cancellationToken: Cancelled);
        Assert.Equal("precondition-failed", await ProblemOf(late));
        var renewed = await locks.GetAsync("lock", cancellationToken: Cancelled);
        Assert.Equal(2, renewed!.Value.Count);
        Assert.InRange(renewed.ExpiresAt!.Value, DateTimeOffset.UtcNow.AddDays(9), DateTimeOffset.UtcNow.AddDays(11));
    }

    private static Task<long> Delete(ReplicaQuery<Article> query) => query.DeleteAsync(cancellationToken: Cancelled);

    private static async Task<string?> ProblemOf(Task call) => (await Assert.ThrowsAsync<ReplicaStoreException>(() => call)).Problem;

    /// <summary>Stores articles under the ids 0, 1 and so on.</summary>
    private async Task<ReplicaCollection<Article>> Fill(string name, params Article[] documents)
    {
        var articles = _store.Collection<Article>(name);
        var batch = _store.CreateBatch();
        foreach (var (number, article) in documents.Index())
        {
            batch.Put(articles, $"{number}", article);
        }

        await batch.ExecuteAsync(cancellationToken: Cancelled);
        return articles;
    }

    private sealed record Shelf(byte Level, string? Note, ushort? Free)
    {
        public required string? Label { get; init; }
    }

    private sealed class Warnings : ILogger<ReplicaStore>
    {
        public ConcurrentQueue<string> Lines { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Lines.Enqueue(formatter(state, exception));
    }
}
