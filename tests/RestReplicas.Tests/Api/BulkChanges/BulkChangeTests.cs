using Microsoft.AspNetCore.Http;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Common;
using RestReplicas.Documents.BulkChanges;
using RestReplicas.Documents.Locks;
using RestReplicas.Model.Json;
using RestReplicas.Model.Values;
using RestReplicas.Replication.Pending;
using RestReplicas.Tests.Api.Consistency;
using RestReplicas.Tests.Api.Queries;
using RestReplicas.Tests.Documents.Patches;

namespace RestReplicas.Tests.Api.BulkChanges;

/// <summary>One request for many documents.</summary>
[Tier(Tier.Full)]
public sealed class BulkChangeTests : FolderTest, IAsyncLifetime
{
    private const int Books = 500; // more than a step

    private WebNode _node = null!;

    public async ValueTask InitializeAsync()
    {
        _node = Own(await LongTimeoutNode.Start(Folder, ("Documents:MaxPatchWork", "1048576")));
        var operations = Enumerable.Range(0, Books).Select(i =>
            $$$"""{"op":"put","collection":"books","id":"b{{{i:000}}}","document":{"n":{{{i}}},"even":{{{(i % 2 == 0 ? "true" : "false")}}}}}""");
        (await _node.Post("/v1/_batch", $$"""{"operations":[{{string.Join(',', operations)}}]}""")).Is(200);
    }

    /// <summary>As after a client's time limit. Both find that nothing is done yet, and wait for their turn.</summary>
    [Fact]
    public async Task Concurrent_writes_by_filter_with_one_idempotency_key_apply_once_and_get_the_same_response()
    {
        const string Append = """[{"op":"add","path":"/log/-","value":1}]""";
        (await _node.Merge("/v1/books?n[gte]=0", """{"log":[]}""")).Is(200);
        await Meet("""{"patched":500,"unfit":0,"next":null}""", () => _node.Patch("/v1/books?n[gte]=0", Append, ("Idempotency-Key", "once")));
        Assert.Equal("500", (await _node.Get("/v1/books?log.0=1&log.1[exists]=false&limit=1", ("Prefer", "count=exact"))).Field("count"));
        await Meet("""{"deleted":500,"next":null}""", () => _node.Send("DELETE", "/v1/books?n[gte]=0", ("Idempotency-Key", "other")));

        async Task Meet(string expected, Func<Task<TestResponse>> attempt)
        {
            var steps = new DocumentName("books", "");
            using var turn = new DocumentLock(_node.Services.GetRequiredService<DocumentLocks>(), [steps]);
            Assert.True(await turn.Take(Deadline.After(Eventually.Limit), Cancelled));
            var attempts = new[] { attempt(), attempt() };
            await Eventually.Holds(() => turn.EntryOf(steps).Users > attempts.Length);
            turn.Dispose();
            Assert.All(await Task.WhenAll(attempts), answer => Assert.Equal(expected, answer.Text));
        }
    }

    [Fact]
    public async Task Each_page_of_a_delete_by_filter_with_an_idempotency_key_counts_to_the_end_and_spares_new_matches()
    {
        var key = ("Idempotency-Key", "once");
        var first = (await _node.Send("DELETE", "/v1/books?even=true&limit=240", key)).Is(200);
        var rest = $"/v1/books?even=true&cursor={first.Field("next")}";
        Assert.Equal("240", first.Field("deleted"));
        Assert.Equal("""{"deleted":10,"next":null}""", (await _node.Send("DELETE", rest, key)).Is(200).Text);
        foreach (var id in (string[])["b000", "b300", "b500", "b600"])
        {
            (await _node.Put($"/v1/books/{id}", """{"even":true}""")).Is(201);
        }

        Assert.Equal("""{"deleted":250,"next":null}""", (await _node.Send("DELETE", "/v1/books?even=true&limit=240", key)).Text);
        Assert.Equal("""{"deleted":10,"next":null}""", (await _node.Send("DELETE", rest, key)).Text);
        Assert.Equal(254, await Count());
    }

