using RestReplicas.Client;
using static RestReplicas.Clients.Tests.DotNet.ScriptedNodes;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>A list's later pages are large, and are fetched while the program uses the one before.</summary>
public sealed class ReadAheadTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("", "?cursor=c1&limit=1000")]
    [InlineData("limit=5", "?cursor=c1&limit=5")]
    public async Task Later_pages_are_large_unless_the_query_has_a_limit(string query, string second)
    {
        using var nodes = new ScriptedNodes(request => Page(request.Number, isLast: request.Number == 2));

        var documents = await nodes.Counters().ListAsync((ListQuery)query, cancellationToken: Cancelled).ToListAsync(Cancelled);

        Assert.Equal(["d1", "d2"], documents.Select(document => document.Id));
        Assert.Equal($"/v1/counters{second}", nodes.Received[1].Target);
    }

    [Fact]
    public async Task A_program_can_leave_a_list_while_its_next_page_is_being_fetched()
    {
        using var nodes = new ScriptedNodes(request => request.Number < 3 ? Task.FromResult(Page(request.Number)) : NeverRespond());
        var list = nodes.Counters().ListAsync(cancellationToken: Cancelled).GetAsyncEnumerator(Cancelled);

        await list.MoveNextAsync();
        Assert.Single(nodes.Received);
        await list.MoveNextAsync();
        await Eventually.Holds(() => nodes.Received.Count == 3);
        await list.DisposeAsync();

        Assert.Equal(3, nodes.Received.Count);
    }

    [Fact]
    public async Task A_page_that_has_failed_throws_only_after_the_documents_before_it()
    {
        using var nodes = new ScriptedNodes(request =>
            request.Number < 3 ? Page(request.Number) : Refusal(HttpStatusCode.Forbidden, "key-refused"));
        var list = nodes.Counters().ListAsync(cancellationToken: Cancelled);
        var ids = new List<string>();

        await Assert.ThrowsAsync<Client.ReplicaStoreException>(async () =>
        {
            await foreach (var document in list)
            {
                ids.Add(document.Id);
            }
        });

        Assert.Equal(["d1", "d2"], ids);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cancelled_list_returns_no_document_of_a_page_that_was_read_ahead(bool isTyped)
    {
        using var nodes = new ScriptedNodes(request => Page(request.Number, isLast: request.Number == 3));
        using var cancellation = new CancellationTokenSource();
        var counters = nodes.Counters();
        var all = isTyped ? counters.Where($"count[gte]=0") : counters.ListAsync(cancellationToken: Cancelled);
        await using var list = all.GetAsyncEnumerator(cancellation.Token);
        await list.MoveNextAsync();
        await list.MoveNextAsync();
        await Eventually.Holds(() => nodes.Received.Count == 3);

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await list.MoveNextAsync());
    }

    private static HttpResponseMessage Page(int number, bool isLast = false)
    {
        var next = isLast ? "null" : $"\"c{number}\"";
        return Answer(HttpStatusCode.OK, $$"""{"items":[{"id":"d{{number}}","version":"1.1","document":{ } }],"next":{{next}} }""");
    }
}
