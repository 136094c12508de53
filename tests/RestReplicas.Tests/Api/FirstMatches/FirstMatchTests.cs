using RestReplicas.Tests.Api.Constraints;
using static RestReplicas.Tests.Api.FirstMatches.UpdateRequests;

namespace RestReplicas.Tests.Api.FirstMatches;

public sealed class FirstMatchTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private readonly string _jobs = $"jobs{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    [Fact]
    public async Task The_first_match_is_updated_and_returned_as_a_list_returns_it()
    {
        await Node.FillWith(_jobs, 3, i => Job(i == 1 ? 9 : i));

        var claimed = (await Node.Post($"/v1/{_jobs}/_update", Claim[..^1] + ""","expires":"1h"}""", ("Replica-Actor", "ann"))).Is(200);

        Assert.Equal(("d0001", """{"state":"running","priority":9,"tries":1}"""), (claimed.Field("id"), claimed.Field("document")));
        Assert.Equal($"[{claimed.Text}]", (await Node.Get($"/v1/{_jobs}?state=running")).Field("items"));
    }

    [Fact]
    public async Task No_match_takes_a_log_entry_only_with_a_key()
    {
        var before = await Node.LogEndWhenIdle();

        (await Node.Update(_jobs, Claim)).IsProblem(404, "not-found");
        Assert.Equal(before, await Node.LogEndWhenIdle());

        (await Node.Update(_jobs, Claim, _jobs)).IsProblem(404, "not-found").AssertDetailContains("matches");
        await Node.FillWith(_jobs, 1, Job);
        Assert.Equal("true", (await Node.Update(_jobs, Claim, _jobs)).IsProblem(404, "not-found")["Idempotency-Replayed"]);
        Assert.Equal(1, (await Node.Update(_jobs, Claim)).Number("tries"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(20)]
    public async Task A_repeated_key_returns_the_same_document_and_takes_no_other(int jobs)
    {
        await Node.FillWith(_jobs, jobs, Job);

        var twins = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Node.Update(_jobs, Claim, _jobs)));
        (await Node.Delete($"/v1/{_jobs}/{twins[0].Field("id")}")).Is(204);
        var later = await Node.Update(_jobs, Claim, _jobs);

        Assert.Single(twins.Append(later).Select(answer => answer.Is(200).Text).Distinct());
        Assert.Equal(jobs - 1, (await Node.Get($"/v1/{_jobs}?state=waiting")).Json.GetProperty("items").GetArrayLength());
    }

    [Fact, Tier(Tier.Full)]
    public async Task Competing_claims_take_one_log_entry_for_each_job()
    {
        await Node.FillWith(_jobs, 100, Job);
        var before = await Node.LogEndWhenIdle();

        var answers = await Task.WhenAll(Enumerable.Range(0, 120).Select(_ => Node.Update(_jobs, Claim)));

        var claimed = answers.Where(answer => answer.Status != 404).Select(answer => answer.Is(200).Number("priority"));
        Assert.Equal(Enumerable.Range(0, 100), claimed.Order());
        Assert.Equal(before.Index + 100, (await Node.LogEndWhenIdle()).Index);
    }

    [Theory]
    [InlineData("""{"n":{"$gt":0}}""")]
    [InlineData("""{".id":"a","n":{"$gt":0}}""")]
    [InlineData("""{".updatedAt":{"$gt":"2020-01-01T00:00:00Z"},".valid":true,"n":{"$gt":0}}""")]
    public async Task A_document_is_updated_exactly_as_long_as_it_matches(string where)
    {
        await Node.PutN(_jobs, "a", 30);
        var sale = $$$"""{"update":{"$inc":{"n":-1}},"where":{{{where}}}}""";

        var answers = await Task.WhenAll(Enumerable.Range(0, 40).Select(_ => Node.Update(_jobs, sale)));

        var sold = answers.Where(answer => answer.Status != 404).Select(answer => answer.Is(200).Number("n"));
        Assert.Equal(Enumerable.Range(0, 30), sold.Order());
    }

    [Theory]
    [InlineData("""{"where":{},"sort":"-n","update":{"$inc":{"n":1}}}""", "d0000=20 d0001=21 d0002=52")]
    [InlineData("""{"where":{"n":{"$gt":0}},"update":{"$inc":{"n":-1}}}""", "d0000=0 d0001=11 d0002=22")]
    public async Task Updates_that_leave_their_document_first_do_not_skip_it(string body, string expected)
    {
        await Node.FillWith(_jobs, 3, i => ConstraintRequests.N(20 + i));

        await Task.WhenAll(Enumerable.Range(0, 30).Select(_ => Node.Update(_jobs, body)));

        Assert.Equal(expected, await Node.Values(_jobs));
    }

    [Fact]
    public async Task A_misspelt_operator_beside_a_known_one_is_not_stored()
    {
        await Node.PutN(_jobs, "a", 1);

        var answer = await Node.Send("PATCH", $"/v1/{_jobs}/a", WebNode.Content("""{"$set":{"n":2},"$incr":{"m":1}}"""));

        answer.IsProblem(400, "invalid-patch").AssertDetailContains("$incr");
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_claim_gets_the_job_whose_queued_claims_fail()
    {
        (await Node.DefineIndex(_jobs)).Is(201);
        await Node.PutN(_jobs, "holder", 1);
        const string Failing = """{"where":{"state":"waiting"},"update":{"$set":{"state":"running","n":1}}}""";
        for (var round = 0; round < 10; round++)
        {
            await Node.Put($"/v1/{_jobs}/job", Job(round));

            var answers = await Task.WhenAll(Enumerable.Range(0, 6).Select(i => Node.Update(_jobs, i == 5 ? Claim : Failing)));

            Assert.Equal(round, answers[5].Is(200).Number("priority"));
        }
    }

    [Fact]
    public async Task An_update_that_does_not_fit_names_the_document()
    {
        await Node.Put($"/v1/{_jobs}/odd", """{"state":"waiting","tries":"none"}""");

        (await Node.Update(_jobs, Claim)).IsProblem(409, "patch-conflict").AssertDetailContains("'odd'", "tries");
    }

    [Theory]
    [InlineData("""{"update":{"$inc":{"n":1}}}""", "no 'where'")]
    [InlineData("""{"where":{}}""", "no 'update'")]
    [InlineData("""{"where":{},"update":{"$bit":{"n":1}}}""", "$bit")]
    [InlineData("""{"where":{".id":""},"update":{"$inc":{"n":1}}}""", "An id is")]
    [InlineData("""{"where":{},"update":{"$inc":{"n":1}},"limit":2}""", "only these fields")]
    public async Task A_wrong_request_is_refused(string body, string advice) =>
        (await Node.Update(_jobs, body)).Is(400).AssertDetailContains(advice);
}