    [Fact]
    public async Task A_patch_by_filter_cut_short_by_the_work_limit_gets_504_and_its_retries_patch_each_document_once()
    {
        var key = ("Idempotency-Key", "once");
        var numbers = $$"""{"op":"add","path":"/log","value":[{{string.Join(',', Enumerable.Repeat(1, 8000))}}]},{"op":"remove","path":"/log/0"}""";
        var costly = $$"""[{{string.Join(',', Enumerable.Repeat(numbers, 8))}},{"op":"replace","path":"/log","value":1},{"op":"add","path":"/n","value":-1}]""";
        var first = (await _node.Patch("/v1/books?n[lt]=40&n[gte]=0", costly, key)).IsProblem(504, "unfinished", "unknown");
        first.AssertDetailContains("Documents:MaxPatchWork");
        Assert.InRange(int.Parse(first.Field("patched")!, CultureInfo.InvariantCulture), 1, 19); // so it takes three requests or more
        Assert.NotNull(first.Field("next"));
        (await _node.Put("/v1/books/b500", """{"n":1}""")).Is(201);

        var answer = first;
        for (var tries = 0; tries < 40 && answer.Field("next") is not null; tries++)
        {
            answer = await _node.Patch("/v1/books?n[lt]=40&n[gte]=0", costly, key);
        }

        Assert.Equal("""{"patched":41,"unfit":0,"next":null}""", answer.Is(200).Counts);
        Assert.Equal("""{"n":-1,"log":1}""", (await _node.Get("/v1/books/b500")).Text);

        // Where it was in vain, too, the next part comes after what was looked at.
        var (vain, unfit, next) = ($$"""[{{numbers}},{"op":"test","path":"/n","value":-2}]""", 0, "");
        for (; next is not null; next = answer.Field("next") is { } cursor ? $"&cursor={cursor}" : null)
        {
            answer = (await _node.Patch($"/v1/books?n[gte]=0{next}", vain, QuerySteps.InParts)).Is(200);
            unfit += answer.Json.GetProperty("unfit").GetInt32();
        }

        Assert.Equal(460, unfit);
    }

    [Theory]
    [InlineData("evn[ne]=true")]
    [InlineData("evn[exists]=false")]
    [InlineData("[even,evn][ne]=true")]
    public async Task A_delete_or_patch_whose_misspelt_filter_matches_every_document_gets_400_unless_explicitly_confirmed(string filter)
    {
        IsUnclear(await _node.Send("DELETE", $"/v1/books?{filter}"));
        IsUnclear(await _node.Patch($"/v1/books?{filter}", """[{"op":"remove","path":"/n"}]"""));

        Assert.Equal("""{"deleted":0,"next":null}""", (await _node.Send("DELETE", $"/v1/empty?{filter}")).Is(200).Counts);
        var added = await _node.Patch($"/v1/books?{filter}", """[{"op":"add","path":"/evn","value":false}]"""); // it gives them the member
        Assert.Equal("""{"patched":500,"unfit":0,"next":null}""", added.Is(200).Text);
        (await _node.Patch("/v1/books?even[exists]=true", """[{"op":"remove","path":"/evn"}]""")).Is(200);
        Assert.Equal("""{"deleted":500,"next":null}""", (await _node.Send("DELETE", $"/v1/books?{filter}&all=true")).Is(200).Text);

        static void IsUnclear(TestResponse answer) =>
            answer.IsProblem(400, "invalid-request").AssertDetailContains("No document", "'evn'", "'even'");
    }

    [Fact]
    public async Task A_delete_by_filter_continues_after_deleting_the_only_document_with_the_filtered_field()
    {
        (await _node.Put("/v1/books/b000", """{"evn":false}""")).Is(200);
        var first = (await _node.Send("DELETE", "/v1/books?evn[ne]=true&limit=1")).Is(200);
        Assert.Equal("1", (await _node.Send("DELETE", $"/v1/books?evn[ne]=true&limit=1&cursor={first.Field("next")}")).Is(200).Field("deleted"));
        (await _node.Put("/v1/books/b000", """{"evn":false}""")).Is(201);
        Assert.Equal("""{"deleted":499,"next":null}""", (await _node.Send("DELETE", "/v1/books?evn[ne]=true")).Text);
    }

