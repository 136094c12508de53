namespace RestReplicas.Harness;

/// <summary>What a test project does when <c>dotnet test</c> or an editor starts it, and not xUnit's own command line.</summary>
public static class DotNetTest
{
    private static readonly TimeSpan TurnLimit = TimeSpan.FromHours(2);

    /// <summary>As in the entry point that xUnit would generate.</summary>
    public static bool HasStarted(string[] arguments) => arguments.Any(argument => argument is "--server" or "--internal-msbuild-node");

    /// <summary>Runs the tests when it is this project's turn.</summary>
    /// <param name="sharing">
    /// <see cref="FileShare.None"/> if no other project may run beside this one, else <see cref="FileShare.Read"/>.
    /// </param>
    public static async Task<int> Run(string[] arguments, FileShare sharing, Func<string[], Task<int>> runner)
    {
        if (!arguments.Contains("dotnettestcli"))
        {
            return await runner(arguments); // An editor keeps this process between runs.
        }

        // For the hundreds of processes that the tests start. They live for seconds, so nothing is worth compiling twice.
        Environment.SetEnvironmentVariable("DOTNET_EnableWriteXorExecute", "0");
        Environment.SetEnvironmentVariable("DOTNET_TieredPGO", "0");
        Environment.SetEnvironmentVariable("DOTNET_TC_CallCounting", "0");

        if (arguments.Contains("--list-tests"))
        {
            return await runner(arguments);
        }

        await using var turn = await WaitForTurn(sharing);
        TemporaryFolders.DeleteAbandoned(Path.GetTempPath());
        return await runner(arguments);
    }

    /// <summary><c>dotnet test</c> starts projects side by side, but each of them needs two processors to keep its time limits.</summary>
    private static async Task<FileStream> WaitForTurn(FileShare sharing)
    {
        var artifacts = Directory.CreateDirectory(Path.Combine(Programs.Repository, "artifacts"));
        var path = Path.Combine(artifacts.FullName, "test-turn.lock");
        var waiting = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                return new FileStream(path, FileMode.OpenOrCreate, FileAccess.Read, sharing);
            }
            catch (IOException) when (File.Exists(path) && waiting.Elapsed < TurnLimit)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(200));
            }
        }
    }
}
