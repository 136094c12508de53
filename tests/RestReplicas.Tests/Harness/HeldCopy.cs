using RestReplicas.Common;
using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Tests.Harness;

/// <summary>Pauses a node's next copy at its check of the free space, to simulate a large copy.</summary>
internal sealed class HeldCopy : IDisposable
{
    private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _released = new();

    public HeldCopy(DataDirectory directory, string step = CopySteps.Copying)
    {
        var freeBytes = directory.Copies.FreeBytes;
        directory.Copies.FreeBytes = () =>
        {
            if (directory.Copies.Progress.Any(copy => copy.Step == step) && _reached.TrySetResult())
            {
                _released.Task.Wait();
            }

            return freeBytes();
        };
    }

    public Task Reached => _reached.Task.WaitAsync(Eventually.Limit, Cancelled);

    public void Dispose() => _released.TrySetResult();
}
