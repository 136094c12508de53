using System.Runtime.CompilerServices;
using Xunit;
using Xunit.v3;

namespace RestReplicas.Tests.Common;

/// <summary>
/// Runs each test, with its constructor and its disposal, and fails it after a time limit. The test is then cancelled. If it does not end,
/// it is abandoned, and the run goes on.
/// </summary>
/// <remarks>xUnit's own <c>Timeout</c> needs an attribute on each test, and does not wait for the test to end its processes.</remarks>
/// <param name="cleanupLimit">The time that a cancelled test has to end.</param>
internal sealed class TimeLimitRunner(Func<IXunitTest, TimeSpan> limitOf, TimeSpan cleanupLimit) : XunitTestRunner
{
    /// <summary>The environment variable that replaces every limit, in seconds.</summary>
    public const string Variable = "TEST_TIME_LIMIT";

    /// <summary>In the quick run. It is far more than the whole run takes.</summary>
    public static readonly TimeSpan Quick = TimeSpan.FromMinutes(5);

    /// <summary>Four times the limit of a wait for a condition, whose failure says more.</summary>
    public static readonly TimeSpan Usual = TimeSpan.FromMinutes(20);

    public static readonly TimeSpan Slow = TimeSpan.FromMinutes(30);

    /// <summary>The protocol's tests run at the lowest priority, so they may wait until all other projects have ended.</summary>
    public static readonly TimeSpan LowPriority = TimeSpan.FromHours(1);

    public static readonly TimeSpan Campaign = TimeSpan.FromDays(1);

    /// <summary>The variables with which docs/contribute/campaigns.md makes tests longer.</summary>
    private static readonly string[] CampaignVariables = ["SEEDS", "STEPS", "WEEKS", "STRESS", "ROUNDS", "FAILOVERS", "DOCUMENTS"];

    /// <summary>Replaces xUnit's runner, however the tests are started. It reads the variables before the quick run sets any.</summary>
    [ModuleInitializer]
    internal static void Install()
    {
        var isCampaign = CampaignVariables.Any(name => Environment.GetEnvironmentVariable(name) is { Length: > 0 });
        var chosen = ParseLimit(Environment.GetEnvironmentVariable(Variable));
        Instance = new TimeLimitRunner(
            test => chosen ?? LimitOf(test, isCampaign, TestSelection.IsQuickRun), cleanupLimit: TimeSpan.FromMinutes(1));
    }

    /// <returns>Null if <see cref="Variable"/> is not set.</returns>
    internal static TimeSpan? ParseLimit(string? value)
    {
        const int MaxSeconds = 1_000_000;
        if (string.IsNullOrEmpty(value))
        {
            return null;
        }

        return int.TryParse(value, CultureInfo.InvariantCulture, out var seconds) && seconds is > 0 and <= MaxSeconds
            ? TimeSpan.FromSeconds(seconds)
            : throw new FormatException($"{Variable} must be a number of seconds from 1 to {MaxSeconds}, not '{value}'.");
    }

    internal static TimeSpan LimitOf(IXunitTest test, bool isCampaign, bool isQuickRun)
    {
        if (isCampaign || Debugger.IsAttached)
        {
            return Campaign;
        }

        if (isQuickRun)
        {
            return Quick;
        }

        if (test.TestMethod.TestClass.Class.Assembly.GetName().Name == "RestReplicas.Protocol.Tests")
        {
            return LowPriority;
        }

        return TierAttribute.Of(test.Traits) >= Tier.Release ? Slow : Usual;
    }

    protected override async ValueTask<TimeSpan> RunTest(XunitTestRunnerContext ctxt)
    {
        var limit = limitOf(ctxt.Test);
        var watch = Stopwatch.StartNew();

        // A test that never awaits would keep the calling thread.
        var running = Task.Run(() => base.RunTest(ctxt).AsTask());
        if (await EndsWithin(running, limit))
        {
            return await running;
        }

        ctxt.Aggregator.Add(new TimeoutException(
            $"{ctxt.Test.TestDisplayName} has not ended within its time limit of {limit}. {Variable} sets another, in seconds."));

        // Cancellation may continue the test on the cancelling thread, which the test could keep, too.
        _ = Task.Run(TestContext.Current.CancelCurrentTest);
        await EndsWithin(running, cleanupLimit);
        return watch.Elapsed;
    }

    private static async Task<bool> EndsWithin(Task task, TimeSpan limit)
    {
        await task.WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }
}
