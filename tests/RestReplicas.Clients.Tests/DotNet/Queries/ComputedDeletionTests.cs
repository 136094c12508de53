namespace RestReplicas.Clients.Tests.DotNet.Queries;

[Collection(OutsideClients.Name)]
public sealed class ComputedDeletionTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    [Fact]
    public async Task A_deletion_can_select_by_a_computed_property()
    {
        var accounts = await Given<Account>("""{"credits":0,"isBroke":true}""", """{"credits":5,"isBroke":false}""");

        Assert.Equal(1, await Delete(accounts.Where(a => a.IsBroke)));
        Assert.Equal("1", await Ids(accounts.Query()));
        Assert.Equal(1, await Delete(accounts.Where(a => a.IsBroke || a.Credits == 5)));
    }
}
