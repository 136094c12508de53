namespace RestReplicas.Tests.Api.Queries;

/// <summary>What people ask of a list first.</summary>
[Tier(Tier.Full)]
public class CommonQueryTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private WebNode Node => fixture.Node;

    [Fact]
    public async Task Lists_sort_and_filter_by_version_id_and_updatedAt_across_pages()
    {
        foreach (var id in new[] { "b", "d", "a", "c", "e" })
        {
            (await Node.Put($"/v1/newest/{id}", "{}")).Is(201);
        }

        (await Node.Put("/v1/newest/d", """{"n":1}""")).Is(200);

        foreach (var (sort, ids) in new[] { ("-.version", "d e c a b"), (".version", "b a c e d"), ("-.id", "e d c b a"), (".id", "a b c d e"), (".id,n", "a b c d e"), ("n,-.id", "e c b a d") })
        {
            Assert.Equal(ids, await Walk($"/v1/newest?sort={sort}&limit=2"));
        }

        var newest = (await Node.Get("/v1/newest?sort=-.updatedAt,-.version&limit=1")).Is(200).Json.GetProperty("items")[0];
        Assert.Equal("d", newest.GetProperty("id").GetString());
        var (time, version) = (newest.GetProperty("updatedAt").GetString(), newest.GetProperty("version").GetString());
        Assert.Contains("d", await Walk($"/v1/newest?.updatedAt={time}"), StringComparison.Ordinal);
        Assert.Equal("d", await Walk($"/v1/newest?.version[gte]={version}"));
        Assert.Equal("a b c d e", await Walk($"/v1/newest?.updatedAt[lte]={time![..10]}&.updatedAt[gte]={time[..4]}"));
        Assert.Equal("", await Walk($"/v1/newest?.updatedAt[gt]={time[..10]}"));
        Assert.Equal("b d", await Walk("/v1/newest?.id[in]=d,b"));
        Assert.Equal("d c", await Walk("/v1/newest?.id[gt]=b&.id[lt]=e&sort=-.id&limit=1"));
    }

    [Fact]
    public async Task Several_values_or_fields_in_one_filter_are_combined_with_OR()
    {
        await Node.Put("/v1/several/a", """{"status":"open","tags":["red","x1"],"size[0]":1}""");
        await Node.Put("/v1/several/b", """{"status":"paid","tags":["blue"],"size[0]":2}""");
        await Node.Put("/v1/several/c", """{"status":"lost","tags":"red"}""");

        Assert.Equal("a b", await Walk("/v1/several?status=open&status=paid&limit=1"));
        Assert.Equal("a b c", await Walk("/v1/several?tags[]=red&tags[]=blue"));
        Assert.Equal("a b c", await Walk("/v1/several?tags.1[exists]=true&tags.1[exists]=false"));
        Assert.Equal("a b", await Walk("/v1/several?size%5C[0%5C]=1&size%5C[0%5C]=2"));
        Assert.Equal("a b c", await Walk($"/v1/several?.updatedAt=1999&.updatedAt={DateTime.UtcNow.Year}&.updatedAt={DateTime.UtcNow.Year - 1}"));
        Assert.Equal("a c", await Walk("/v1/several?tags[contains]=red"));
        Assert.Equal("a b", await Walk("/v1/several?status[in]=open, paid"));
        Assert.Equal("b c", await Walk("/v1/several?[status,tags[]][contains]=l&limit=1"));
    }

    [Fact]
    public async Task Repeated_filters_other_than_equality_are_combined_with_AND()
    {
        await Node.Put("/v1/twice/a", """{"name":"Ida Falk","status":"a","tags":["red","blue"]}""");
        await Node.Put("/v1/twice/b", """{"name":"Ida Berg","status":"b","tags":["red"]}""");
        await Node.Put("/v1/twice/c", """{"name":"Jon Falk","status":"c"}""");

        Assert.Equal("a", await Walk("/v1/twice?name[like]=ida&name[like]=falk"));
        Assert.Equal("a", await Walk("/v1/twice?[name,status][like]=ida&[name,status][like]=falk"));
        Assert.Equal("a", await Walk("/v1/twice?tags[contains]=red&tags[contains]=blue"));
        Assert.Equal("c", await Walk("/v1/twice?status[ne]=a&status[ne]=b"));
        Assert.Equal("b c", await Walk("/v1/twice?status[gt]=a&status[gt]=A&limit=1"));
    }

    [Fact]
    public async Task Prefer_count_exact_returns_the_total_number_of_matches()
    {
        for (var i = 0; i < 30; i++)
        {
            await Node.Put($"/v1/counted/d{i:D2}", $$"""{"n":{{i}}}""");
        }

        foreach (var (query, count) in new[] { ("limit=5", "30"), ("n[lt]=20&limit=5", "20"), ("n[lt]=20&sort=-n&limit=5", "20"), ("n=5", "1"), ("n=99", "0"), (".id[prefix]=d1&limit=1", "10") })
        {
            var page = (await Node.Get($"/v1/counted?{query}", ("Prefer", "count=exact"))).Is(200);
            Assert.Equal((count, "True", "count=exact"), (page.Field("count"), page.Field("countIsExact"), page["Preference-Applied"]));
            if (page["Link"] is { } link)
            {
                Assert.Equal(count, (await Node.Get(link.Split('<', '>')[1], ("Prefer", "respond-async, count=exact"))).Field("count"));
            }
        }

        Assert.Null((await Node.Get("/v1/counted?limit=5")).Field("count"));
        Assert.Equal("20", (await Node.Send("HEAD", "/v1/counted?n[lt]=20&limit=1", ("Prefer", "count=exact"))).Is(200)["X-Total-Count"]);
    }

    private async Task<string> Walk(string url)
    {
        var ids = new List<string?>();
        for (var next = url; next is not null;)
        {
            var page = (await Node.Get(next)).Is(200);
            ids.AddRange(page.Json.GetProperty("items").EnumerateArray().Select(item => item.GetProperty("id").GetString()));
            next = page["Link"]?.Split('<', '>')[1];
        }

        return string.Join(' ', ids);
    }
}
