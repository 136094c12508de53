using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

[Collection(OutsideClients.Name)]
public sealed class IdQueryTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    private static readonly string[] Documents = ["""{"logins":1}""", """{"logins":2}""", """{"logins":3}""", """{"logins":4}"""];

    [Fact]
    public async Task Ids_combine_with_lambdas_sorts_totals_and_each_other()
    {
        var accounts = await Given<Account>(Documents);
        var query = accounts.WhereIdIn(["0", "1", "3", "3", "a/b", .. Enumerable.Range(4, 9997).Select(number => $"{number}")]);

        Assert.Equal("3 1", await Ids(query.Where(a => a.Logins > 1).OrderByDescending(a => a.Logins)));
        Assert.Equal((3, 7), (await query.CountAsync(Cancelled), await query.SumAsync(a => a.Logins, Cancelled)));
        Assert.Equal("1", await Ids(accounts.WhereIdIn(["0", "1"]).WhereIdIn(["1", "2"])));
        Assert.Equal("0 1 3", await Ids(accounts.ListAsync((ListQuery)query.ToString(), default, Cancelled)));
    }

    [Fact]
    public async Task Only_the_documents_with_the_ids_are_changed_and_none_for_an_empty_list()
    {
        var accounts = await Given<Account>(Documents);

        Assert.Equal(0, await Delete(accounts.WhereIdIn([])));
        Assert.Equal(0, await Delete(accounts.WhereIdIn(["a/b"])));
        Assert.Equal(2, await Delete(accounts.WhereIdIn(["0", "2"])));
        await accounts.WhereIdIn(["3"]).ModifyAsync(u => u.Set(a => a.Logins, 9), cancellationToken: Cancelled);

        Assert.Equal([2, 9], await accounts.Query().Select(account => account.Value.Logins).ToListAsync(Cancelled));
    }

    [Fact]
    public void More_than_ten_thousand_ids_are_refused_with_the_call_that_takes_them()
    {
        var ids = Enumerable.Range(0, 10_001).Select(number => $"{number}");

        var refusal = Assert.Throws<ArgumentException>(() => Store.Collection<Account>(Name).WhereIdIn(ids));

        Assert.Contains("GetManyAsync", refusal.Message, StringComparison.Ordinal);
    }
}
