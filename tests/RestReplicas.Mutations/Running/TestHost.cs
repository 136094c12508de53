using System.Reflection;
using Xunit;
using Xunit.Runner.Common;
using Xunit.Sdk;
using Xunit.v3;

namespace RestReplicas.Mutations.Running;

/// <summary>
/// Runs in the place of a test project's own program, and takes one command a line: <c>list</c> tells the classes, <c>map CLASS</c> runs a class and
/// tells what each of its tests reaches, <c>run MUTANT TEST,TEST…</c> ends at the first that fails. After each answer comes <see cref="Done"/>.
/// </summary>
public static class TestHost
{
    /// <summary>Before each line for the campaign: tests print, too.</summary>
    public const char Mark = '\u0001';

    public const string Done = "\u0001done";

    private static readonly TextWriter Output = TextWriter.Synchronized(new StreamWriter(Console.OpenStandardOutput()) { AutoFlush = true });
    private static readonly TestAssemblyConfiguration Configuration =
        new() { PreEnumerateTheories = false, ParallelMode = ParallelMode.None, SynchronousMessageReporting = true };

    public static async Task Run(int mutants)
    {
        TestContext.SetForInitialization(null, diagnosticMessages: false, internalDiagnosticMessages: false);
        var (assembly, framework, tests) = (Assembly.GetEntryAssembly()!, new XunitTestFramework(), new List<ITestCase>());
        await framework.GetDiscoverer(assembly).Find(
            test =>
            {
                tests.Add(test);
                return new(true);
            },
            TestFrameworkOptions.ForDiscovery(Configuration));
        tests.RemoveAll(test => test.TestMethodName == "The_simulator_finds_every_deliberately_injected_bug"); // it compiles its own code
        while (Console.In.ReadLine()?.Split(' ') is { } words)
        {
            if (words is ["run", var mutant, var ids])
            {
                ActiveMutant.Set(int.Parse(mutant, CultureInfo.InvariantCulture));
                await Run(tests.Where(test => ids.Contains(test.UniqueID, StringComparison.Ordinal)), new(mutants, endsAtFailure: true));
                ActiveMutant.Set(0);
            }
            else if (words is ["map", var name])
            {
                ActiveMutant.TakeReached(mutants);
                await Run(tests.Where(test => test.TestClassName == name), new(mutants, endsAtFailure: false));
            }
            else
            {
                Output.WriteLine($"{Mark}{string.Join(',', tests.Select(test => test.TestClassName).Distinct())}");
            }

            Output.WriteLine(Done);
        }

        // Threads of a mutant may be left, and would keep the process.
        Environment.Exit(0);

        async Task Run(IEnumerable<ITestCase> chosen, Reporting sink) =>
            await framework.GetExecutor(assembly).RunTestCases([.. chosen], sink, TestFrameworkOptions.ForExecution(Configuration), CancellationToken.None);
    }

    /// <summary>A line for each test: its id, whether it passed, the milliseconds that it and its fixture took, and what it reached.</summary>
    private sealed class Reporting(int mutants, bool endsAtFailure) : IMessageSink
    {
        private readonly Stopwatch _clock = Stopwatch.StartNew();
        private (long Took, byte[] Reached)? _fixture;
        private bool _failed;

        public bool OnMessage(IMessageSinkMessage message)
        {
            _failed |= message is ITestFailed;
            if (message is ITestCaseStarting)
            {
                _fixture ??= (_clock.ElapsedMilliseconds, ActiveMutant.TakeReached(mutants)); // all tests of the class depend on it
                _clock.Restart();
            }
            else if (message is ITestCaseFinished finished)
            {
                var reached = ActiveMutant.TakeReached(mutants);
                var all = Enumerable.Range(1, mutants).Where(i => reached[i] + _fixture!.Value.Reached[i] > 0);
                Output.WriteLine($"{Mark}{finished.TestCaseUniqueID} {(_failed ? "failed" : "passed")} {_clock.ElapsedMilliseconds} {_fixture!.Value.Took} {string.Join(',', all)}");
                (_failed, var wasFailed) = (false, _failed);
                return !(wasFailed && endsAtFailure);
            }

            return true;
        }
    }
}
