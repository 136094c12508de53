using RestReplicas.Replication;

namespace RestReplicas.Tests.Replication;

/// <summary>The node looks at conditions itself, so one that takes its time holds it up. The methods return once it does.</summary>
internal static class NodeFreezer
{
    /// <summary>Holds the node's own thread: not one that asks, nor one that brings a message.</summary>
    public static Task Freeze(this Node node, Action hold) =>
        node.FreezeWhen(() => Thread.CurrentThread.Name == "replica", hold);

    /// <summary>Holds the first iteration of the loop after which the condition is true. It must be false at the call.</summary>
    public static async Task FreezeWhen(this Node node, Func<bool> condition, Action hold)
    {
        var frozen = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = node.WaitForStatus(
            _ =>
            {
                if (!condition())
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
