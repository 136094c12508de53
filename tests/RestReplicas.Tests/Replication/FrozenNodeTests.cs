using RestReplicas.Replication;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Tests.Replication;

/// <summary>A node that stands still for a while, as on a machine that sleeps or a disk that hangs, while it is asked for things.</summary>
public sealed class FrozenNodeTests : FolderTest, IAsyncLifetime
{
    private static readonly TimeSpan Limit = Eventually.Limit;

    /// <summary>For what is to be answered at once.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private WebNode _node = null!;

    public async ValueTask InitializeAsync() => _node = Own(await WebNode.StartAlone(Folder));

    [Fact]
    public async Task Who_led_before_it_was_frozen_is_not_believed_to_lead_until_it_moves_again()
    {
        using var thaw = new ManualResetEventSlim();
        await _node.Node.Freeze(() => thaw.Wait(Patience));
        try
        {
            await Eventually.Holds(() => !_node.Status.Leads, limit: Patience / 2);
        }
        finally
        {
            thaw.Set();
        }

        await _node.Until(status => status.Leads);
    }

    /// <summary>It is frozen for longer than a node that stops waits for what is under way.</summary>
    [Fact]
    public async Task Whatever_a_node_was_asked_for_last_is_answered_before_it_is_gone()
    {
        var node = _node.Node;
        await node.Freeze(() => Thread.Sleep(TimeSpan.FromSeconds(1)));
        var write = node.Write(WebNode.Put("a", "{}"), Acks.Majority, Limit, Cancelled).AsTask();
        var read = node.ConfirmRead(Limit, Cancelled);
        var transfer = node.Transfer(null, Cancelled).AsTask();

        await node.StopAsync(Cancelled);

        Assert.IsType<WriteResult.NotLeader>(await write.WaitAsync(Patience, Cancelled));
        Assert.Null(await read.WaitAsync(Patience, Cancelled));
        Assert.IsType<TransferResult.Refused>(await transfer.WaitAsync(Patience, Cancelled));

        // And who comes later does not wait at all.
        Assert.IsType<WriteResult.NotLeader>(await node.Write(WebNode.Put("a", "{}"), Acks.Majority, Limit, Cancelled).AsTask().WaitAsync(Patience, Cancelled));
        Assert.Null(await node.ConfirmRead(Limit, Cancelled).WaitAsync(Patience, Cancelled));
    }

    [Fact]
    public async Task Who_waits_for_an_entry_is_told_when_it_is_applied_and_not_before()
    {
        var next = _node.Status.Applied.Index + 1;
        var waiting = _node.Node.WaitForApplied(next, Limit, Cancelled).AsTask();

        var written = Assert.IsType<WriteResult.Applied>(await _node.Write("a"));

        Assert.Equal(next, written.Position.Index);
        Assert.True(await waiting);
    }
}
