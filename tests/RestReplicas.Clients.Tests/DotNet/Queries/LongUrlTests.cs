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
    [InlineData("in", "2026-12-22T01:00:00+01:00")]
    [InlineData("nin", "10,a")]
    [InlineData("nin", "null,2026-12-22T01:00:00+01:00")]
    [InlineData("eq", "a,b")]
    [InlineData("eq", "10")]
    [InlineData("ne", "true")]
    public async Task A_long_list_selects_what_its_values_select_in_a_URL(string relation, string values)
    {
        var stored = JsonElement.Parse("""[10,"10","a"," a","a,b","",null,"null",true,"true",10.0,11,"2026-12-22T00:00:00Z"]""");
        var all = await Given<JsonElement>([.. stored.EnumerateArray().Select(value => $$"""{"v":{{value.GetRawText()}}}"""), "{}"]);
        var filter = $"v[{relation}]={values}";
        var separator = relation is "in" or "nin" ? "," : $"&v[{relation}]=";
        var padded = string.Join(separator, Others(150).Prepend(filter));

        var expected = await Ids(all.ListAsync((ListQuery)filter, default, Cancelled));

        Assert.NotEmpty(expected);
        Assert.Equal(expected, await Ids(all.ListAsync((ListQuery)padded, default, Cancelled)));
    }

    [Theory]
    [InlineData("tags[in]", "0 1")]
    [InlineData("tags[][in]", "0 1")]
    [InlineData("lines.sku[in]", "2 3")]
    [InlineData("lines[].sku[in]", "2 3")]
    public async Task A_deletion_by_a_long_list_looks_into_arrays_as_a_URL_does(string filter, string deleted)
    {
        var all = await Given<JsonElement>(
            """{"tags":"a"}""", """{"tags":["a"]}""", """{"lines":{"sku":"a"}}""", """{"lines":[{"sku":"a"}]}""");
        var query = all.Where((ListQuery)(filter + "=" + string.Join(',', Others(2000).Prepend("a"))));

        Assert.Equal([deleted, deleted], [await Ids(all.Where((ListQuery)(filter + "=a,b"))), await Ids(query)]);
        Assert.Equal(deleted.Split(' ').Length, await Delete(query));
    }

    [Fact]
    public async Task A_deletion_by_strings_is_judged_by_the_guard_of_the_cluster()
    {
        var all = await Given<JsonElement>("""{"status":"open"}""", """{"status":"void"}""");
        var query = all.Where($"status[ne]=Open");

        var refusal = await Assert.ThrowsAsync<ReplicaStoreException>(() => query.DeleteAsync(cancellationToken: Cancelled));

        Assert.Contains("another spelling", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(2, await query.DeleteAsync(all: true, cancellationToken: Cancelled));
    }

    [Fact]
    public async Task A_long_list_with_null_deletes_where_no_document_has_an_array()
    {
        var all = await Given<JsonElement>("""{"o":{"n":1}}""", """{"o":{"n":null}}""", """{"o":{"n":2}}""", "{}");

        Assert.Equal(2, await Delete(all.Where((ListQuery)("o.n[in]=1,null," + string.Join(',', Others(2000))))));
    }

    [Fact]
    public async Task A_long_list_for_a_field_inside_an_array_selects_what_a_short_one_does()
    {
        var all = await Given<JsonElement>("""{"lines":[{"sku":["a"]}]}""", """{"lines":[{"sku":["b"]}]}""");
        string[] skus = ["a", .. Others(2000)];

        Assert.Equal(1, await Delete(all.Where($"lines[].sku[in]=b,c")));
        Assert.Equal(1, await Delete(all.Where($"lines[].sku[in]={skus}")));
    }

    [Fact]
    public async Task A_long_exclusion_keeps_a_document_that_has_the_value_in_an_array()
    {
        var all = await Given<JsonElement>("""{"tags":["vip"]}""", """{"tags":["new"]}""");
        string[] keep = ["vip", .. Others(2000)];

        await Delete(all.Where($"tags[nin]={keep}"));

        Assert.Equal("0", await Ids(all.Query()));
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
        var accounts = await Given<Account>("""{"plan":"a","email":"ann","logins":1}""");
        string[] plans = ["a", .. Others(2000)];
        var afterTime = accounts.Where($"plan[in]={plans}&email[gt]=2026-01-01T00:00:00Z");

        Assert.Equal("invalid-request", await ProblemOf(Delete(afterTime)));
        Assert.Equal("invalid-request", await ProblemOf(Delete(afterTime.Where(a => a.Logins == 1))));
        Assert.Equal(1, await Delete(accounts.Where($"plan[in]={plans}").Where(a => a.Logins == 1)));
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
