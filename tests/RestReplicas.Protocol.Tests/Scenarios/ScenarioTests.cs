using System.Runtime.CompilerServices;

namespace RestReplicas.Protocol.Tests.Scenarios;

/// <summary>
/// Every *.txt beside this file is a scenario: commands, and under <c>----</c> exactly what the replicas do about them.
/// <c>REWRITE_SCENARIOS=1</c> writes down what they do now; <c>git diff</c> shows all that differs.
/// </summary>
public sealed class ScenarioTests
{
    private static readonly bool Rewrite = Environment.GetEnvironmentVariable("REWRITE_SCENARIOS") is { Length: > 0 };

    public static TheoryData<string> Scenarios =>
        [.. Directory.GetFiles(Folder(), "*.txt").Select(f => Path.GetFileNameWithoutExtension(f)).Order(StringComparer.Ordinal)];

    [Theory]
    [MemberData(nameof(Scenarios))]
    public void A_scenario_script_produces_its_recorded_output(string scenario)
    {
        var file = Path.Combine(Folder(), scenario + ".txt");
        var expected = File.ReadAllText(file);
        var actual = Script.Execute(expected);
        if (Rewrite)
        {
            File.WriteAllText(file, actual);
        }
        else
        {
            Assert.Equal(expected, actual);
        }
    }

    private static string Folder([CallerFilePath] string here = "") => Path.GetDirectoryName(here)!;
}