    [Fact]
    public async Task A_write_by_filter_does_not_delete_or_patch_a_document_changed_after_it_was_selected()
    {
        var list = QueryRequest.Read(new(new DefaultHttpContext { Request = { QueryString = new("?even=true") } }.Request), "books", new())!;
        var limits = new DocumentOptions();
        var reader = _node.Services.GetRequiredService<BulkChangeReader>();
        foreach (var operation in (BulkOperation[])[new BulkDelete(), new BulkPatch(Patched.Read("""{"x":1}"""), limits, Collations.Newest)])
        {
            var bulkChange = new BulkChange(list.Query, operation, MaxDocuments: 2);
            var bounds = new StepBounds(bulkChange.Start, bulkChange.MaxDocuments, WorkBudget.OfBytes(limits.MaxPatchWork),
                Deadline.After(Eventually.Limit));
            var (step, _) = await reader.Read(client: default, bulkChange, bounds);
            Assert.Equal(["b000", "b002"], step!.Changes.Select(change => change.Id));
            var changed = (await _node.Put("/v1/books/b002", """{"even":true,"new":1}""")).Is(200)["ETag"];
            var result = Assert.IsType<WriteResult.Applied>(await _node.Node.Write(new(null, step.Changes), Acks.Majority, Eventually.Limit, TestContext.Current.CancellationToken));
            Assert.Equal(new Outcome.Stale(1), result.Outcome);
            Assert.Equal(changed, (await _node.Get("/v1/books/b002"))["ETag"]);
        }
    }

    [Fact]
    public async Task Whatever_its_timeout_a_delete_by_filter_returns_a_next_cursor_exactly_when_matching_documents_remain()
    {
        foreach (var timeout in (int[])[1, 3, 10, 30, 100, 50_000])
        {
            var answer = await _node.Send("DELETE", $"/v1/books?n[gte]=0&timeout={timeout}");
            Assert.True(answer.Status is 200 or 409 or 429, answer.Text);
            var isToldSo = answer.Status == 200 && answer.Json.GetProperty("next").GetString() is null;
            Assert.True(answer.Field("outcome") == "unknown" || isToldSo == (await Count() == 0), answer.Text);
        }

        Assert.Equal(0, await Count());
    }

    [Theory]
    [InlineData("DELETE", "", "query: .*author=Snorri.*all=true")]
    [InlineData("DELETE", "/", "query: .*author=Snorri.*all=true")]
    [InlineData("PATCH", "", "query: .*author=Snorri")]
    [InlineData("DELETE", "?all=false", "all: ")]
    [InlineData("DELETE", "?all=true&acks=leader", "acks: ")]
    [InlineData("PATCH", "?even=true&acks=leader", "acks: ")]
    [InlineData("PATCH", "?sort=n&even=true", "sort: ")]
    [InlineData("DELETE", "?fields=n&even=true", "sort: ")]
    [InlineData("DELETE", "?even=true", "If-Match: ", "If-Match")]
    public async Task An_ambiguous_or_invalid_write_by_filter_gets_400_and_deletes_nothing(
        string method, string rest, string fault, string header = "X-Other")
    {
        var refusal = (await _node.Send(method, $"/v1/books{rest}", WebNode.Json("{}"u8.ToArray()), (header, "*"))).IsProblem(400, "invalid-request");
        Assert.Matches($"^{fault}", $"{refusal.Field("parameter")}: {refusal.Field("detail")}");
        Assert.Equal(Books, await Count());
    }

    private async Task<long> Count() =>
        (await _node.Get("/v1")).Json.GetProperty("collections").EnumerateArray().Sum(collection => collection.GetProperty("count").GetInt64());
}
