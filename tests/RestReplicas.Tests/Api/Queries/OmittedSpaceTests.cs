namespace RestReplicas.Tests.Api.Queries;

[Tier(Tier.Full)]
public sealed class OmittedSpaceTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    [Fact]
    public async Task A_space_after_a_comma_does_not_reveal_the_field()
    {
        await fixture.Node.Put("/v1/users/ann", """{"name":"Ann","mail":1,"login":{"secret":2}," odd":3}""");

        var page = await fixture.Node.Post("/v1/users/_find", """{"omit":"mail, login.secret, odd"}""");

        Assert.Equal("""{"name":"Ann","login":{}}""", page.Json.GetProperty("items")[0].GetProperty("document").GetRawText());
    }
}
