namespace RestReplicas.Harness.Processes;

/// <summary>Short commands of a Linux system: the network's, the disks'.</summary>
internal static class Shell
{
    public static async Task Do(string program, string arguments, string input = "")
    {
        var (code, output) = await Try(program, arguments, input);
        if (code != 0)
        {
            throw new InvalidOperationException($"'{Path.GetFileName(program)} {arguments}' failed: {output}");
        }
    }

    /// <param name="arguments">With blanks between them.</param>
    public static async Task<(int Code, string Output)> Try(string program, string arguments, string input = "")
    {
        Needs.Linux($"run {Path.GetFileName(program)}");
        using var process = new Process
        {
            StartInfo = new(Needs.Program(program), arguments.Split(' '))
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            },
        };
        process.Start();
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        using var limit = new CancellationTokenSource(Eventually.Limit);
        var output = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(limit.Token), process.StandardError.ReadToEndAsync(limit.Token));
        await process.WaitForExitAsync(limit.Token);
        return (process.ExitCode, string.Concat(output).Trim());
    }
}
