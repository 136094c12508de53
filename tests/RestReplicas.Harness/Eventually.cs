using System.Runtime.CompilerServices;

namespace RestReplicas.Harness;

/// <summary>Waiting for conditions, always with a deadline.</summary>
internal static class Eventually
{
    /// <summary>
    /// For whatever comes sooner or later: it only ends a test that would wait for ever. Beside other busy programs all takes several times as
    /// long, and what a thread of low priority does takes minutes.
    /// </summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private const double MinPauseMilliseconds = 20;
    private const double MaxPauseMilliseconds = 100;

    /// <param name="otherwise">What the test's failure says; null: the condition, as it is written.</param>
    public static Task Holds(Func<bool> condition, Func<string>? otherwise = null, TimeSpan? limit = null, [CallerArgumentExpression(nameof(condition))] string written = "") =>
        Holds(() => Task.FromResult(condition()), otherwise, limit, written);

    public static async Task Holds(
        Func<Task<bool>> condition, Func<string>? otherwise = null, TimeSpan? limit = null, [CallerArgumentExpression(nameof(condition))] string written = "")
    {
        var watch = Stopwatch.StartNew();
        while (!await condition())
        {
            if (watch.Elapsed > (limit ?? Limit))
            {
                Assert.Fail($"Not within {(limit ?? Limit).TotalSeconds} s: {otherwise?.Invoke() ?? written}");
            }

            // A long wait asks less often, because its requests take processor time from the nodes that it waits for.
            var pause = Math.Clamp(watch.Elapsed.TotalMilliseconds / 20, MinPauseMilliseconds, MaxPauseMilliseconds);
            await Task.Delay(TimeSpan.FromMilliseconds(pause), TestContext.Current.CancellationToken);
        }
    }

    /// <summary>The first result that is not null.</summary>
    public static async Task<T> NotNull<T>(Func<Task<T?>> source, Func<string> otherwise)
        where T : class
    {
        T? result = null;
        await Holds(async () => (result = await source()) is not null, otherwise);
        return result!;
    }

    /// <summary>Lets a fault last: the duration is part of the fault, not a wait for something to happen.</summary>
    public static Task HoldFaultFor(TimeSpan fault) =>
        fault > TimeSpan.Zero ? Task.Delay(fault, TestContext.Current.CancellationToken) : Task.CompletedTask;
}
