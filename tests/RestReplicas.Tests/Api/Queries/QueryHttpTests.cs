namespace RestReplicas.Tests.Api.Queries;

[Tier(Tier.Full)]
public class QueryHttpTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private WebNode Node => fixture.Node;

    [Fact]
    public async Task A_list_is_filtered_sorted_and_projected_to_the_requested_fields()
    {
        await Store("orders", """{"total":20,"customer":{"country":"IS"},"x":1}""", $$"""{"total":9.50,"customer":{"country":"NO"},"x":"{{new string('x', 70_000)}}"}""", """{"total":100}""", """{"customer":{"country":"SE"}}""");

        Assert.Equal("d1 d0 d2", await Ids("orders?total[exists]=true&sort=total"));
        Assert.Equal("d2 d0 d1 d3", await Ids("orders?sort=-total"));
        Assert.Equal("d3 d1 d0 d2", await Ids("orders?sort=total"));
        Assert.Equal("d0 d1", await Ids("orders?customer.country[in]=IS,NO"));
        Assert.Equal("d0", await Ids("orders?customer.country%5Bin%5D=IS%2CNO&total%5Bgt%5D=9.5"));
        Assert.Equal("d2", await Ids("orders?sort=customer.country,-total&limit=1"));

        var item = (await Node.Get("/v1/orders?fields=total,total.x,customer.country&limit=2")).Is(200).Json.GetProperty("items")[1];
        Assert.Equal("""{"total":9.50,"customer":{"country":"NO"}}""", item.GetProperty("document").GetRawText());
        Assert.Equal("d1", item.GetProperty("id").GetString());
    }

    [Fact]
    public async Task Timestamps_with_offsets_are_compared_as_instants_in_sorts_filters_and_deletes()
    {
        await Store("logs", """{"at":"2026-12-22T00:00:00.5Z"}""", """{"at":"2026-12-21T12:00:00Z"}""", """{"at":"2026-12-21T23:30:00-05:00"}""", """{"at":"2026-12-22T00:30:00+01:00"}""");

        Assert.Equal("d1 d3 d0 d2", await Ids("logs?sort=at"));
        Assert.Equal("d0 d3", await Ids("logs?at[prefix]=2026-12-22"));
        Assert.Equal("d0", await Ids("logs?at=2026-12-22T01:00:00.50+01:00")); // in a URL, this + is a blank
        Assert.Equal(2, (await Node.Send("DELETE", "/v1/logs?at[lt]=2026-12-22T00:00:00Z")).Is(200).Json.GetProperty("deleted").GetInt32());
        Assert.Equal("d0 d2", await Ids("logs"));
    }

    [Fact]
    public async Task A_cursor_from_a_different_query_gets_400()
    {
        await Store("asked", "{}", "{}", "{}");
        const string Filters = "b[exists]=false&a[exists]=false";
        var next = (await Node.Get($"/v1/asked?limit=1&sort=n&{Filters}")).Field("next");

        (await Node.Get($"/v1/asked?a[exists]=false&limit=2&fields=n&b[exists]=false&sort=n&cursor={next}")).Is(200);
        foreach (var other in new[] { "asked?", "asked?sort=-n&", "asked?sort=n&c=1&", "others?sort=n&" })
        {
            Assert.Equal("cursor", (await Node.Get($"/v1/{other}{Filters}&cursor={next}")).IsProblem(400, "invalid-request").Field("parameter"));
        }
    }

    [Fact]
    public async Task Fields_with_reserved_names_or_special_characters_can_be_filtered_sorted_and_selected()
    {
        await Store("odd", """{"limit":5,"a.b":1,"x[y]":2,"c,d":3,"-e":4,"Limit":6,"'; DROP TABLE documents; --":7,"$.a":8}""");

        foreach (var filter in new[]
        {
            "limit[eq]=5", "Limit[eq]=6", @"a\.b=1", "x%5C%5By%5C%5D=2", "c,d=3", "-e=4", Uri.EscapeDataString("'; DROP TABLE documents; --") + "=7", @"$\.a=8",
        })
        {
            Assert.True(await Ids($"odd?{filter}") == "d0", filter);
        }

        foreach (var sort in new[] { @"c\,d", @"\-e", "-%5C-e", Uri.EscapeDataString("x') ; DELETE FROM documents --"), "%22", "%27", "%3F1" })
        {
            Assert.True(await Ids($"odd?sort={sort}") == "d0", sort);
        }

        Assert.Equal("""{"c,d":3,"-e":4}""", (await Node.Get(@"/v1/odd?fields=c\,d,-e")).Json.GetProperty("items")[0].GetProperty("document").GetRawText());
    }

    [Fact]
    public async Task Random_list_queries_get_200_or_400_and_change_nothing()
    {
        await Store("any", """{"a":1,"b":[1,{"a":2}]}""", """{"a":"x"}""");

        foreach (var query in QueryProperties.QueryStrings().Draw(300))
        {
            var answer = await Node.Get("/v1/any" + query);
            Assert.True(answer.Status is 200 or 400, $"{answer.Status} {query}");
        }

        Assert.Equal("d0 d1", await Ids("any"));
    }

    private async Task Store(string collection, params string[] documents)
    {
        var digits = documents.Length > 10 ? "00" : "0";
        for (var i = 0; i < documents.Length; i++)
        {
            (await Node.Put($"/v1/{collection}/d{i.ToString(digits, CultureInfo.InvariantCulture)}", documents[i])).Is(201);
        }
    }

    private async Task<string> Ids(string list) => string.Join(
        ' ', (await Node.Get($"/v1/{list}")).Is(200).Json.GetProperty("items").EnumerateArray().Select((JsonElement item) => item.GetProperty("id").GetString()));
}
