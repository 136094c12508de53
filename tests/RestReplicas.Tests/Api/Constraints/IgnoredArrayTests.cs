using RestReplicas.Tests.Api.History;
using RestReplicas.Tests.Api.Queries;

namespace RestReplicas.Tests.Api.Constraints;

/// <summary>A unique index whose path lacks <c>[]</c> lets no new array in.</summary>
public sealed class IgnoredArrayTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private const string Tea = """{"variants":[{"sku":"tea","stock":1}]}""";
    private const string BySku = """{"path":"variants.sku","unique":true}""";

    private readonly string _c = $"products{Guid.NewGuid():N}";

    public static TheoryData<string, string, string> Arrays => new()
    {
        { "emails", """{"emails":["ann@example.org"]}""", "'emails[]'" },
        { "variants.sku", Tea, "'variants[].sku'" },
        { "variants[].codes", """{"variants":[{"codes":[1]}]}""", "only one array" },
    };

    private WebNode Node => fixture.Node;

    [Theory, MemberData(nameof(Arrays))]
    public async Task A_new_index_on_such_arrays_is_refused(string path, string document, string advice)
    {
        await Node.StoreNumbered(_c, Enumerable.Repeat("{}", 500).Prepend(document));

        (await Define($$"""{"path":"{{path}}","unique":true}""")).IsProblem(400, "invalid-request").AssertDetailContains("'00000'", advice);

        (await Node.Get($"/v1/{_c}/_indexes/u")).Is(404);
    }

    [Theory, MemberData(nameof(Arrays))]
    public async Task Every_write_that_adds_such_an_array_is_refused(string path, string document, string advice)
    {
        (await Define($$"""{"path":"{{path}}","unique":true}""")).Is(201);
        (await Node.Put($"/v1/{_c}/a", "{}")).Is(201);

        TestResponse[] refusals =
        [
            await Node.Put($"/v1/{_c}/a", document),
            await Node.Post($"/v1/{_c}", $"{{\"text\":\"{new string('x', 100_000)}\",{document[1..]}"),
            await Node.Merge($"/v1/{_c}/a", document),
            await Node.Batch($$"""{"op":"put","collection":"{{_c}}","id":"b","document":{{document}}}"""),
            await Node.PostQuery($"{_c}/_update", $$"""{"where":{".id":"c"},"update":{"$set":{{document}} },"upsert":true}"""),
        ];
        var bulk = (await Node.Merge($"/v1/{_c}?.id=a", document)).IsIncomplete();

        Assert.All(refusals, refusal => refusal.Is(400).AssertDetailContains(advice));
        Assert.Equal(("0", "1"), (bulk.Field("patched"), bulk.Field("unfit")));
        Assert.Equal(("a", "{}"), ((await Node.Get($"/v1/{_c}")).JoinItemField("id"), (await Node.Get($"/v1/{_c}/a")).Text));
    }

    [Theory]
    [InlineData("""{"path":"variants[].sku","unique":true}""", Tea)]
    [InlineData("""{"path":"variants.0.sku","unique":true}""", Tea)]
    [InlineData("""{"path":"variants.sku","unique":true,"filter":{"active":true}}""", Tea)]
    [InlineData(BySku, """{"variants":[]}""")]
    [InlineData(BySku, """{"variants":{"sku":"tea"},"tags":["a"]}""")]
    public async Task An_array_that_evades_nothing_is_accepted(string index, string document)
    {
        (await Node.Put($"/v1/{_c}/a", document)).Is(201);

        (await Define(index)).Is(201);

        (await Node.Send("DELETE", $"/v1/{_c}/a")).Is(204);
        (await Node.Put($"/v1/{_c}/a", document)).Is(201);
    }

    [Fact]
    public async Task An_undo_and_other_writes_to_such_a_document_go_on()
    {
        (await Node.Put($"/v1/{_c}/a", Tea)).Is(201);
        var deletion = (await Node.Send("DELETE", $"/v1/{_c}?.id=a")).Is(200);
        (await Define(BySku)).Is(201);

        Assert.Equal("1", (await Node.Send("POST", $"/v1/{_c}/_restore?.request={deletion["Replica-Request"]}")).Field("restored"));

        (await Define(BySku)).Is(200);
        (await Node.Put($"/v1/{_c}/a", """{"name":"Tea","variants":[{"stock":2, "sku":"tea"}]}""")).Is(200);
        Assert.Equal("1", (await Node.Merge($"/v1/{_c}?.id=a", """{"price":3}""")).Field("patched"));
        (await Node.Merge($"/v1/{_c}/a", """{"variants":[{"sku":"mug"}]}""")).IsProblem(400, "invalid-request");
        Assert.Contains("variants[].sku", (await Node.Get($"/v1/{_c}/_indexes/u")).Field("hint"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"path":"Email","unique":true}""", "They have 'email'")]
    [InlineData("""{"path":"lower(email)","unique":true}""", "ignoreCase")]
    [InlineData("""{"path":"email,n"}""", "Several paths")]
    [InlineData("""{"paths":["email","-n"]}""", "no direction")]
    [InlineData("""{"path":"email","unique":true,"where":"active=True"}""", "active=true")]
    public async Task A_definition_with_another_certain_mistake_is_refused(string index, string advice)
    {
        (await Node.Put($"/v1/{_c}/a", """{"email":"ann@example.org"}""")).Is(201);

        (await Define(index)).IsProblem(400, "invalid-request").AssertDetailContains(advice);
    }

    private Task<TestResponse> Define(string index) => Node.Put($"/v1/{_c}/_indexes/u?timeout=60000", index);
}
