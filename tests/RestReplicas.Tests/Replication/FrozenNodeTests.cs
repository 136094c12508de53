using RestReplicas.Replication;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Tests.Replication;

/// <summary>A node that stands still for a while, as on a machine that sleeps or a disk that hangs, while it is asked for things.</summary>
[Tier(Tier.Full)]
public sealed class FrozenNodeTests : FolderTest, IAsyncLifetime
{
    private static readonly TimeSpan Never = TimeSpan.FromDays(1);

    private WebNode _node = null!;

    public async ValueTask InitializeAsync() => _node = Own(await WebNode.StartAlone(Folder, ("Replication:QuorumTimeout", "00:00:00.8")));

    [Fact]
    public async Task A_leader_whose_replication_loop_is_blocked_does_not_report_itself_as_leader_until_the_loop_resumes()
    {
        using var thaw = new ManualResetEventSlim();
        await _node.Node.Freeze(() => thaw.Wait(Eventually.Limit * 2));
        try
        {
            await Eventually.Holds(() => !_node.Status.Leads);
        }
        finally
        {
            thaw.Set();
        }

        await _node.Until(status => status.Leads);
    }

    /// <summary>
    /// The node is frozen until its stop no longer waits for pending writes. The requests have no time limit that could end them.
    /// </summary>
    [Fact]
    public async Task A_stopping_node_refuses_all_pending_and_later_requests_instead_of_leaving_them_waiting()
    {
        var node = _node.Node;
        await node.Freeze(() => SpinWait.SpinUntil(() => node.IsStopping, Eventually.Limit));
        var write = node.Write(WebNode.Put("a", "{}"), Acks.Majority, Never, Cancelled).AsTask();
        var read = node.ConfirmRead(Never, Cancelled);
        var transfer = node.Transfer(null, Cancelled).AsTask();

        await node.StopAsync(Cancelled);

        Assert.IsType<WriteResult.NotLeader>(await write.WaitAsync(Eventually.Limit, Cancelled));
        Assert.Null(await read.WaitAsync(Eventually.Limit, Cancelled));
        Assert.IsType<TransferResult.Refused>(await transfer.WaitAsync(Eventually.Limit, Cancelled));

        // And who comes later does not wait at all.
        var later = node.Write(WebNode.Put("a", "{}"), Acks.Majority, Never, Cancelled).AsTask();
        Assert.IsType<WriteResult.NotLeader>(await later.WaitAsync(Eventually.Limit, Cancelled));
        Assert.Null(await node.ConfirmRead(Never, Cancelled).WaitAsync(Eventually.Limit, Cancelled));
    }

    [Fact]
    public async Task WaitForApplied_returns_true_once_the_entry_is_applied()
    {
        var next = _node.Status.Applied.Index + 1;
        var waiting = _node.Node.WaitForApplied(next, Eventually.Limit, Cancelled).AsTask();

        var written = Assert.IsType<WriteResult.Applied>(await _node.Write("a"));

        Assert.Equal(next, written.Position.Index);
        Assert.True(await waiting);
    }
}
