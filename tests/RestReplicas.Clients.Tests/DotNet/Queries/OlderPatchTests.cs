using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>A patch changes the values that a document reads as, whatever form it is stored in.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class OlderPatchTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    [Theory]
    [InlineData("id")]
    [InlineData("version")]
    [InlineData("batch")]
    [InlineData("query")]
    public async Task A_patch_begins_with_the_values_that_are_read_and_is_applied_once_when_it_is_repeated(string way)
    {
        var accounts = await Given<Account>(
            "{}", """{"Credits":50,"Logins":100,"Plan":"x","Tags":[],"Favorite":{"Count":7}}""", """{"credits":5,"logins":1}""");
        var before = await accounts.Query().ToListAsync(Cancelled);

        Assert.Equal(await Send(), await Send());

        var after = await accounts.Query().Select(account => account.Value).ToListAsync(Cancelled);
        Assert.Equal(
            ["99 5 pro new,a 2", "49 105 pro a 8", "4 6 pro new,a 2"],
            after.Select(a => $"{a.Credits} {a.Logins} {a.Plan} {string.Join(',', a.Tags)} {a.Favorite.Count}"));
        Assert.All(await Stored(), json => Assert.DoesNotMatch("\"[A-Z]", json));

        static void Change(PatchBuilder<Account> patch) => patch
            .Increment(a => a.Credits, -1).Increment(a => a.Logins, 5).Set(a => a.Plan, "pro").Append(a => a.Tags, "a")
            .Increment(a => a.Favorite.Count, 1);

        async Task<object> Send() => way switch
        {
            "query" => await accounts.Query().PatchAsync(Change, all: true, Name, Cancelled),
            "batch" => await before.Aggregate(Store.CreateBatch().Check(accounts, "x", null), (all, a) => all.Patch(accounts, a.Id, Change))
                .ExecuteAsync(Name, Cancelled),
            _ => await Task.WhenAll(
                before.Select(a => accounts.PatchAsync(a.Id, Change, way == "id" ? null : a.Version, Name + a.Id, Cancelled))),
        };
    }

    [Fact]
    public async Task Concurrent_increments_of_a_missing_field_are_not_lost()
    {
        var accounts = await Given<Account>("{}", """{"Credits":100}""");

        await Task.WhenAll(Enumerable.Range(0, 20).Select(number =>
            accounts.PatchAsync($"{number % 2}", patch => patch.Increment(a => a.Credits, -1), cancellationToken: Cancelled)));

        Assert.Equal(["""{"credits":90}""", """{"credits":90}"""], await Stored());
    }

    [Fact]
    public async Task Appending_to_a_list_that_reads_as_null_names_the_field_and_changes_nothing()
    {
        var accounts = await Given<Account>("{}", """{"notes":null}""", """{"notes":[]}""");
        static void Change(PatchBuilder<Account> patch) => patch.Set(a => a.Plan, "pro").Append(a => a.Notes, "a");

        foreach (var id in (string[])["0", "1"])
        {
            var refusal = await Assert.ThrowsAsync<ReplicaStoreException>(() =>
                accounts.PatchAsync(id, Change, null, Name + id, Cancelled));
            Assert.Contains("'notes'", refusal.Message, StringComparison.Ordinal);
            Assert.Equal(("patch-conflict", 1, Name + id), (refusal.Problem, refusal.Operation, refusal.IdempotencyKey));
        }

        var error = await Assert.ThrowsAsync<IncompletePatchException>(() => accounts.Query().PatchAsync(Change, true, null, Cancelled));
        Assert.Equal(new(Patched: 1, Unfit: 2), error.Result);
        Assert.Equal(["0", "1"], error.Result.UnfitDocuments.Select(document => document.Id));
        Assert.Equal("{}", (await Stored())[0]);
    }

    [Fact]
    public async Task A_patch_by_query_may_select_by_the_field_that_it_adds_but_not_by_another_that_no_document_has()
    {
        var accounts = await Given<Account>("{}", "{}");
        Task<PatchResult> Patch(ReplicaQuery<Account> query) => query.PatchAsync(p => p.Set(a => a.Email, ""), false, null, Cancelled);

        await Assert.ThrowsAsync<InvalidOperationException>(() => Patch(accounts.Query()));
        await Assert.ThrowsAsync<ReplicaStoreException>(() => Patch(accounts.Where(a => a.Logins == 7 || a.DeletedAt == null)));
        await Assert.ThrowsAsync<ReplicaStoreException>(() => Patch(accounts.Where($"Email[exists]=false")));
        await accounts.Where($"credits[exists]=false").PatchAsync(p => p.Increment(a => a.Credits, 5), false, null, Cancelled);
        Assert.Equal(["""{"credits":105}""", """{"credits":105}"""], await Stored());

        var nested = accounts.Where(a => a.Favorite.Count == 1);
        Assert.Equal(new(2, 0), await nested.PatchAsync(p => p.Set(a => a.Favorite.Count, 2), false, null, Cancelled));
        Assert.Equal(new(2, 0), await Patch(accounts.Where(a => a.Email == null)));
        Assert.Equal(new(0, 0), await Patch(accounts.Where(a => a.Email == null)));
    }

    [Fact]
    public async Task A_computed_property_cannot_be_set_and_its_outdated_value_decides_no_query_and_no_total()
    {
        var accounts = await Given<Account>("""{"credits":5,"isBroke":true}""");

        await Assert.ThrowsAsync<NotSupportedException>(() =>
            accounts.PatchAsync("0", patch => patch.Set(a => a.IsBroke, true), cancellationToken: Cancelled));
        var refusal = Assert.Throws<NotSupportedException>(() => accounts.Where(a => a.IsBroke));
        Assert.Throws<NotSupportedException>(() => accounts.OrderBy(a => a.IsBroke));

        Assert.True(refusal.Message.ContainsAll("'isBroke'", "computed from"), refusal.Message);
        Assert.Equal([new(false, 1)], await accounts.Query().GroupBy(a => a.IsBroke).CountAsync(Cancelled));
        Assert.Equal("0", await Ids(accounts.Where($"isBroke=true")));
    }
}
