using System.Linq.Expressions;
using RestReplicas.Client;
using RestReplicas.Client.Json;
using RestReplicas.Client.Sending;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>Programs for the client 1.0.1517 keep working. The URL filters in these tests are spelled as in that client.</summary>
[Collection(OutsideClients.Name)]
public sealed class ReleasedProgramTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    [Fact]
    public async Task A_deletion_can_select_by_a_computed_property()
    {
        var accounts = await Given<Account>("""{"credits":0,"isBroke":true}""", """{"credits":5,"isBroke":false}""");

        Assert.Equal(1, await Delete(accounts.Where(a => a.IsBroke)));
        Assert.Equal("1", await Ids(accounts.Query()));
        Assert.Equal(1, await Delete(accounts.Where(a => a.IsBroke || a.Credits == 5)));
    }

    [Fact, Tier(Tier.Full)]
    public async Task The_string_of_a_plain_query_works_in_a_URL_and_continuation_tokens_carry_over()
    {
        const string Match = """{"email":"ann","plan":"pro","logins":2,"notes":["a","b"]}""";
        var accounts = await Given<Account>(Match, "{}", Match);
        var queries = new Dictionary<string, Expression<Func<Account, bool>>>
        {
            ["plan[eq]=%22pro%22&logins[gt]=1"] = a => a.Plan == "pro" && a.Logins > 1,
            ["logins[in]=1,2"] = a => a.Logins == 1 || a.Logins == 2,
            ["email[prefix]=%22a%22"] = a => a.Email != null && a.Email.StartsWith('a'),
            ["[email,plan][contains]=%22nn%22"] = a => a.Email!.Contains("nn") || a.Plan!.Contains("nn"),
            ["notes[][eq]=%22a%22&[notes[],notes[]][eq]=%22b%22"] = a => a.Notes!.Contains("a") && a.Notes.Contains("b"),
            ["notes.1[exists]=true"] = a => a.Notes != null && a.Notes.Count > 1,
        };

        foreach (var (released, predicate) in queries)
        {
            var query = accounts.Where(predicate);
            var first = (await Send(HttpMethod.Get, $"{released}&limit=1")).Read(WireFormat.Default.ListPage);
            var second = await query.GetPageAsync(5, first.Next, Cancelled);

            Assert.Equal(released, query.ToString());
            Assert.Equal("0", Assert.Single(first.Items).Id);
            Assert.Equal("2", Assert.Single(second.Items).Id);
        }
    }

    [Fact]
    public async Task A_repeated_deletion_returns_the_first_outcome_and_deletes_nothing_more()
    {
        var accounts = await Given<Account>("""{"logins":2}""", """{"logins":2}""");
        await Send(HttpMethod.Delete, "logins[eq]=2", key: Name);
        await Put("later", """{"logins":2}""");

        Assert.Equal(2, await accounts.Where(a => a.Logins == 2).DeleteAsync(all: false, Name, Cancelled));
        Assert.Equal("later", await Ids(accounts.Query()));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_query_whose_meaning_was_corrected_is_refused_in_a_URL_and_under_an_earlier_key()
    {
        var accounts = await Given<Account>("""{"logins":2,"plan":"free"}""", """{"logins":2}""");
        var query = accounts.Where(a => a.Logins == 2 && a.Plan == "free");
        await Send(HttpMethod.Delete, "logins[eq]=2&plan[eq]=%22free%22", key: Name);

        Assert.Equal("idempotency-mismatch", await ProblemOf(query.DeleteAsync(all: false, Name, Cancelled)));
        Assert.Equal("invalid-request", await ProblemOf(Send(HttpMethod.Get, $"{query}")));
        Assert.Equal("invalid-request", await ProblemOf(Send(HttpMethod.Delete, $"{query}", $"{Name}-1")));
        Assert.Equal("invalid-request", await ProblemOf(Send(HttpMethod.Delete, $"{query}&all=true", $"{Name}-2")));
        Assert.Equal("1", await Ids(query));
    }

    [Fact, Tier(Tier.Full)]
    public async Task The_earlier_definition_of_a_unique_index_is_accepted_after_the_new_one()
    {
        using var writingNulls = new ReplicaStore(Nodes);
        (ReplicaStore Store, string Released, Expression<Func<Account, bool>> Where)[] cases =
        [
            (Store, "deletedAt[exists]=false", a => a.DeletedAt == null),
            (writingNulls, "deletedAt[eq]=null", a => a.DeletedAt == null),
            (writingNulls, "deletedAt[eq]=null&logins[ne]=3", a => a.DeletedAt == null && a.Logins != 3),
            (Store, "logins[eq]=0&favorite.count[ne]=2", a => a.Logins == 0 && a.Favorite.Count != 2),
            (Store, "plan[eq]=%22free%22&lines.0[exists]=false", a => a.Plan == "free" && a.Lines.Count == 0),
            (Store, "plan[exists]=true&plan[ne]=null", a => a.Plan != null),
        ];
        const string Excluded = """{"email":"a","deletedAt":"2020-01-01T00:00:00Z","logins":3,"plan":null}""";
        await Given<Account>("""{"email":"a"}""", Excluded);

        foreach (var (store, released, where) in cases)
        {
            var accounts = store.Collection<Account>(Name);
            await accounts.PutIndexAsync("email", a => a.Email, unique: true, false, where, Cancelled);
            await PutIndex($"\"where\":\"{released}\"");
            await accounts.PutIndexAsync("email", a => a.Email, unique: true, false, where, Cancelled);

            Assert.Equal("not-unique", await ProblemOf(Put("2", """{"email":"a","deletedAt":null}""")));
            await Store.Send(IndexRequest(HttpMethod.Delete), Cancelled);
        }

        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task An_earlier_definition_that_covers_too_many_documents_is_refused()
    {
        var accounts = await Given<Account>("""{"email":"a"}""", """{"email":"a"}""");

        await accounts.PutIndexAsync("email", a => a.Email, unique: true, false, a => a.Plan != "free", Cancelled);

        Assert.Equal("refused", await ProblemOf(PutIndex("\"where\":\"plan[ne]=%22free%22\"")));
    }

    [Theory]
    [InlineData("""{"a":"x"}""", "")]
    [InlineData("""{"a":"x"}""", "a[in]=x,y")]
    [InlineData("""{"a":"x"}""", "a=x&b=y")]
    [InlineData("""{"a":"x"}""", "a=x", "true")]
    [InlineData("""{"a":"x","b":"y"}""", "a=x")]
    [InlineData("""{"a":1}""", "a=1")] // "1"
    [InlineData("""{"a":{"$ne":"x"}}""", "a[ne]=x")] // ["x"]
    [InlineData("""{"a.b":{"$exists":false}}""", "a.b[exists]=false")] // [{"b":1}]
    [InlineData("""{"$or":[{"a":{"$nin":["x","y"]}},{"a":{"$type":"array"}}]}""", "a[ne]=x")]
    public async Task A_filter_does_not_stand_for_a_different_definition(string filter, string where, string ignoresCase = "false")
    {
        await PutIndex($"\"filter\":{filter}");

        Assert.Equal("refused", await ProblemOf(PutIndex($"\"where\":\"{where}\",\"ignoreCase\":{ignoresCase}")));
    }

    private async Task<Response> Send(HttpMethod method, string query, string? key = null) =>
        await Store.Send(new Request(method, $"/v1/{Name}") { Query = query, IdempotencyKey = key }, Cancelled);

    private Request IndexRequest(HttpMethod method) => new(method, $"/v1/{Name}/_indexes/email") { IdempotencyKey = $"{Guid.NewGuid()}" };

    private async Task<Response> PutIndex(string fields)
    {
        var body = Encoding.UTF8.GetBytes($$"""{"path":"email","unique":true,{{fields}}}""");
        return await Store.Send(IndexRequest(HttpMethod.Put) with { Body = body }, Cancelled);
    }
}
