using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>Interpolated queries, continuation tokens, and the hints of the cluster.</summary>
[Collection(OutsideClients.Name)]
public sealed class TypedListTests(ServedCluster cluster) : TypedCallTest(cluster)
{
    [Fact]
    public async Task Each_element_of_an_interpolated_collection_becomes_one_filter_value()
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

        async Task<string> Ids(ListQuery query) =>
            string.Join(' ', await articles.ListAsync(query, cancellationToken: Cancelled).Select(a => a.Id).ToListAsync(Cancelled));
    }

    [Fact]
    public async Task A_continuation_token_of_another_query_is_refused_with_400()
    {
        var articles = await Fill("typed-token", new() { Limit = 1 }, new() { Limit = 2 });
        var page = await articles.Where(a => a.Limit > 0).GetPageAsync(1, "", Cancelled);

        var refusal = await Assert.ThrowsAsync<ReplicaStoreException>(() =>
            articles.Where(a => a.Limit > 1).GetPageAsync(1, page.ContinuationToken, Cancelled));

        Assert.Equal(HttpStatusCode.BadRequest, refusal.StatusCode);
        Assert.Equal(2, (await articles.Query().GetPageAsync(5000, cancellationToken: Cancelled)).Items.Count);
    }

    [Fact]
    public async Task Server_hints_about_misspelled_names_are_logged_as_warnings()
    {
        var articles = await Fill("typed-hints", new Article { Price = 1 });

        Assert.Single(await articles.Where(a => a.Price == 1).ToListAsync(Cancelled));
        Assert.Empty(Warnings);

        await articles.ListAsync($"{nameof(Article.Price)}=1", cancellationToken: Cancelled).ToListAsync(Cancelled);
        await articles.Where($"Price=1").GetPageAsync(1, cancellationToken: Cancelled);
        await articles.SummarizeAsync($"Price=1&sum=price", cancellationToken: Cancelled);
        Assert.Equal(3, Warnings.Count(line => line.Contains("They have 'price'", StringComparison.Ordinal)));
    }
}
