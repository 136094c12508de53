namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>A missing field counts as the value that it reads as, in queries, totals and unique indexes.</summary>
[Collection(OutsideClients.Name)]
public sealed class MissingFieldTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    [Fact]
    public async Task A_missing_field_has_its_initial_value_and_a_stored_null_has_not()
    {
        var accounts = await Given<Account>("{}", """{"plan":"pro"}""", """{"plan":"pro"}""", """{"plan":"free"}""", """{"plan":null}""");

        Assert.Equal("0 3", await Ids(accounts.Where(a => a.Plan == "free")));
        Assert.Equal("4", await Ids(accounts.Where(a => a.Plan == null)));
        Assert.Equal("0 3 4", await Ids(accounts.Where(a => a.Plan != "pro")));
        Assert.Equal("0 1 2 3 4", await Ids(accounts.Where(a => a.DeletedAt == null && a.Favorite.Sku == "tea" && a.Tags.Contains("new"))));
    }

    [Fact]
    public async Task An_initializer_that_is_not_constant_throws_only_while_a_possible_match_lacks_the_field()
    {
        var accounts = await Given<Account>("""{"email":"a","createdAt":"2020-01-01T00:00:00Z"}""", "{}");
        var old = accounts.Where(a => a.CreatedAt < DateTime.UtcNow);

        Assert.Equal("0", await Ids(old.Where(a => a.Email == "a")));
        await Assert.ThrowsAsync<NotSupportedException>(() => Ids(old));
        await Assert.ThrowsAsync<NotSupportedException>(() => old.CountAsync(Cancelled));
        await Assert.ThrowsAsync<NotSupportedException>(() => old.GetPageAsync(1, null, Cancelled));
        await Assert.ThrowsAsync<NotSupportedException>(() => accounts.Query().GroupBy(a => a.CreatedAt.Year).CountAsync(Cancelled));
        var refusal = await Assert.ThrowsAsync<NotSupportedException>(() => Delete(old));
        Assert.True(refusal.Message.ContainsAll("'1'", "'createdAt'"), refusal.Message);

        var lacking = accounts.Where($"createdAt[exists]=false");
        await lacking.PatchAsync(patch => patch.Set(a => a.CreatedAt, DateTime.UnixEpoch), cancellationToken: Cancelled);
        Assert.Equal(2, await Delete(old));
    }

    [Fact]
    public async Task Required_properties_do_not_hide_an_initializer_and_one_that_depends_on_another_field_is_not_constant()
    {
        var posts = await Given<Post>("""{"title":"a","author":"b"}""");

        Assert.Equal("0", await Ids(posts.Where(p => p.Stars == 3 && p.Author == "b")));
        await Assert.ThrowsAsync<NotSupportedException>(() => Ids(posts.Where(p => p.Slug == null)));
        await Assert.ThrowsAsync<NotSupportedException>(() => Delete(posts.Where(p => p.Score == 0)));
        await Assert.ThrowsAsync<NotSupportedException>(() => Delete(posts.Where(p => !p.IsPaid)));
        await Assert.ThrowsAsync<NotSupportedException>(() => Delete(posts.Where(p => p.Byline != "b")));
    }

    [Fact]
    public async Task The_search_for_another_spelling_causes_no_warning()
    {
        var accounts = await Given<Account>("""{"plan":"free","credits":1,"email":"a"}""");

        Assert.Equal("", await Ids(accounts.Where(a => a.Plan != "free" || a.Credits == 100)));
        Assert.Equal(1, await accounts.Query().SumAsync(a => a.Credits, Cancelled));
        Assert.Equal("0", await Ids(accounts.Where(a => a.Email == "a")));
        Assert.Equal("", await Ids(accounts.Where(a => a.Credits == 2).OrderBy(a => a.Credits)));
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task Other_ways_to_write_Any_select_the_same_documents()
    {
        var accounts = await Given<Account>("""{"lines":[{"sku":"a"}]}""", """{"lines":[{"count":2}]}""", "{}");

        Assert.Equal("0", await Ids(accounts.Where(a => a.Lines.Select(l => l.Count).Contains(1))));
        Assert.Equal("0", await Ids(accounts.Where(a => a.Lines.Where(l => l.Count == 1).Any())));
        Assert.Equal("0", await Ids(accounts.Where(a => a.Lines.Count(l => l.Count == 1) > 0)));
    }

    [Fact]
    public async Task Totals_and_groups_are_those_of_the_documents_as_they_are_read()
    {
        var accounts = await Given<Account>(
            """{"lines":[{"sku":"a"},{"sku":"b","count":2}],"deletedAt":"2026-01-31T23:00:00-05:00"}""",
            """{"plan":"free","credits":1,"lines":[{"sku":"a","count":5}],"tags":["x","y"],"deletedAt":"2026-01-02T00:00:00Z"}""",
            """{"plan":null,"credits":3,"lines":[],"tags":[]}""",
            """{"plan":"pro","credits":8}""");
        var all = accounts.OrderBy(a => a.Email);
        var lines = all.SelectMany(a => a.Lines);

        var totals = await all.SummarizeAsync(a => a.Credits, Cancelled);
        Assert.Equal((new(4, 112, 1, 100), 28m), (totals, totals.Average!.Value));
        Assert.Equal([new(null, 3), new("free", 101), new("pro", 8)], await all.GroupBy(a => a.Plan).SumAsync(a => a.Credits, Cancelled));
        Assert.Equal([new("a", 6), new("b", 2)], await lines.GroupBy(l => l.Sku).SumAsync(l => l.Count, Cancelled));
        Assert.Equal(3, await lines.CountAsync(Cancelled));
        Assert.Equal([new("new", 2), new("x", 1), new("y", 1)], await all.SelectMany(a => a.Tags).GroupBy(t => t).CountAsync(Cancelled));
        var months = all.Where(a => a.DeletedAt != null).GroupBy(a => new { a.Plan, a.DeletedAt!.Value.Year, a.DeletedAt.Value.Month });
        Assert.Equal("[{ Plan = free, Year = 2026, Month = 1 }, 2]", $"{Assert.Single(await months.CountAsync(Cancelled))}");
        Assert.Equal(0, await all.Where(a => a.Credits < 0).SumAsync(a => a.Credits, Cancelled));
    }

    [Fact]
    public async Task The_condition_of_a_unique_index_holds_for_null_and_for_a_missing_field()
    {
        var accounts = await Given<Account>("""{"email":"a"}""", """{"email":"a","deletedAt":"2020-01-01T00:00:00Z"}""");
        for (var start = 0; start < 2; start++)
        {
            await accounts.PutIndexAsync("email", a => a.Email, unique: true, false, a => a.DeletedAt == null, Cancelled);
        }

        Assert.Equal("not-unique", await ProblemOf(Put("2", """{"email":"a","deletedAt":null}""")));
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task A_unique_index_with_the_earlier_condition_is_not_taken_for_the_exact_one()
    {
        var accounts = await Given<Account>("""{"email":"a"}""");
        var earlier = new Client.Sending.Request(HttpMethod.Put, $"/v1/{Name}/_indexes/email")
        {
            Body = """{"path":"email","unique":true,"where":"deletedAt[exists]=false"}"""u8.ToArray(),
        };
        await Store.Send(earlier with { IdempotencyKey = $"{Name}-1" }, Cancelled);

        var exact = accounts.PutIndexAsync("email", a => a.Email, unique: true, false, a => a.DeletedAt == null, Cancelled);

        Assert.Equal("refused", await ProblemOf(exact));
    }

    private sealed record Post(string Title, int[]? Votes, Stage Stage, int Stars = 3)
    {
        public required string Author { get; init; }

        public string Slug { get; init; } = Title;

        public int Score { get; init; } = Votes?.Sum() ?? 0;

        public bool IsPaid { get; init; } = Stage == Stage.Paid;

        public string Byline { get => field ?? Author; init; }
    }
}
