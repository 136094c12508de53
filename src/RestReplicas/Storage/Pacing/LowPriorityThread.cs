namespace RestReplicas.Storage.Pacing;

/// <summary>
/// Runs work that can wait. On Linux, the thread gets a tenth of the normal share of a busy processor; elsewhere, its priority is normal.
/// </summary>
internal static class LowPriorityThread
{
    private const int Niceness = 10;

    /// <summary>
    /// Receives the work that is started in the current execution context. A stopping node abandons work on a backup location, which may
    /// never respond, and the end of its process ends that work. A test, whose process goes on, has to wait for it.
    /// </summary>
    internal static AsyncLocal<Action<Task>?> Observer { get; } = new();

    /// <summary>Lowers the priority of the calling thread permanently.</summary>
    public static void Become() => Processes.LowerThreadPriority(Niceness);

    public static Task<T> Run<T>(string name, Func<T> work)
    {
        var running = Start(name, work);
        Observer.Value?.Invoke(running);
        return running;
    }

    private static Task<T> Start<T>(string name, Func<T> work) => Task.Factory.StartNew(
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
