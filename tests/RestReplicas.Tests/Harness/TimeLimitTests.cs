using Xunit.Sdk;
using Xunit.v3;

namespace RestReplicas.Tests.Harness;

/// <summary>The time limit of all tests. These run the methods of <see cref="Endless"/> as tests, with a limit of a second.</summary>
public sealed class TimeLimitTests
{
    [Fact]
    public void All_tests_are_run_with_a_time_limit() => Assert.IsType<TimeLimitRunner>(XunitTestRunner.Instance);

    [Theory, Tier(Tier.Full)]
    [InlineData(nameof(Endless.NeverAwaits))]
    [InlineData(nameof(Endless.IgnoresCancellation))]
    public async Task A_test_that_does_not_end_fails_with_its_name(string method)
    {
        var release = new TaskCompletionSource();
        try
        {
            var failure = await RunUntilFailed(TestOf(method, [release]), cleanupLimit: TimeSpan.Zero);

            var expected = $"{method} has not ended within its time limit of 00:00:01. TEST_TIME_LIMIT sets another, in seconds.";
            Assert.Contains(expected, failure.Messages);
        }
        finally
        {
            release.SetResult();
        }
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_test_is_cancelled_at_its_time_limit_and_may_clean_up()
    {
        var cancelled = new TaskCompletionSource();

        await RunUntilFailed(TestOf(nameof(Endless.WaitsForCancellation), [cancelled]), cleanupLimit: Eventually.Limit);

        Assert.True(cancelled.Task.IsCompleted);
    }

    [Fact]
    public void Tests_of_the_release_tiers_and_runs_extended_by_environment_variables_have_longer_time_limits()
    {
        const string Method = nameof(Endless.NeverAwaits);

        Assert.Equal(TimeLimitRunner.Usual, LimitOf(TestOf(Method, [])));
        Assert.Equal(TimeLimitRunner.Slow, LimitOf(TestOf(Method, [], Tier.Release)));
        Assert.Equal(TimeLimitRunner.Slow, LimitOf(TestOf(Method, [], Tier.Extended)));
        Assert.Equal(TimeLimitRunner.Campaign, LimitOf(TestOf(Method, []), isCampaign: true));
        Assert.True(TimeLimitRunner.Usual > Eventually.Limit);
    }

    [Fact]
    public void Tests_in_the_quick_subset_have_a_five_minute_limit_unless_an_environment_variable_asks_for_a_long_run()
    {
        var test = TestOf(nameof(Endless.NeverAwaits), []);

        Assert.Equal(TimeSpan.FromMinutes(5), LimitOf(test, isQuickRun: true));
        Assert.Equal(TimeLimitRunner.Campaign, LimitOf(test, isCampaign: true, isQuickRun: true));
    }

    [Fact]
    public void The_time_limit_variable_is_read_as_seconds_and_ignored_if_empty()
    {
        Assert.Equal(TimeSpan.FromSeconds(90), TimeLimitRunner.ParseLimit("90"));
        Assert.Null(TimeLimitRunner.ParseLimit(""));
        Assert.Null(TimeLimitRunner.ParseLimit(null));
    }

    [Theory]
    [InlineData("0")]
    [InlineData("5m")]
    [InlineData("1000001")]
    public void An_invalid_time_limit_is_refused_with_the_name_of_the_variable(string value)
    {
        var error = Assert.Throws<FormatException>(() => TimeLimitRunner.ParseLimit(value));

        Assert.Equal($"TEST_TIME_LIMIT must be a number of seconds from 1 to 1000000, not '{value}'.", error.Message);
    }

    private static TimeSpan LimitOf(XunitTest test, bool isCampaign = false, bool isQuickRun = false) =>
        TimeLimitRunner.LimitOf(test, isCampaign, isQuickRun);

    private static XunitTest TestOf(string name, object[] arguments, Tier tier = Tier.Full)
    {
        var current = (IXunitTestCase)TestContext.Current.TestCase!;
        var method = new XunitTestMethod(current.TestClass, typeof(Endless).GetMethod(name)!, arguments);
        var traits = new Dictionary<string, IReadOnlyCollection<string>> { [TierAttribute.Trait] = [$"{tier}"] };
        return new XunitTest(
            current,
            method,
            @explicit: false,
            skipReason: null,
            skipType: null,
            skipUnless: null,
            skipWhen: null,
            testDisplayName: name,
            testIndex: 0,
            traits,
            timeout: null,
            arguments,
            testLabel: null,
            disableParallelization: false);
    }

    private static async Task<ITestFailed> RunUntilFailed(XunitTest test, TimeSpan cleanupLimit)
    {
        var runner = new TimeLimitRunner(_ => TimeSpan.FromSeconds(1), cleanupLimit);
        using var bus = new RecordingBus();
        using var run = new CancellationTokenSource();
        await using var scheduler = ExecutionScheduler.CreateUnlimited();
        await using var fixtures = new FixtureMappingManager("Case");
        await runner.Run(test, bus, [], ExplicitOption.Off, new ExceptionAggregator(), run, ParallelMode.None, scheduler, [], fixtures);

        Assert.False(run.IsCancellationRequested, "The other tests are cancelled, too.");
        return Assert.Single(bus.Messages.OfType<ITestFailed>());
    }

    private static class Endless
    {
        public static void NeverAwaits(TaskCompletionSource release) => SpinWait.SpinUntil(() => release.Task.IsCompleted);

        public static Task IgnoresCancellation(TaskCompletionSource release) => release.Task;

        public static Task WaitsForCancellation(TaskCompletionSource cancelled)
        {
            Cancelled.Register(cancelled.SetResult);
            return cancelled.Task;
        }
    }

    private sealed class RecordingBus : IMessageBus
    {
        public ConcurrentQueue<IMessageSinkMessage> Messages { get; } = [];

        public bool QueueMessage(IMessageSinkMessage message)
        {
            Messages.Enqueue(message);
            return true;
        }

        public void Dispose()
        {
        }
    }
}
