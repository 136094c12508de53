using RestReplicas.Common;

namespace RestReplicas.Backups.Restore;

/// <summary>Shows on a terminal that a step is still running, if it takes longer than <see cref="Silence"/>.</summary>
internal static class ProgressLine
{
    private const string Clear = "\r\e[K";

    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(0.5);

    /// <param name="bytes">Returns the number of bytes processed so far; null if that is unknown.</param>
    public static Task<T> Show<T>(string what, Task<T> running, Func<long>? bytes = null) => Show(() => what, running, bytes);

    /// <param name="what">Returns the present step.</param>
    public static async Task<T> Show<T>(Func<string> what, Task<T> running, Func<long>? bytes = null)
    {
        var watch = Stopwatch.StartNew();
        while (!Console.IsErrorRedirected && !await running.EndsWithin(Interval))
        {
            if (watch.Elapsed > Silence)
            {
                var done = bytes is null ? "" : string.Create(CultureInfo.InvariantCulture, $", {bytes() / 1e6:N0} MB");
                var line = string.Create(CultureInfo.InvariantCulture, $"{Clear}{what()}: {watch.Elapsed.TotalSeconds:N0} s{done}");
                await Console.Error.WriteAsync(line);
            }
        }

        if (!Console.IsErrorRedirected && watch.Elapsed > Silence)
        {
            await Console.Error.WriteAsync(Clear);
        }

        return await running;
    }
}
