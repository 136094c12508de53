using RestReplicas.Tests.Api.History;

namespace RestReplicas.Tests.Api.Queries;

/// <summary>The parameter <c>.filters</c>, in which Kiota's clients send all filters as one text.</summary>
public sealed class PackedFilterTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData("pages[gte]=200", "b,c")]
    [InlineData("pages[gte]=200&title=Egils saga", "b")]
    [InlineData("pages=100&pages=300", "a,c")]
    [InlineData("title=Tom%20%26%20100%25%2B", "c")]
    [InlineData("all=true", "a")]
    [InlineData("_t=1766424425123", "")]
    public async Task A_list_applies_all_filters_in_the_filters_parameter(string filters, string ids)
    {
        await Fill("listed");

        Assert.Equal(ids, (await Node.Get($"/v1/listed?{Packed(filters)}")).JoinItemField("id"));
    }

    [Fact]
    public async Task The_filters_parameter_combines_with_other_filters_in_paged_lists_and_aggregations()
    {
        await Fill("paged");
        var query = $"{Packed("pages[gte]=200")}&title[exists]=true";

        var first = await Node.Get($"/v1/paged?{query}&limit=1");
        var second = await Node.Get(first["Link"]!.Split('<', '>')[1]);

        Assert.Equal(("b", "c"), (first.JoinItemField("id"), second.JoinItemField("id")));
        Assert.Equal("2", (await Node.Get($"/v1/paged/_summary?{query}")).JoinItemField("count"));
    }

    [Fact]
    public async Task The_filters_parameter_limits_which_documents_a_patch_or_delete_or_restore_affects()
    {
        await Fill("changed");

        (await Node.Merge($"/v1/changed?{Packed("pages[lt]=200")}", """{"thin":true}""")).Is(200);
        Assert.Equal("a", (await Node.Get("/v1/changed?thin=true")).JoinItemField("id"));

        var deleted = (await Node.Send("DELETE", $"/v1/changed?{Packed("pages[gte]=200")}")).Is(200);
        Assert.Equal("a", (await Node.Get("/v1/changed")).JoinItemField("id"));

        (await Node.Send("POST", $"/v1/changed/_restore?.at={deleted["Replica-At"]}&{Packed("pages=300")}")).Is(200);
        Assert.Equal("a,c", (await Node.Get("/v1/changed")).JoinItemField("id"));
    }

    [Theory]
    [InlineData("all-1", "", "all=true", 200, "b,c")] // a filter on the member 'all'
    [InlineData("all-2", "all=true&", "pages=100", 400, "a,b,c")]
    [InlineData("all-3", "all=true&", "pages[ne]=100", 200, "a")]
    [InlineData("all-4", "", "misspelt[ne]=100", 400, "a,b,c")]
    public async Task A_delete_with_the_filters_parameter_does_not_empty_the_collection(
        string collection, string others, string filters, int status, string remaining)
    {
        await Fill(collection);

        (await Node.Send("DELETE", $"/v1/{collection}?{others}{Packed(filters)}")).Is(status);

        Assert.Equal(remaining, (await Node.Get($"/v1/{collection}")).JoinItemField("id"));
    }

    [Theory]
    [InlineData("", ".filters")]
    [InlineData("&", ".filters")]
    [InlineData("title=100%", ".filters")]
    [InlineData("Edda", "Edda")]
    [InlineData("limit=5", "limit")]
    public async Task A_restore_with_an_invalid_filters_parameter_gets_400(string filters, string parameter)
    {
        var answer = await Node.Send("POST", $"/v1/refused/_restore?.at=2026-01-01&{Packed(filters)}");

        Assert.Equal(parameter, answer.IsProblem(400, "invalid-request").Field("parameter"));
    }

    [Fact]
    public async Task A_parameter_named_filters_instead_of_dot_filters_is_treated_as_a_field_filter_and_gets_a_hint_if_nothing_matches()
    {
        await Fill("hinted");
        await Node.Put("/v1/searches/saved", """{"filters":"pages=100"}""");
        await Node.Put("/v1/searches/other", """{"pages":100}""");

        Assert.Equal("saved", (await Node.Get("/v1/searches?filters=pages%3D100")).JoinItemField("id"));
        Assert.Contains(".filters", (await Node.Get("/v1/hinted?filters=pages%3D100")).Field("hint"), StringComparison.Ordinal);
    }

    private static string Packed(string filters) => $".filters={Uri.EscapeDataString(filters)}";

    private async Task Fill(string collection)
    {
        await Node.Put($"/v1/{collection}/a", """{"title":"Edda","pages":100,"all":true}""");
        await Node.Put($"/v1/{collection}/b", """{"title":"Egils saga","pages":200}""");
        await Node.Put($"/v1/{collection}/c", """{"title":"Tom & 100%+","pages":300}""");
    }
}
