using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>Filters in strings that a node would refuse in a URL.</summary>
[Collection(OutsideClients.Name)]
public sealed class LongUrlTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    [Theory]
    [InlineData(300)]
    [InlineData(10_000)]
    public async Task Many_ids_are_listed_counted_paged_and_deleted(int count)
    {
        var accounts = await Given<Account>("""{"logins":1}""", """{"logins":2}""", """{"logins":3}""");
        string[] ids = ["0", "2", .. Others(count - 2)];
        var query = accounts.Where($".id[in]={ids}").OrderByDescending(a => a.Logins);

        var first = await query.GetPageAsync(1, null, Cancelled);
        var second = await query.GetPageAsync(1, first.ContinuationToken, Cancelled);

        Assert.Equal(("2", "0"), (first.Items[0].Id, second.Items[0].Id));
        Assert.Equal(2, await query.CountAsync(Cancelled));
        Assert.Equal("2", await Ids(query.Where(a => a.Logins != 1)));
        Assert.Equal(2, await Delete(query));
        Assert.Equal("1", await Ids(accounts.Query()));
    }

    /// <summary>The node's own reading of the short list is the model.</summary>
    [Theory]
    [InlineData("in", "10")]
    [InlineData("in", "\"10\", a")]
    [InlineData("in", "null,true")]
    [InlineData("in", "\"a,b\",\"\"")]
    [InlineData("nin", "10,a")]
    [InlineData("nin", "null")]
    [InlineData("eq", "a,b")]
    [InlineData("eq", "10")]
    [InlineData("ne", "true")]
    public async Task A_long_list_selects_what_its_values_select_in_a_URL(string relation, string values)
    {
        string[] stored = ["10", "\"10\"", "\"a\"", "\" a\"", "\"a,b\"", "\"\"", "null", "\"null\"", "true", "\"true\"", "10.0", "11"];
        var all = await Given<JsonElement>([.. stored.Select(value => $$"""{"v":{{value}}}"""), "{}"]);
        var filter = $"v[{relation}]={values}";
        var separator = relation is "in" or "nin" ? "," : $"&v[{relation}]=";
        var padded = string.Join(separator, Others(150).Prepend(filter));

        var expected = await Ids(all.ListAsync(filter, default, Cancelled));

        Assert.NotEmpty(expected);
        Assert.Equal(expected, await Ids(all.ListAsync(padded, default, Cancelled)));
    }

    [Fact]
    public async Task The_guards_refuse_a_misspelt_exclusion_in_a_deletion_and_in_an_undo()
    {
        var accounts = await Given<Account>("""{"plan":"a"}""", """{"plan":"b"}""");
        string[] keep = ["a", .. Others(2000)];

        Assert.Equal("invalid-request", await ProblemOf(Delete(accounts.Where($"paln[nin]={keep}"))));
        var deletion = await accounts.Where($"plan[nin]={keep}").DeleteUndoablyAsync(cancellationToken: Cancelled);
        Assert.Equal("invalid-request", await ProblemOf(Undo($"paln[nin]={keep}")));
        Assert.Equal((1, 1), (deletion.Deleted, (await Undo($"plan[nin]={keep}")).Restored));

        Task<RestoreResult> Undo(ListQuery query) => accounts.UndoAsync(deletion.Request!, query, cancellationToken: Cancelled);
    }

    [Fact]
    public async Task The_cluster_guards_the_other_filters_beside_a_long_list()
    {
        var accounts = await Given<Account>("""{"plan":"a","email":"ann"}""");
        string[] plans = ["a", .. Others(2000)];

        Assert.Equal("invalid-request", await ProblemOf(Delete(accounts.Where($"plan[in]={plans}&email[gt]=2026-01-01T00:00:00Z"))));
    }

    [Fact]
    public async Task A_cursor_that_makes_the_URL_too_long_continues_in_a_body()
    {
        var text = new string('x', 250);
        var accounts = await Given<Account>($$"""{"plan":"{{text}}a"}""", $$"""{"plan":"{{text}}b"}""");

        Assert.Equal("0 1", await Ids(accounts.ListAsync($"sort=plan&limit=1&plan[ne]={new string('y', 7900)}", default, Cancelled)));
    }

    [Theory]
    [InlineData(200, "GET")]
    [InlineData(210, "POST")]
    public async Task A_query_stays_in_the_URL_while_it_fits(int count, string method)
    {
        var nodes = new ScriptedNodes(_ => ScriptedNodes.Answer(HttpStatusCode.OK, """{"items":[],"next":null}"""));

        await nodes.Counters().Where($".id[in]={Others(count)}").ToListAsync(Cancelled);

        Assert.Equal(method, Assert.Single(nodes.Received).Method);
    }

    /// <summary>Returns values as long as generated ids, which no document has.</summary>
    private static string[] Others(int count) => [.. Enumerable.Range(0, count).Select(number => $"x{number:D31}")];
}
