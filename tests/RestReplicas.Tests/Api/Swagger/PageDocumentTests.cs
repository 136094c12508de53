using RestReplicas.Tests.Manual;

namespace RestReplicas.Tests.Api.Swagger;

/// <summary>The document that Swagger UI shows, and the published documents from which it is derived.</summary>
[Tier(Tier.Full)]
public class PageDocumentTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    /// <summary>Each line of the file has a method, a path, a tag, an operation id, and the statuses.</summary>
    [Theory]
    [InlineData("swagger.json")]
    [InlineData("generators.json")]
    public async Task Operations_keep_the_tags_ids_and_responses_of_the_contract(string name)
    {
        await Page();
        var description = await Description.Of(fixture.Node, name);
        var contract = File.ReadLines(ManualPage.InRepository("tests/RestReplicas.Tests/Api/Swagger/operation-contract.txt")).ToList();

        Assert.NotEmpty(contract);
        Assert.All(contract.Select(line => line.Split(' ')), words =>
        {
            var operation = description.Operations[$"{words[0]} {words[1]}"];
            Assert.Equal((words[2], words[3]), (TagOf(operation), operation.GetProperty("operationId").GetString()));
            Assert.Empty(words[4..].Except(description.Responses(operation).Select(response => response.Status)));
        });
    }

    [Theory]
    [InlineData("POST /v1/{collection}", "201 202 400 409 413 415 422 507")]
    [InlineData("GET /v1/{collection}/_indexes/{name}", "200 404")]
    [InlineData("GET /health/leader", "200 503")]
    public async Task An_operation_of_the_page_has_only_its_own_responses(string route, string statuses)
    {
        var page = new Description(await Page());
        var responses = page.Responses(page.Operations[route]).ToList();

        Assert.Equal([.. statuses.Split(' '), "default"], responses.Select(response => response.Status));
        Assert.DoesNotContain("Cache-Control", responses.SelectMany(response => page.Headers(response.Answer).Keys));
    }

    [Fact]
    public async Task The_page_names_every_error_in_its_operation_or_in_the_introduction()
    {
        var page = await Page();
        var whole = await Description.Of(fixture.Node);
        Assert.All(new Description(page).Operations, operation =>
        {
            var shown = $"{page.GetProperty("info")} {operation.Value.GetProperty("responses")}";
            var errors = whole.Responses(whole.Operations[operation.Key])
                .SelectMany(response => Description.Contents(response.Answer))
                .Where(content => content.Name == "application/problem+json")
                .SelectMany(content => content.Value.GetProperty("examples").EnumerateObject());
            Assert.All(errors, error => Assert.Contains($"`{error.Name}`", shown, StringComparison.Ordinal));
        });
    }

    [Fact]
    public async Task The_introduction_and_the_operations_do_not_speak_of_cluster_levels()
    {
        var page = await Page();
        var texts = $"{page.GetProperty("info")} {page.GetProperty("tags")} {page.GetProperty("paths")}";

        Assert.DoesNotMatch(@"(?<!top) levels?\b(?! deep)", texts);
    }

    private static string? TagOf(JsonElement operation) => operation.GetProperty("tags").EnumerateArray().Single().GetString();

    private async Task<JsonElement> Page() => (await fixture.Node.Get("/swagger/v1/page.json")).Is(200).Json;
}
