using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

[Collection(OutsideClients.Name)]
public sealed class UndoTests(ServedCluster cluster) : TypedCallTest(cluster)
{
    [Fact]
    public async Task A_patch_a_deletion_a_batch_and_an_undo_are_undone_by_their_names()
    {
        var articles = await Fill("undo-by-name", new Article { Price = 1 }, new Article { Price = 2 });
        var cheap = articles.Where(a => a.Price == 1);

        var patched = await cheap.PatchAsync(patch => patch.Set(a => a.Price, 9), cancellationToken: Cancelled);
        Assert.Equal(new PatchResult(1, 0), patched);
        Assert.Equal("0", (await articles.PreviewUndoAsync(patched.Request!, cancellationToken: Cancelled).SingleAsync(Cancelled)).Id);
        await Undo(patched.Request, price: 1);

        await Undo((await cheap.DeleteUndoablyAsync(cancellationToken: Cancelled)).Request, price: 1);

        var batch = Store.CreateBatch().Put(articles, "0", new Article { Price = 5 });
        await batch.ExecuteAsync(cancellationToken: Cancelled);
        await Undo(await Undo(batch.Request, price: 1), price: 5);

        async Task<string?> Undo(string? request, decimal price)
        {
            var result = await articles.UndoAsync(request!, cancellationToken: Cancelled);
            Assert.Equal(new RestoreResult(1, 0), result);
            Assert.Equal(price, (await articles.GetAsync("0", cancellationToken: Cancelled))!.Value.Price);
            return result.Request;
        }
    }
}
