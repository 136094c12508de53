using RestReplicas.Mutations.Running;

namespace RestReplicas.Mutations;

/// <summary>A test project that runs as <see cref="TestHost"/>, and again whenever it has hung or ended.</summary>
internal sealed class TestProcess(string project, int mutants) : IDisposable
{
    private static readonly TimeSpan Beat = TimeSpan.FromMilliseconds(100);

    private readonly string _shared = Path.Combine(MutatedBuild.Work, $"shared-{Guid.NewGuid():N}");
    private Process? _process;

    /// <param name="limit">How long it may run. No time passes while the campaign is held (SIGSTOP).</param>
    /// <returns>What it said, and whether it said all.</returns>
    public async Task<(bool Ended, List<string> Lines)> Ask(string question, TimeSpan limit)
    {
        if (_process is { HasExited: true })
        {
            Dispose();
        }

        limit += _process is null ? TimeSpan.FromMinutes(1) : TimeSpan.Zero;
        _process ??= Start();
        await _process.StandardInput.WriteLineAsync(question);
        var (lines, beats) = (new List<string>(), limit / Beat);
        while (true)
        {
            var reading = _process.StandardOutput.ReadLineAsync();
            while (beats > 0 && !reading.IsCompleted)
            {
                await ((Task)reading).WaitAsync(Beat).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                beats -= reading.IsCompleted ? 0 : 1;
            }

            var line = beats > 0 ? await reading : null;
            if (line == TestHost.Done)
            {
                return (true, lines);
            }

            if (line is null)
            {
                Dispose();
                return (false, lines);
            }

            lines.AddRange(line.StartsWith(TestHost.Mark) ? [line[1..]] : []);
        }
    }

    private Process Start()
    {
        File.WriteAllBytes(_shared, new byte[sizeof(int) + mutants + 1]);
        var start = new ProcessStartInfo("dotnet", [MutatedBuild.Program(project), $"{mutants}"]) { RedirectStandardInput = true, RedirectStandardOutput = true };
        start.Environment[ActiveMutant.Variable] = _shared;
        return Process.Start(start)!;
    }

    /// <summary>The next question starts another.</summary>
    public void Dispose()
    {
        _process?.Kill(entireProcessTree: true);
        _process?.Dispose();
        _process = null;
        File.Delete(_shared);
    }
}
