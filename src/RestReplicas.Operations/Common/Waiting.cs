namespace RestReplicas.Operations.Common;

/// <summary>Repeats an attempt, and shows what it waits for.</summary>
internal static class Waiting
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan FirstReport = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan ReportEvery = TimeSpan.FromSeconds(10);

    /// <param name="attempt">Returns its obstacle as a sentence; null if it has succeeded.</param>
    /// <returns>The obstacle that was left at the time limit; null after a success.</returns>
    public static Task<string?> Until(Func<Task<string?>> attempt, TimeSpan limit, CancellationToken stop) =>
        WhileAdvancing(attempt, progress: () => "", limit, stop);

    /// <summary>Like <see cref="Until"/>, but the limit counts from the last change of <paramref name="progress"/>.</summary>
    public static async Task<string?> WhileAdvancing(
        Func<Task<string?>> attempt, Func<string> progress, TimeSpan limit, CancellationToken stop)
    {
        var watch = Stopwatch.StartNew();
        var reportAt = FirstReport;
        var endAt = limit;
        var lastProgress = progress();
        while (await attempt() is { } obstacle)
        {
            if (progress() != lastProgress)
            {
                lastProgress = progress();
                endAt = watch.Elapsed + limit;
            }

            if (watch.Elapsed >= endAt)
            {
                return obstacle;
            }

            if (watch.Elapsed >= reportAt)
            {
                var ofLimit = endAt == limit ? $" of at most {limit.TotalSeconds:0}" : "";
                ProgressBar.Say($"Waiting ({watch.Elapsed.TotalSeconds:0} s{ofLimit}): {obstacle}");
                reportAt = watch.Elapsed + ReportEvery;
            }

            await Task.Delay(Interval, stop);
        }

        return null;
    }
}
