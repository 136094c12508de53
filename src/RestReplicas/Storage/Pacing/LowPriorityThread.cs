namespace RestReplicas.Storage.Pacing;

/// <summary>
/// Runs work that can wait. On Linux, the thread gets a tenth of the normal share of a busy processor; elsewhere, its priority is normal.
/// </summary>
internal static class LowPriorityThread
{
    private const int Niceness = 10;

    /// <summary>Lowers the priority of the calling thread permanently.</summary>
    public static void Become() => Processes.LowerThreadPriority(Niceness);

    public static Task<T> Run<T>(string name, Func<T> work) => Task.Factory.StartNew(
        () =>
        {
            Thread.CurrentThread.Name = name;
            Become();
            return work();
        },
        CancellationToken.None,
        TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
        TaskScheduler.Default);
}
