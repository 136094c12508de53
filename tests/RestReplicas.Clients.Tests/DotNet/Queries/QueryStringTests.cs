using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>Lambdas together with strings, searches, and long lists of values.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class QueryStringTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    [Fact]
    public async Task The_string_of_a_query_is_accepted_by_the_other_calls()
    {
        var accounts = await Given<Account>("""{"logins":1}""", """{"logins":2,"plan":"a&b+"}""", """{"logins":3,"plan":"x"}""", "{}");
        var query = accounts.Where(a => a.Plan == "free" || a.Plan == "a&b+").Where($"logins[gt]={0}");
        var text = query.ToString();

        var sorted = (ListQuery)(query.OrderByDescending(a => a.Logins) + "&limit=1");
        Assert.Equal("1 0", await Ids(accounts.ListAsync(sorted, default, Cancelled)));
        Assert.Equal(3, Assert.Single(await accounts.SummarizeAsync((ListQuery)(text + "&sum=logins"), default, Cancelled)).Sum["logins"]);
        var before = await Store.CreateRestorePoint();
        Assert.Equal(2, await Delete(accounts.Where((ListQuery)text)));
        Assert.Equal("0 1", await Ids(query.WithConsistency(ReadConsistency.AsOf(before))));
        Assert.Equal("0 1", await Ids(accounts.PreviewRestoreAsync(before, (ListQuery)text, cancellationToken: Cancelled)));
        Assert.Equal(2, (await accounts.RestoreAsync(before, (ListQuery)text, cancellationToken: Cancelled)).Restored);
    }

    [Fact]
    public async Task A_deletion_refuses_an_interpolated_value_that_the_cluster_would_parse_again()
    {
        var accounts = await Given<Account>("""{"plan":"sale","logins":10000}""", """{"plan":"10000"}""", """{"plan":"x"}""");
        ListQuery[] ambiguous =
        [
            $"plan={Text(null)}", $"logins={Text("10000")}", $"plan[ne]={(string[]?)null}", $"plan[prefix]=\"{Text("")}\"",
        ];

        foreach (var filter in ambiguous)
        {
            await Assert.ThrowsAsync<InvalidOperationException>(() => Delete(accounts.Where(filter)));
        }

        Assert.Equal(1, await Delete(accounts.Where($"plan={Text("sale")}&logins={10000}&.id={Text("0")}")));
        Assert.Equal(1, await Delete(accounts.Where($"plan=\"{Text("10000")}\"")));

        static string? Text(string? text) => text;
    }

    [Fact]
    public async Task An_interpolated_string_that_would_be_read_as_JSON_or_as_a_list_is_refused()
    {
        var accounts = await Given<Account>("""{"email":"ann"}""");
        var (quoted, two, spaced) = ("\"ann\"", "bo,ann", " ann");
        ListQuery[] misread = [$"email={quoted}", $"email[in]={two}", $"email[nin]=bo,{spaced}", $"email=\"{quoted}\""];

        foreach (var filter in misread)
        {
            Assert.Contains("list of values", Assert.Throws<ArgumentException>(() => accounts.Where(filter)).Message);
            await Assert.ThrowsAsync<ArgumentException>(() => Ids(accounts.ListAsync(filter, default, Cancelled)));
        }

        Assert.Equal("", await Ids(accounts.Where($"email[in]={new[] { quoted, two, spaced }}")));
    }

    [Fact]
    public async Task The_interpolated_string_null_matches_only_itself_and_digits_match_the_number()
    {
        var accounts = await Given<Account>("""{"email":null}""", """{"email":"null"}""", """{"email":"null-1","logins":10}""");
        var (text, digits) = ("null", "10");

        Assert.Equal("1", await Ids(accounts.Where($"email={text}")));
        Assert.Equal("1", await Ids(accounts.Where($"email[in]={text},x,{text}")));
        Assert.Equal("2", await Ids(accounts.Where($"email={text}-1")));
        Assert.Equal("2", await Ids(accounts.Where($"logins={digits}")));
    }

    [Fact]
    public async Task Thousands_of_values_can_be_excluded_and_thousands_of_ids_read()
    {
        var accounts = await Given<Account>("""{"email":"1"}""", """{"email":"x"}""", """{"email":"8999"}""");
        var keep = Enumerable.Range(0, 9000).Select(number => $"{number}").ToList();

        Assert.Equal("1", await Ids(accounts.Where(a => keep.All(email => email != a.Email))));
        Assert.Equal(1, await Delete(accounts.Where(a => !keep.Contains(a.Email!))));

        var found = await accounts.GetManyAsync(["2", "a@b", .. keep[2..2000], "1", "0"], default, Cancelled);
        Assert.Equal(["2", "0"], found.Select(account => account.Id));
    }

    [Fact]
    public async Task Like_ignores_accents_and_equality_tells_the_spellings_of_an_instant_apart()
    {
        var accounts = await Given<Account>(
            """{"plan":"Müller","email":"2024-01-01T00:00:00Z"}""", """{"email":"2024-01-01T01:00:00+01:00"}""");

        Assert.Equal("0", await Ids(accounts.Where(a => ReplicaFunctions.Like(a.Plan, "MUL"))));
        Assert.Equal("1", await Ids(accounts.Where(a => ReplicaFunctions.Like(a.Plan, "FRE"))));
        Assert.Equal("1", await Ids(accounts.Where(a => a.Email == "2024-01-01T01:00:00+01:00")));
        await Assert.ThrowsAsync<InvalidOperationException>(() => Delete(accounts.Where(a => ReplicaFunctions.Like(a.Plan, ""))));
    }
}
