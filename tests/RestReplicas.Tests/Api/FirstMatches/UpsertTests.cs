using RestReplicas.Model.Indexes;
using RestReplicas.Replication.Pending;
using RestReplicas.Tests.Api.Constraints;
using RestReplicas.Tests.Api.History;
using static RestReplicas.Tests.Api.Constraints.ConstraintRequests;
using static RestReplicas.Tests.Api.FirstMatches.UpdateRequests;

namespace RestReplicas.Tests.Api.FirstMatches;

public sealed class UpsertTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private readonly string _tags = $"tags{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData("""{".id":"tea"}""")]
    [InlineData("""{"name":"tea"}""")]
    public async Task Concurrent_upserts_create_one_document_and_none_fails(string where)
    {
        (await Node.DefineIndex(_tags, UniqueName)).Is(201);

        var answers = await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => Node.Update(_tags, UpsertOf(where))));

        var id = Assert.Single(answers.Select(answer => answer.Field("id")).Distinct());
        Assert.Equal($"/v1/{_tags}/{id}", Assert.Single(answers, answer => answer.Status != 200).Is(201)["Location"]);
        Assert.Equal(Enumerable.Range(1, 50), answers.Select(answer => answer.Number("n")).Order());
    }

    [Fact, Tier(Tier.Full)]
    public async Task Upserts_lose_no_count_while_others_create_and_rename_the_holder()
    {
        (await Node.DefineIndex(_tags, UniqueName)).Is(201);

        await Task.WhenAll(Enumerable.Range(0, 16).Select(async client =>
        {
            for (var i = 0; i < 15; i++)
            {
                var counting = Node.Update(_tags, Count("tea"), $"{_tags}-{client}-{i}");
                await Node.Update(_tags, """{"where":{"name":"tea"},"update":{"$unset":{"name":""}}}""");
                await Node.Post($"/v1/{_tags}", """{"name":"tea","n":0}""");
                Assert.Contains("\"name\":\"tea\"", (await counting).Text, StringComparison.Ordinal);
            }
        }));

        Assert.Equal("""{"n":240}""", (await Node.Get($"/v1/{_tags}/_summary?sum=n&timeout=60000")).JoinItemField("sum"));
    }

    [Fact]
    public async Task Batches_that_upsert_the_same_values_in_different_orders_all_succeed()
    {
        (await Node.DefineIndex(_tags, UniqueName)).Is(201);
        var batches = Enumerable.Range(0, 30)
            .Select(i => BatchOf(Enumerable.Range(i, 3).Select(name => OperationOf(_tags, Count(name % 5)))));

        var answers = await Task.WhenAll(batches.Select(batch => Node.Post("/v1/_batch?timeout=60000", batch)));

        Assert.All(answers, answer => answer.Is(200));
        Assert.Equal(Enumerable.Repeat("18", 5), (await Node.Values(_tags)).Split(' ').Select(value => value.Split('=')[1]));
    }

    [Fact]
    public async Task A_batch_that_reaches_one_document_twice_is_refused()
    {
        (await Node.DefineIndex(_tags, UniqueName)).Is(201);
        var upsert = OperationOf(_tags, Count("tea"));

        (await Node.Batch(upsert, upsert)).Is(400).AssertDetailContains("0 and 1");
        await Node.Put($"/v1/{_tags}/a", """{"name":"tea","n":5}""");
        Assert.Equal("1", (await Node.Batch(upsert, DeleteOf(_tags, "a"))).Is(400).Field("operation"));
        Assert.Equal("a=5", await Node.Values(_tags));
    }

    [Fact]
    public async Task An_update_in_a_batch_can_have_conditions_and_a_matched_element()
    {
        await Node.Put($"/v1/{_tags}/a", """{"n":[1,2]}""");
        var update = OperationOf(_tags, """{"id":"a","where":{"n":2},"update":{"$inc":{"n.$":5}}}""");
        var upsert = OperationOf(_tags, """{"id":"b","update":{"$inc":{"n":1}},"upsert":true}""");

        (await Node.Batch(upsert, update)).Is(200);
        (await Node.Batch(upsert, update)).IsProblem(412, "precondition-failed").AssertDetailContains("'where'");

        Assert.Equal("a=[1,7] b=1", await Node.Values(_tags));
    }

    [Theory]
    [InlineData("""{"id":"a","patch":{},"upsert":true}""", "needs an 'update'")]
    [InlineData("""{"id":"a","patch":{},"update":{"$inc":{"n":1}}}""", "not both")]
    [InlineData("""{"id":"a","update":{"$inc":{"n":1}},"upsert":"yes"}""", "true or false")]
    [InlineData("""{"id":"a","update":{"$inc":{"n":1}},"upsert":true,"ifMatch":"*"}""", "'ifMatch'")]
    [InlineData("""{"id":"a","where":{".id":"b"},"update":{"$inc":{"n":1}}}""", "differ")]
    [InlineData("""{"where":{"n":1},"update":{"$inc":{"n":1}}}""", "needs an 'id'")]
    [InlineData("""{"id":"a","where":7,"update":{"$inc":{"n":1}}}""", "A filter is an object")]
    public async Task A_wrong_update_in_a_batch_is_refused(string body, string advice) =>
        (await Node.Batch(OperationOf(_tags, body))).IsProblem(400, "invalid-batch").AssertDetailContains(advice);

    [Theory]
    [InlineData("""{"other":"tea"}""", """{"$inc":{"n":1}}""", "unique index")]
    [InlineData("""{".id":"a",".version":"1.5"}""", """{"$inc":{"n":1}}""", "'.version'")]
    [InlineData("""{".id":{"$in":["a","b"]},"name":"tea"}""", """{"$inc":{"n":1}}""", "only one value")]
    [InlineData("""{"name":null}""", """{"$inc":{"n":1}}""", "other than null")]
    [InlineData("""{"name":{"$ieq":"tea"}}""", """{"$inc":{"n":1}}""", "ignoreCase")]
    [InlineData("""{"name":"tea"}""", """{"$set":{"name":"mate"}}""", "must keep")]
    [InlineData("""{"name":"tea"}""", """{"$setOnInsert":{"gone":true}}""", "index's filter")]
    [InlineData("""{"name":"tea"}""", """{"$inc":{"name":1}}""", "able to create")]
    public async Task An_upsert_that_could_create_two_documents_or_none_is_refused(string where, string update, string advice)
    {
        (await Node.DefineIndex(_tags, """{"path":"name","unique":true,"filter":{"gone":null}}""")).Is(201);

        (await Node.Update(_tags, UpsertOf(where, update))).IsProblem(400, "invalid-request").AssertDetailContains(advice);

        Assert.Equal("", await Node.Values(_tags));
    }

    [Fact]
    public async Task A_holder_that_fails_the_other_conditions_gets_412()
    {
        (await Node.DefineIndex(_tags, """{"paths":["shop.id","name"],"unique":true,"ignoreCase":true}""")).Is(201);

        Assert.Equal(1, (await CountUpToTwo("Tea")).Is(201).Number("n"));
        Assert.Equal(2, (await CountUpToTwo("TEA")).Is(200).Number("n"));
        (await CountUpToTwo("tea")).IsProblem(412, "precondition-failed");

        Task<TestResponse> CountUpToTwo(string name) =>
            Node.Update(_tags, UpsertOf($$$"""{"shop.id":1,"name":{"$ieq":"{{{name}}}"},"n":{"$lt":2}}"""));
    }

    [Fact]
    public async Task A_new_document_is_stale_if_its_value_is_held_or_its_index_is_gone()
    {
        var index = ReferenceModel.ModelStore.IndexOf((await Node.DefineIndex(_tags)).Is(201).Field("version")!);
        var body = Encoding.UTF8.GetBytes(N(1));
        var isFree = new Condition.ValueIsFree(index, UniqueDefinition.Parse("n\n\n")!.KeysOf(body)![0].ToBytes());

        Assert.IsType<Outcome.Done>(await Create("a"));
        Assert.IsType<Outcome.Stale>(await Create("b"));
        (await Node.Delete($"/v1/{_tags}/a")).Is(204);
        (await Node.Delete($"/v1/{_tags}/_indexes/one")).Is(204);
        Assert.IsType<Outcome.Stale>(await Create("c"));

        async Task<Outcome> Create(string id)
        {
            var command = new Command(Key: null, [new Change.Put(_tags, id, isFree, body)]);
            return Assert.IsType<WriteResult.Applied>(await Node.Node.Write(command, Acks.Majority, Eventually.Limit, Cancelled)).Outcome;
        }
    }
}
