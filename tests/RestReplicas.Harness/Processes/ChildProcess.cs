namespace RestReplicas.Harness.Processes;

/// <summary>A real process and everything it prints.</summary>
internal sealed class ChildProcess : IAsyncDisposable
{
    private readonly string _program;
    private readonly Process _process;
    private readonly Lock _lock = new();
    private readonly List<string> _lines = [];
    private readonly StreamWriter? _log;
    private volatile bool _frozen;

    /// <param name="log">Where its output goes, appended; null: only kept in memory.</param>
    /// <param name="folder">Its working directory; null: that of the tests.</param>
    public ChildProcess(
        string program,
        IEnumerable<string> arguments,
        IReadOnlyDictionary<string, string?>? environment = null,
        string? log = null,
        string? folder = null)
    {
        _program = program;
        var start = new ProcessStartInfo(Needs.Program(program))
        {
            WorkingDirectory = folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var argument in arguments)
        {
            start.ArgumentList.Add(argument);
        }

        foreach (var (key, value) in environment ?? new Dictionary<string, string?>())
        {
            start.Environment[key] = value;
        }

        if (log is not null)
        {
            // Windows lets the node's next process write the log only if it is shared.
            _log = new StreamWriter(new FileStream(log, FileMode.Append, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete));
            _log.AutoFlush = true;
        }

        _process = new Process { StartInfo = start };
        _process.OutputDataReceived += (_, line) => Take(line.Data);
        _process.ErrorDataReceived += (_, line) => Take(line.Data);
        Spawner.Start(_process);
        _process.StandardInput.Close();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public int Id => _process.Id;

    public bool Ended => _process.HasExited;

    /// <summary>Of one that has ended; above 128: the signal's number is what is beyond.</summary>
    public int ExitCode => _process.ExitCode;

    public IReadOnlyList<string> Output
    {
        get
        {
            lock (_lock)
            {
                return [.. _lines];
            }
        }
    }

    /// <summary>Forgets the lines so far, so that the next test on a shared node waits for its own. The log keeps them.</summary>
    public void ClearOutput()
    {
        lock (_lock)
        {
            _lines.Clear();
        }
    }

    /// <param name="limit">Null: that of all waits.</param>
    /// <returns>The exit code, once all output has been read.</returns>
    public async Task<int> WaitForExit(TimeSpan? limit = null)
    {
        using var timer = new CancellationTokenSource(limit ?? Eventually.Limit);
        try
        {
            await _process.WaitForExitAsync(timer.Token);
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"{_program} still runs after {(limit ?? Eventually.Limit).TotalSeconds} s. It printed:\n{string.Join('\n', Output)}");
        }

        return _process.ExitCode;
    }

    public Task WaitForLine(string part, TimeSpan? limit = null) =>
        Eventually.Holds(() => Output.Any(l => l.Contains(part, StringComparison.Ordinal)), () => $"no line with '{part}' in:\n{string.Join('\n', Output)}", limit ?? Eventually.Limit);

    public void Signal(int signal)
    {
        // It may end between the two.
        if (!_process.HasExited && Posix.Kill(_process.Id, signal) != 0)
        {
            Assert.True(_process.HasExited, $"signal {signal} does not reach {_process.Id}");
        }
    }

    public void Freeze()
    {
        Signal(Posix.SigStop);
        _frozen = true;

        // On a busy machine its threads may answer once more before they stop.
        SpinWait.SpinUntil(() => _process.HasExited || ProcessTable.IsStopped(Id), TimeSpan.FromSeconds(5));
    }

    public void Thaw()
    {
        Signal(Posix.SigCont);
        _frozen = false;
    }

    public bool Frozen => _frozen;

    public async Task Kill()
    {
        _process.Kill();
        await WaitForExit();
    }

    public async ValueTask DisposeAsync()
    {
        await Kill();
        _process.Dispose();
        _log?.Dispose();
    }

    private void Take(string? line)
    {
        if (line is not null)
        {
            lock (_lock)
            {
                _lines.Add(line);
                _log?.WriteLine(line);
            }
        }
    }
}
