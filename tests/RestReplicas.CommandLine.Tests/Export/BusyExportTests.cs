using RestReplicas.Client;
using RestReplicas.Operations.Export;

namespace RestReplicas.CommandLine.Tests.Export;

[Collection(ToolCommands.Name)]
[Tier(Tier.Full)]
public sealed class BusyExportTests(ServedCluster served)
{
    [Fact]
    public async Task An_export_ends_although_a_write_comes_before_each_of_its_requests()
    {
        var name = $"busy{Guid.NewGuid():N}";
        var writes = 0;
        await Write();
        using var http = new HttpClient(new SlowLink(Write));
        using var store = new ReplicaStore(new() { Nodes = served.Urls[0].AbsoluteUri, Timeout = Eventually.Limit }, http);
        using var state = new ConsistentState();

        await new StateReader(store, name, state).ReadAll();

        Assert.InRange(state.Read().Count(), 2, Volatile.Read(ref writes));

        async Task Write()
        {
            var number = Interlocked.Increment(ref writes);
            Assert.True(number < 200, "The export does not end.");
            await served.Put($"/v1/{name}/{number}", "{}");
        }
    }

    private sealed class SlowLink(Func<Task> meanwhile) : DelegatingHandler(new SocketsHttpHandler { AllowAutoRedirect = false })
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await meanwhile();
            return await base.SendAsync(request, cancellationToken);
        }
    }
}
