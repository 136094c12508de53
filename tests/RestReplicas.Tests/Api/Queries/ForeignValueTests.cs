using RestReplicas.Tests.Api.History;

namespace RestReplicas.Tests.Api.Queries;

/// <summary>A value as another language writes it gets a hint or a refusal, whose advice finds what was meant.</summary>
public sealed partial class ForeignValueTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>, IAsyncLifetime
{
    private readonly string _c = $"orders{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    public async ValueTask InitializeAsync()
    {
        foreach (var (id, shop) in new[] { ("1", "a"), ("2", "b"), ("3", "c"), ("4", "d, e"), ("5", "(f)") })
        {
            (await Node.Put($"/v1/{_c}/{id}", $$"""{"shop":"{{shop}}","paid":true,"n":1}""")).Is(201);
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Theory]
    [InlineData("shop[in]={a,b,c}", "1,2,3")]
    [InlineData("shop[in]=(a,b,c)", "1,2,3")]
    [InlineData("shop[in]=[a,b]", "1,2")]
    [InlineData("shop[in]=['a', 'b']", "1,2")]
    [InlineData("shop[in]=('a','d, e')", "1,4")]
    [InlineData("shop[in]='a','b'", "1,2")]
    [InlineData("shop[nin]={a,b,c}", "4,5")]
    [InlineData("shop[ne]=['a', 'b']", "3,4,5")]
    [InlineData("shop={a,b}", "1,2")]
    public async Task The_advice_for_a_list_finds_all_its_values(string filter, string ids)
    {
        var response = await Node.Get($"/v1/{_c}?{filter}");
        var hint = response.Field("detail") ?? response.Field("hint");

        var advised = Advice().Match(hint ?? "");
        Assert.True(advised.Success, hint);
        var list = await Node.Get($"/v1/{_c}?{advised.Value}");
        Assert.Equal((ids, null), (list.JoinItemField("id"), list.Field("hint")));
    }

    [Theory]
    [InlineData("?shop[in]=(f),(g)")]
    [InlineData("?shop[in]=(f)")]
    [InlineData("?n=1")]
    [InlineData("?n[ne]=0")]
    [InlineData("?paid[ne]=false")]
    public async Task A_right_filter_gets_no_hint(string target) => Assert.Null(await HintOf(target));

    [Theory]
    [InlineData("?paid=1")]
    [InlineData("/_summary?paid=0")]
    public async Task One_and_zero_get_a_hint_on_Booleans(string target) =>
        Assert.Contains("true or false", await HintOf(target), StringComparison.Ordinal);

    [Theory]
    [InlineData("_erase", "\"preview\": true")]
    [InlineData("_restore", "\"preview\": true")]
    [InlineData("_delete", "_find")]
    public async Task The_advice_for_a_dry_run_names_the_preview_of_the_route(string route, string advice)
    {
        var refusal = await Node.PostQuery($"{_c}/{route}", """{"where":{"shop":"a"},"dryRun":true}""");

        refusal.IsProblem(400, "invalid-request").AssertDetailContains(advice);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_filled_collection_is_not_called_empty_among_more_than_a_thousand()
    {
        await using var cluster = await WebCluster.Start(1);
        var node = await cluster.Leader();
        foreach (var names in Enumerable.Range(0, 1000).Select(n => $"c{n}").Append("a-orders").Append("z-orders").Chunk(100))
        {
            var puts = names.Select(name => $$$"""{"op":"put","collection":"{{{name}}}","id":"a","document":{"n":1}}""");
            (await node.Post("/v1/_batch", $$"""{"operations":[{{string.Join(',', puts)}}]}""")).Is(200);
        }

        Assert.Null((await node.Get("/v1/z-orders?n=2")).Is(200).Field("hint"));
        Assert.Contains("'a-orders'", (await node.Get("/v1/a-order")).Is(200).Field("hint"), StringComparison.Ordinal);
    }

    [GeneratedRegex(@"shop\[n?in\]=\S+(?=\.( |$))")]
    private static partial Regex Advice();

    private async Task<string?> HintOf(string target) => (await Node.Get($"/v1/{_c}{target}")).Is(200).Field("hint");
}
