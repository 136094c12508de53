namespace RestReplicas.Client.Sending;

/// <summary>
/// Runs this program's updates of a document one at a time: concurrent ones would make each other start again. Writes by other programs are
/// detected by the document's version.
/// </summary>
internal sealed class UpdateQueue
{
    private readonly ConcurrentDictionary<string, Task> _last = [];

    public async Task<T> Run<T>(string path, Func<Task<T>> update, Deadline deadline, CancellationToken cancelled)
    {
        var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var before = Task.CompletedTask;
        _ = _last.AddOrUpdate(path, end.Task, (_, last) =>
        {
            before = last;
            return end.Task;
        });
        try
        {
            await before.WaitAsync(deadline.AtMost(TimeSpan.MaxValue), cancelled).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return await update().ConfigureAwait(false); // fails if the deadline has passed
        }
        finally
        {
            _last.TryRemove(new(path, end.Task));
            end.SetResult();
        }
    }
}
