namespace RestReplicas.Common;

internal static class TaskWaiting
{
    /// <summary>Waits for a task, and returns whether it has ended. Its exception is left to whoever awaits it.</summary>
    public static async Task<bool> EndsWithin(this Task task, TimeSpan limit)
    {
        await task.WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }
}
