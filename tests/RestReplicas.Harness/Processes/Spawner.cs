using RestReplicas.Platform;

namespace RestReplicas.Harness.Processes;

/// <summary>
/// Starts processes that the kernel kills when the test run ends, however it ends (<c>setpriv --pdeathsig</c>). It does so
/// at the end of the *thread* that started them, hence one thread that never ends. Without setpriv, which only Linux has, a run
/// that is killed may leave processes behind.
/// </summary>
internal static class Spawner
{
    private static readonly BlockingCollection<Action> Work = [];
    private static readonly string? SetPriv = CurrentSystem.IsLinux ? Needs.Find("setpriv") : null;

    static Spawner()
    {
        // A run in the background of a script ignores these, and tests send them to the processes that they start.
        Posix.StopIgnoring(Posix.SigInt);
        Posix.StopIgnoring(Posix.SigQuit);
        new Thread(Run) { IsBackground = true, Name = "spawner" }.Start();
    }

    /// <summary>Starts the process under its own id: setpriv becomes the program.</summary>
    public static void Start(Process process)
    {
        var start = process.StartInfo;
        if (SetPriv is not null)
        {
            start.ArgumentList.Insert(0, start.FileName);
            start.ArgumentList.Insert(0, "KILL");
            start.ArgumentList.Insert(0, "--pdeathsig");
            start.FileName = SetPriv;
        }

        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Work.Add(() =>
        {
            try
            {
                process.Start();
                started.SetResult();
            }
            catch (Exception error)
            {
                started.SetException(error);
            }
        });
        started.Task.GetAwaiter().GetResult();
    }

    private static void Run()
    {
        foreach (var work in Work.GetConsumingEnumerable())
        {
            work();
        }
    }
}
