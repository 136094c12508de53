namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>What the cluster and its guard make of simple lambdas.</summary>
[Collection(OutsideClients.Name)]
public sealed class SentPredicateTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    [Fact]
    public async Task A_null_check_does_not_turn_off_the_guard()
    {
        var bills = await Given<Bill>("""{"due":"31.12.2030"}""", """{"due":"01.01.2031"}""");
        var time = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

        Assert.Equal("invalid-request", await ProblemOf(Delete(bills.Where(b => b.Due != null && b.Due < time))));
        Assert.Equal("invalid-request", await ProblemOf(Delete(bills.Where(b => b.Due.HasValue && b.Due.Value < time))));
        Assert.Equal(2, (await Stored()).Count);
    }

    [Fact]
    public async Task A_search_for_an_empty_string_deletes_if_it_is_confirmed_or_narrowed()
    {
        var bills = await Given<Bill>("""{"name":"a","total":1}""", """{"name":"b","total":2}""", """{"name":"c","total":3}""");
        var empty = "";

        Assert.Equal(1, await Delete(bills.Where(b => b.Total == 2 && b.Name.StartsWith(empty))));
        Assert.Equal(2, await bills.Where(b => b.Name.StartsWith(empty)).DeleteAsync(all: true, cancellationToken: Cancelled));
    }

    private sealed record Bill(string Name, int Total, DateTimeOffset? Due);
}
