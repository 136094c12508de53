namespace RestReplicas.Harness.Processes;

/// <summary>Runs programs as a user does on the command line.</summary>
internal static class Cli
{
    /// <summary>The words that start <c>restreplicas</c>.</summary>
    public static string[] Local => [Programs.DotNet, Programs.Local];

    /// <summary>Adds the variable that turns off the nodes' warmup, which is most of what a start takes.</summary>
    public static Dictionary<string, string?> WithoutWarmup(Dictionary<string, string?>? environment = null) =>
        new(environment ?? []) { ["Node__Rehearse"] = "false" };

    /// <summary>Runs the command to its end.</summary>
    public static async Task<(int Code, string Output)> Run(
        string[] command, IReadOnlyDictionary<string, string?>? environment = null, string? folder = null)
    {
        await using var process = new ChildProcess(command[0], command[1..], environment, folder: folder);
        return (await process.WaitForExit(), string.Join('\n', process.Output));
    }

    /// <summary>Returns what the command prints, and fails the test if it ends with another exit code.</summary>
    public static async Task<string> Output(
        string[] command, int code = 0, IReadOnlyDictionary<string, string?>? environment = null, string? folder = null)
    {
        var ended = await Run(command, environment, folder);
        Assert.True(ended.Code == code, $"Exit code {ended.Code}, not {code}:\n{ended.Output}");
        return ended.Output;
    }

    /// <summary>Asks a process to stop, and fails the test if it does not end in order.</summary>
    public static async Task Stop(this ChildProcess process, int signal = Posix.SigTerm)
    {
        process.Signal(signal);
        Assert.Equal(0, await process.WaitForExit());
    }
}
