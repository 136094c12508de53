namespace RestReplicas.Clients.Tests;

/// <summary>What one run of a file of JavaScript tests has printed. <c>javascript/support/results.mjs</c> makes the lines.</summary>
/// <param name="Title">The file, and where it ran.</param>
internal sealed record JavaScriptResults(string Title, IReadOnlyList<string> Lines, bool HasEndedNormally)
{
    private int Passed => Lines.Count(IsPass);

    private int Failed => Lines.Count(line => line.StartsWith("FAILED: ", StringComparison.Ordinal));

    private bool IsSuccess => HasEndedNormally && Passed > 0 && Failed == 0;

    private string Summary => string.Create(CultureInfo.InvariantCulture, $"{Title}: {Passed} passed, {Failed} failed");

    /// <summary>Waits for all runs, and then fails with the name and the message of every JavaScript test that has failed.</summary>
    public static async Task AssertPassed(params Task<JavaScriptResults>[] runs)
    {
        var results = await Task.WhenAll(runs);
        foreach (var result in results)
        {
            TestContext.Current.TestOutputHelper?.WriteLine(result.Summary);
        }

        var failures = results.Where(result => !result.IsSuccess).Select(result => result.DescribeFailure()).ToList();
        Assert.True(failures.Count == 0, string.Join('\n', failures));
    }

    private static bool IsPass(string line) => line.StartsWith("PASSED: ", StringComparison.Ordinal);

    private string DescribeFailure()
    {
        var heading = Passed + Failed == 0 ? $"{Title}: no test ran" : Summary;
        return string.Join('\n', Lines.Where(line => !IsPass(line)).Prepend(heading));
    }
}
