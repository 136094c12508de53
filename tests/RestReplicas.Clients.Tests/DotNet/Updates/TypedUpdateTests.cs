using RestReplicas.Client;
using RestReplicas.Clients.Tests.DotNet.Queries;

namespace RestReplicas.Clients.Tests.DotNet.Updates;

[Collection(OutsideClients.Name)]
public sealed class TypedUpdateTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    [Fact]
    public async Task Jobs_of_an_older_type_are_taken_in_their_order_and_each_by_one_worker()
    {
        string[] older = ["""{"priority":9}""", """{"priority":7,"Lives":2}""", """{"state":0,"priority":8,"lives":5}"""];
        var jobs = await Given<Job>([.. older, .. Enumerable.Repeat("""{"priority":1}""", 8)]);
        Task<Document<Job>?> Take() => jobs.Where(j => j.State == JobState.Waiting).OrderByDescending(j => j.Priority)
            .ModifyFirstAsync(u => u.Set(j => j.State, JobState.Running).Increment(j => j.Lives, -1), cancellationToken: Cancelled);

        Assert.Equal(new Job(JobState.Running, Priority: 9, Lives: 2), (await Take())!.Value);
        Assert.Equal(new Job(JobState.Running, Priority: 8, Lives: 4), (await Take())!.Value);
        Assert.Equal(new Job(JobState.Running, Priority: 7, Lives: 1), (await Take())!.Value);
        var rest = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Take()));
        Assert.Distinct(rest.Select(job => job!.Id));
        Assert.Null(await Take());
    }

    [Fact]
    public async Task An_update_whose_result_does_not_fit_the_type_says_that_it_was_applied()
    {
        await Put("a", """{"priority":1,"tries":"many"}""");

        var error = await Assert.ThrowsAsync<UnreadableDocumentException>(() =>
            Store.Collection<Job>(Name).ModifyAsync("a", u => u.Increment(j => j.Priority, 6), cancellationToken: Cancelled));

        Assert.StartsWith("The update was applied, so do not repeat it. The document 'a'", error.Message, StringComparison.Ordinal);
        Assert.Contains("\"priority\":7", Assert.Single(await Stored()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Concurrent_upserts_by_a_unique_value_create_one_whole_document()
    {
        var tags = Store.Collection<Tag>(Name);
        await tags.PutSchemaAsync(cancellationToken: Cancelled);
        await tags.PutIndexAsync("name", [t => t.Name, t => t.Shard], unique: true, ignoreCase: true, cancellationToken: Cancelled);
        static void Count(UpdateBuilder<Tag> update) => update.Increment(t => t.Uses, 1);
        var tea = tags.Where(t => t.Name == "tea" && t.Shard == 0);

        await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => tea.ModifyFirstAsync(Count, upsert: true, cancellationToken: Cancelled)));
        await Store.CreateBatch()
            .Upsert(tags, t => t.Name.Equals("TEA", StringComparison.OrdinalIgnoreCase) && t.Shard == 0, Count)
            .Upsert(tags, t => t.Name == "cup" && t.Shard == 0, Count)
            .ExecuteAsync(cancellationToken: Cancelled);

        Assert.Equal([new("cup", 0, 1), new("tea", 0, 9)], await tags.OrderBy(t => t.Name).Select(tag => tag.Value).ToListAsync(Cancelled));
        Assert.All(await Stored(), json => Assert.Contains("\"color\":\"grey\"", json, StringComparison.Ordinal));
        Assert.Equal("precondition-failed", await ProblemOf(tea.Where(t => t.Uses < 9).ModifyFirstAsync(Count, true, null, Cancelled)));
    }

    [Fact]
    public async Task Concurrent_upserts_by_id_count_from_the_initializer_and_store_the_time_of_creation()
    {
        var accounts = Store.Collection<Account>(Name);
        await accounts.PutSchemaAsync(cancellationToken: Cancelled);

        var all = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Modify(accounts, u => u.Increment(a => a.Credits, -1), true)));

        Assert.Equal(Enumerable.Range(92, 8), all.Select(account => account.Value.Credits).Order());
        Assert.Single(all.DistinctBy(account => account.Value.CreatedAt));
    }

    [Fact]
    public async Task An_upsert_needs_a_value_for_each_required_property()
    {
        var visits = Store.Collection<Visit>(Name);

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => Modify(visits, u => u.Increment(v => v.Count, 1), true));
        var visit = await Modify(visits, u => u.Increment(v => v.Count, 1).SetOnInsert(v => v.Page, "home"), upsert: true);

        Assert.Contains("SetOnInsert", error.Message, StringComparison.Ordinal);
        Assert.Equal(new() { Page = "home", Count = 1 }, visit.Value);
    }

    [Fact]
    public async Task A_missing_document_and_another_version_are_refused()
    {
        var accounts = await Given<Account>("{}");
        static void Change(UpdateBuilder<Account> update) => update.Increment(a => a.Credits, 1);
        Task InBatch(string id, string? version) =>
            Store.CreateBatch().Modify(accounts, id, Change, ifVersion: version).ExecuteAsync(cancellationToken: Cancelled);

        Assert.Equal("not-found", await ProblemOf(accounts.ModifyAsync("x", Change, cancellationToken: Cancelled)));
        Assert.Equal("not-found", await ProblemOf(accounts.ModifyAsync("a@b", Change, cancellationToken: Cancelled)));
        Assert.Equal("not-found", await ProblemOf(InBatch("x", version: null)));
        Assert.Equal("precondition-failed", await ProblemOf(accounts.ModifyAsync("0", Change, false, "1.1", null, Cancelled)));
        Assert.Equal("precondition-failed", await ProblemOf(InBatch("0", "1.1")));
        Assert.Equal(["{}"], await Stored());
    }

    [Theory]
    [InlineData("{}", "createdAt")]
    [InlineData("""{"tags":null}""", "tags")]
    [InlineData("""{"favorite":null}""", "favorite")]
    [InlineData("""{"notes":[]}""", "notes.2")]
    [InlineData("""{"lines":[{"Sku":"a"}]}""", "lines")]
    [InlineData("""{"logins":"7"}""", "logins")]
    public async Task A_document_that_would_get_a_wrong_value_is_refused_with_the_field(string json, string path)
    {
        var accounts = await Given<Account>(json);
        Action<UpdateBuilder<Account>> change = path switch
        {
            "createdAt" => u => u.Max(a => a.CreatedAt, DateTime.UnixEpoch),
            "tags" => u => u.Append(a => a.Tags, "a"),
            "favorite" => u => u.Set(a => a.Favorite.Count, 2),
            "notes.2" => u => u.Set(a => a.Notes![2], "a"),
            "lines" => u => u.RemoveAll(a => a.Lines, l => l.Sku == "a"),
            _ => u => u.Min(a => a.Logins, 9),
        };

        await AssertRefused(Modify(accounts, change));
        await AssertRefused(accounts.Query().ModifyFirstAsync(change, cancellationToken: Cancelled));
        await AssertRefused(Store.CreateBatch().Modify(accounts, "0", change).ExecuteAsync(cancellationToken: Cancelled));
        var all = accounts.AllowIncomplete().Query();
        Assert.Equal(new(Patched: 0, Unfit: 1), await all.ModifyAsync(change, all: true, cancellationToken: Cancelled));
        Assert.Equal([json], await Stored());

        async Task AssertRefused(Task call)
        {
            var refusal = await Assert.ThrowsAsync<ReplicaStoreException>(() => call);
            Assert.Equal("patch-conflict", refusal.Problem);
            Assert.Contains($"'{path}'", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task An_update_that_cannot_be_right_is_not_sent()
    {
        var accounts = Store.Collection<Account>(Name);
        var batch = Store.CreateBatch();

        Assert.Throws<NotSupportedException>(() => batch.Modify(accounts, "0", u => u.Set(a => a.Logins, 1).Increment(a => a.Logins, 1)));
        Assert.Throws<NotSupportedException>(() => batch.Modify(accounts, "0", u => u.AddToSet(a => a.Lines, new Line("a"))));
        Assert.Throws<NotSupportedException>(() => batch.Modify(accounts, "0", u => u.Remove(a => a.Tags[0])));
        Assert.Throws<NotSupportedException>(() => batch.Modify(accounts, "0", u => u.Set(a => a.Tags[0], "a"), upsert: true));
        await Assert.ThrowsAsync<NotSupportedException>(() => accounts.Where($"a=1").ModifyFirstAsync(_ => { }, false, null, Cancelled));
        await Assert.ThrowsAsync<InvalidOperationException>(
            () => accounts.Query().ModifyAsync(u => u.Set(a => a.Logins, 0), cancellationToken: Cancelled));
    }

    [Fact]
    public async Task A_field_is_renamed_and_the_document_keeps_its_expiry()
    {
        var accounts = await Given<Account>("""{"mail":"a"}""", """{"email":"b"}""");
        var expiring = await Modify(accounts, u => u.ExpireAfter(TimeSpan.FromDays(1)));

        var result = await accounts.Where($"mail[exists]=true").ModifyAsync(u => u.Rename("mail", a => a.Email), false, null, Cancelled);

        Assert.Equal(new(Patched: 1, Unfit: 0), result);
        Assert.Equal(["""{"email":"a"}""", """{"email":"b"}"""], await Stored());
        Assert.Equal(expiring.ExpiresAt!.Value, (await accounts.GetAsync("0", cancellationToken: Cancelled))!.ExpiresAt);
    }

    [Fact]
    public async Task The_batch_of_a_subscription_takes_updates()
    {
        var accounts = await Given<Account>("{}", "{}", "{}");
        var totals = Store.Collection<Account>($"{Name}-totals");

        await using var subscription = accounts.Subscribe("count", (change, context) =>
        {
            context.Batch.Modify(totals, "all", u => u.Increment(a => a.Credits, 1).Append(a => a.Tags, change.Id), upsert: true);
            return Task.CompletedTask;
        });

        await Eventually.Holds(async () => (await totals.GetAsync("all", cancellationToken: Cancelled))?.Value.Credits == 103);
        Assert.Equal(["new", "0", "1", "2"], (await totals.GetAsync("all", cancellationToken: Cancelled))!.Value.Tags);
    }

    private static Task<Document<T>> Modify<T>(ReplicaCollection<T> collection, Action<UpdateBuilder<T>> update, bool upsert = false)
        where T : notnull => collection.ModifyAsync("0", update, upsert, cancellationToken: Cancelled);

    private sealed record Tag(string Name, int Shard, int Uses, string Color = "grey");

    private sealed record Visit
    {
        public required string Page { get; init; }

        public required int Count { get; init; }
    }
}

internal enum JobState
{
    Waiting,
    Running,
}

internal sealed record Job(JobState State, int Priority, int Tries = 0, int Lives = 3);
