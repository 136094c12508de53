using RestReplicas.Tests.Replication.Peers;

namespace RestReplicas.Tests.Replication.Pending;

/// <summary>Whoever comes to a node takes a place there. However that ends, the place is free again.</summary>
[Tier(Tier.Full)]
public sealed class RequestQueueLimitsTests : FolderTest
{
    private const int Places = 16;
    private const int Crowd = 3 * Places;

    private static readonly TimeSpan Limit = Eventually.Limit;

    [Fact]
    public async Task The_read_and_peer_request_queues_regain_their_full_capacity_after_an_overload()
    {
        await using var node = await WebNode.StartAlone(Folder, ("Replication:PeerQueue", $"{Places}"), ("Replication:ReadQueue", $"{Places}"));
        for (var round = 0; round < 3; round++)
        {
            using var leaving = new CancellationTokenSource();
            var thaw = new TaskCompletionSource();
            await node.Node.Freeze(() => thaw.Task.Wait(Limit));
            var reads = Come(() => node.Node.ConfirmRead(Limit, Cancelled));
            var impatient = Come(() => node.Node.HandlePeerRequest(Messages.Requests["pre-vote"], leaving.Token));
            await leaving.CancelAsync();
            await Task.WhenAll(impatient).ContinueWith(_ => { }, TaskScheduler.Default);
            var peers = Come(() => node.Node.HandlePeerRequest(Messages.Requests["pre-vote"], Cancelled));
            thaw.SetResult();

            Assert.Equal(Places, (await Task.WhenAll(reads)).Count(result => result is not null));
            Assert.Equal(Places, impatient.Count(asked => asked.IsCanceled));
            Assert.Equal(Places, (await Task.WhenAll(peers)).Count(response => response is not null));
        }
    }

    private static List<Task<T>> Come<T>(Func<Task<T>> one) => [.. Enumerable.Range(0, Crowd).Select(_ => one())];
}
