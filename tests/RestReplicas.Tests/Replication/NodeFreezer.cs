using RestReplicas.Replication;

namespace RestReplicas.Tests.Replication;

internal static class NodeFreezer
{
    /// <summary>The node looks at conditions itself, so one that takes its time holds it up. Returns once it does.</summary>
    public static async Task Freeze(this Node node, Action hold)
    {
        var frozen = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = node.WaitForStatus(
            _ =>
            {
                // Not who asks, nor who brings something: the node's own thread.
                if (Thread.CurrentThread.IsThreadPoolThread || Thread.CurrentThread.Name is null)
                {
                    return false;
                }

                frozen.TrySetResult();
                hold();
                return true;
            },
            Eventually.Limit,
            Cancelled).AsTask();
        await frozen.Task.WaitAsync(Eventually.Limit, Cancelled);
    }
}
