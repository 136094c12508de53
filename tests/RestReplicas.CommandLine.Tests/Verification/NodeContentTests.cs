using RestReplicas.Operations.Verification;

namespace RestReplicas.CommandLine.Tests.Verification;

/// <summary>The checker's last write, at nodes that answer as told.</summary>
public sealed class NodeContentTests
{
    [Theory]
    [InlineData(HttpStatusCode.NotFound)]
    [InlineData(HttpStatusCode.Conflict)] // write-lost
    public async Task The_verifier_reads_a_nodes_documents_without_waiting_for_its_end_marker_write_if_that_write_was_lost(
        HttpStatusCode told)
    {
        using var node = new HttpClient(new Losing(told)) { BaseAddress = new("http://n1") };
        var (_, contents) = await NodeContent.OfAll([new("n1", node)], "c");
        Assert.DoesNotContain(NodeContent.Last, Assert.Single(contents));
    }

    /// <summary>Acknowledges every write, and has none.</summary>
    private sealed class Losing(HttpStatusCode told) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var asksForLast = request.RequestUri!.Query.Contains("minPosition=1.7", StringComparison.Ordinal);
            var answer = new HttpResponseMessage(asksForLast ? told : HttpStatusCode.OK) { Content = new StringContent("""{"items":[],"next":null}""") };
            answer.Headers.ETag = new("\"1.7\"");
            return Task.FromResult(answer);
        }
    }
}
