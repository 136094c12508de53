using RestReplicas.Scheduling;

namespace RestReplicas.Tests.Api.Swagger;

[Tier(Tier.Full)]
public sealed class GenerationTests : FolderTest
{
    /// <summary>On .NET's thread pool, the first requests would hold up the cluster's messages until the document is complete.</summary>
    [Fact]
    public async Task The_document_is_generated_once_on_the_pool_for_reads()
    {
        var node = Own(await WebNode.StartAlone(Folder));
        var reads = node.Services.GetRequiredService<Scheduler>().Reads.Turns;
        using var allSeats = await reads.Take(ClientId.OfKey("other"), reads.Seats, Cancelled);

        var requests = Enumerable.Range(0, 5).Select(_ => node.Get("/swagger/v1/swagger.json")).ToList();
        await Eventually.Holds(() => reads.CountWaiting(ClientId.Everybody) == 1);
        allSeats.Dispose();

        Assert.All(await Task.WhenAll(requests), response => response.Is(200));
    }
}
