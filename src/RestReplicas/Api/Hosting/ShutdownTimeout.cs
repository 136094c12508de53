namespace RestReplicas.Api.Hosting;

/// <summary>
/// Limits the duration of a shutdown, even if clients still read or the disk hangs. Supervisors kill a process that takes
/// too long (`docker stop` after 10 s). The next start recovers from an interrupted shutdown.
/// </summary>
public static partial class ShutdownTimeout
{
    /// <summary>How long requests in progress may take after leadership was transferred. Then the database is closed.</summary>
    public static readonly TimeSpan OfRequests = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan Total = TimeSpan.FromSeconds(8);

    /// <summary>Exits the process if the shutdown takes too long.</summary>
    public static void Start(WebApplication app)
    {
        // Callbacks run in reverse order of registration. Registering late starts the timer before leadership is
        // transferred, which takes time too.
        app.Lifetime.ApplicationStarted.Register(() => app.Lifetime.ApplicationStopping.Register(() => StartTimer(app)));
    }

    private static void StartTimer(WebApplication app)
    {
        var timer = new Thread(() => ExitAfterTimeout(app)) { IsBackground = true, Name = "stop limit" };
        timer.Start();
    }

    private static void ExitAfterTimeout(WebApplication app)
    {
        Thread.Sleep(Total);
        LogTimeout(app.Logger, Total.TotalSeconds);
        Environment.Exit(Environment.ExitCode);
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The shutdown took longer than {Seconds} s, perhaps because of a slow disk or a long check. "
        + "The process exits now, and the next start recovers.")]
    private static partial void LogTimeout(ILogger log, double seconds);
}
