using RestReplicas.Tests.Api.History;

namespace RestReplicas.Tests.Api.Queries;

/// <summary>Lists of values in a URL.</summary>
public sealed class ValueListTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private readonly string _c = $"orders{Guid.NewGuid():N}";

    [Theory]
    [InlineData("status[nin]=open,paid", "3,4", null)]
    [InlineData("n[nin]=1,2&n[nin]=4", "3", null)]
    [InlineData("status[ne]=open,paid", "1,2,3,4", "write status[nin]=open,paid.")]
    [InlineData("status[ne]=\"open,paid\"", "1,2,3,4", null)]
    [InlineData("n[in]=[1,2,3]", "2", "Write n[in]=1,2,3.")]
    public async Task A_list_in_another_form_keeps_its_meaning_and_gets_a_hint(string filter, string ids, string? advice)
    {
        string[] orders = ["""{"n":1,"status":"open"}""", """{"n":2,"status":"paid"}""", """{"n":3,"status":"sent"}""", """{"n":4}"""];
        foreach (var (index, order) in orders.Index())
        {
            (await fixture.Node.Put($"/v1/{_c}/{index + 1}", order)).Is(201);
        }

        var list = await fixture.Node.Get($"/v1/{_c}?{filter}");
        var summary = await fixture.Node.Get($"/v1/{_c}/_summary?{filter}");
        var deletion = await fixture.Node.Send("DELETE", $"/v1/{_c}?{filter}");

        Assert.Equal(ids, list.JoinItemField("id"));
        Assert.Equal($"{ids.Split(',').Length}", deletion.Field("deleted"));
        Assert.All([list, summary, deletion], response => Assert.Equal(advice, response.Field("hint")?[^(advice?.Length ?? 0)..]));
    }
}
