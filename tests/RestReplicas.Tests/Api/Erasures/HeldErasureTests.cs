using System.Runtime.CompilerServices;
using RestReplicas.Replication;
using RestReplicas.Storage.Pacing;
using RestReplicas.Tests.Api.History;

namespace RestReplicas.Tests.Api.Erasures;

[Tier(Tier.Full)]
public sealed class HeldErasureTests : FolderTest
{
    private const int Documents = WriteWeight.MaxSmallPages + 1;
    private const string Erasure = """{"where":{"by":"ann"}}""";

    [Fact]
    public async Task An_erasure_waits_while_the_disk_has_no_budget_for_large_writes()
    {
        await using var node = await WebNode.StartAlone(Folder);
        var collection = "";

        // The real disk's next report ends the pretended shortage, and a busy machine can use up the timeout before the first step.
        await Eventually.Holds(async () =>
        {
            collection = $"c{Guid.NewGuid():N}";
            await node.Fill(collection, Documents, """{"by":"ann"}""");
            (await node.Send("DELETE", $"/v1/{collection}?by=ann")).Is(200);
            await Eventually.HoldFaultFor(TimeSpan.FromSeconds(1));
            ReportOverdrawn(node.Node, IoWork.LargeWrites);
            var held = await node.Post($"/v1/{collection}/_erase?timeout=1000", Erasure);
            ReportOverdrawn(node.Node, IoWork.None);
            return held.Status == 429 && held.Field("detail")!.Contains("waited for the nodes' disks", StringComparison.Ordinal);
        });

        Assert.Equal($"{Documents}", (await node.Post($"/v1/{collection}/_erase?timeout=60000", Erasure)).Is(200).Field("erased"));
    }

    private static void ReportOverdrawn(Node node, IoWork kinds) =>
        node.Post(() => Step(node, new IoMeasured(new IoLoad(kinds, IsBehind: false, Pace: 0))));

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern Effect? Step(Node node, Input input);
}
