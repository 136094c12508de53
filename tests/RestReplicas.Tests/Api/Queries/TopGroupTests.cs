namespace RestReplicas.Tests.Api.Queries;

public class TopGroupTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private WebNode Node => fixture.Node;

    private static string[] Sales =>
    [
        """{"k":"d","n":-1}""", """{"k":"b","n":9.5}""", """{"k":"c"}""",
        """{"k":"a","n":2}""", """{"k":"a","n":8}""", """{"k":"e","n":10}""", """{"k":"e","n":0}""", """{"k":"e"}""",
    ];

    [Theory]
    [InlineData(".sort=-count", "e a b c d")]
    [InlineData(".sort=count&.limit=2", "b c")]
    [InlineData("sort=-count&limit=2", "e a")]
    [InlineData(".limit=2", "a b")]
    [InlineData(".sort=-by.k&.limit=1000", "e d c b a")]
    [InlineData("sum=n&.sort=-sum.n", "a e b c d")]
    [InlineData("sum=n&.sort=-sum.n,-count&.limit=1", "e")]
    [InlineData("min=n&.sort=min.n", "c d e a b")]
    [InlineData("max=n&.sort=-max.n", "e b a d c")]
    [InlineData(".avg=n&.sort=avg.n", "c d a e b")]
    [InlineData(".avg=n&.sort=sum.n", "d c b a e")]
    public async Task Groups_are_sorted_by_their_totals_and_then_by_their_values(string query, string expected)
    {
        await Node.StoreNumbered("sales", Sales);
        var page = await Node.GetQuery($"sales/_summary?group=k&{query}");
        Assert.Equal(expected, string.Join(' ', page.PageItems().Select(item => item.GetProperty("by").GetProperty("k").GetString())));
        Assert.Null(page.Field("next"));
    }

    [Fact]
    public async Task A_top_group_has_the_totals_of_all_its_documents()
    {
        await Node.StoreNumbered("sales", Sales);
        Assert.Equal(
            """{"items":[{"by":{"k":"a"},"count":2,"sum":{"n":10},"avg":{"n":5}}],"next":null}""",
            (await Node.PostQuery("sales/_summary", """{"group":"k","sum":"n","avg":"n","sort":"-sum.n","limit":1}""")).Is(200).Text);
    }

    [Theory]
    [InlineData(".sort=n")]
    [InlineData(".sort=sum.n")]
    [InlineData(".sort=by.n")]
    [InlineData("sum=n&.sort=max.n")]
    [InlineData("sum=n&.sort=avg.n")]
    [InlineData("sum=n&min=n&max=n&.sort=count,sum.n,min.n,max.n,by.k")]
    [InlineData(".limit=0")]
    [InlineData(".limit=1001")]
    public async Task An_invalid_sort_or_limit_of_groups_gets_400(string query) =>
        (await Node.GetQuery($"sales/_summary?group=k&{query}")).IsProblem(400, "invalid-request");
}
