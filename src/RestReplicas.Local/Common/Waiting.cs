namespace RestReplicas.Local.Common;

/// <summary>Repeats an attempt, and shows what it waits for.</summary>
internal static class Waiting
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan FirstReport = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan ReportEvery = TimeSpan.FromSeconds(10);

    /// <param name="attempt">Returns its obstacle as a sentence; null if it has succeeded.</param>
    /// <returns>The obstacle that was left at the time limit; null after a success.</returns>
    public static async Task<string?> Until(Func<Task<string?>> attempt, TimeSpan limit, CancellationToken stop)
    {
        var watch = Stopwatch.StartNew();
        var reportAt = FirstReport;
        while (await attempt() is { } obstacle)
        {
            if (watch.Elapsed >= limit)
            {
                return obstacle;
            }

            if (watch.Elapsed >= reportAt)
            {
                ProgressBar.Say($"Waiting ({watch.Elapsed.TotalSeconds:0} s of at most {limit.TotalSeconds:0}): {obstacle}");
                reportAt = watch.Elapsed + ReportEvery;
            }

            await Task.Delay(Interval, stop);
        }

        return null;
    }
}
