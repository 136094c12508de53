using RestReplicas.Client;
using static RestReplicas.Clients.Tests.DotNet.ScriptedNodes;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>A call is complete also when a node ends its answer early, as it does for large collections.</summary>
public sealed class ContinuationTests
{
    private const string Item = """{"id":"a","version":"1.7","updatedAt":"2026-12-22T12:00:00Z","document":{"owner":"one","count":1}}""";

    [Fact]
    public async Task GetPageAsync_fills_a_page_from_short_and_empty_server_pages()
    {
        string[] items = [Item, "", $"{Item},{Item}"];
        using var nodes = new ScriptedNodes(got =>
            Answer(HttpStatusCode.OK, $$"""{"items":[{{items[got.Number - 1]}}],"next":"c{{got.Number}}"}"""));

        var page = await nodes.Counters().Where(counter => ReplicaFunctions.Like(counter.Owner, "o")).GetPageAsync(3, "c0", Cancelled);

        Assert.Equal((3, "c3"), (page.Items.Count, page.ContinuationToken));
        var bodies = nodes.Received.Select(got => JsonNode.Parse(got.Body)!);
        Assert.Equal(["c0 3", "c1 2", "c2 2"], bodies.Select(body => $"{body["cursor"]} {body["limit"]}"));
    }

    [Fact]
    public async Task CountAsync_and_DeleteAsync_add_up_the_results_of_all_pages()
    {
        using var nodes = new ScriptedNodes(got =>
        {
            var next = got.Body.Contains("cursor", StringComparison.Ordinal) ? "null" : "\"x\"";
            return Answer(HttpStatusCode.OK, $$"""{"items":[{"by":{},"count":100000}],"deleted":200,"next":{{next}}}""");
        });
        nodes.Options.SerializerOptions.PropertyNameCaseInsensitive = false; // so that no filter has a second spelling
        var query = nodes.Counters().Where(counter => ReplicaFunctions.Like(counter.Owner, "o")).OrderBy(counter => counter.Owner);

        Assert.Equal(200_000, await query.CountAsync(Cancelled));
        Assert.Equal(400, await query.DeleteAsync(idempotencyKey: "mine", cancellationToken: Cancelled));

        Assert.Equal(
            [
                """/v1/counters/_summary  {"where":{"owner":{"$like":"o"}}}""",
                """/v1/counters/_summary  {"where":{"owner":{"$like":"o"}},"cursor":"x"}""",
                """/v1/counters/_delete mine {"where":{"owner":{"$like":"o"}},"declared":"owner"}""",
                """/v1/counters/_delete mine {"where":{"owner":{"$like":"o"}},"cursor":"x","declared":"owner"}""",
            ],
            nodes.Received.Select(got => $"{got.Target} {got.Key} {got.Body}"));
    }

    [Fact]
    public async Task PutIndexAsync_for_a_unique_index_repeats_its_request_while_the_server_answers_202_Accepted()
    {
        using var nodes = new ScriptedNodes(got => Answer(got.Number < 3 ? HttpStatusCode.Accepted : HttpStatusCode.Created, "{}"));

        await nodes.Counters().PutIndexAsync("owner", counter => counter.Owner, unique: true, cancellationToken: Cancelled);

        Assert.Equal(3, nodes.Received.Count);
        Assert.Single(nodes.Received.DistinctBy(got => got.Key));
    }
}
