using System.Diagnostics.CodeAnalysis;
using RestReplicas.Common;
using RestReplicas.Operations.Common;

namespace RestReplicas.Local.LocalCluster;

/// <summary>
/// A replica of the cluster on this machine: a second process of this program, with its output in a log file. This process controls
/// the replica through its standard input, because Windows has no signal for a single process
/// (see <see cref="ReplicaProgram"/>).
/// </summary>
internal sealed class LocalReplica : IDisposable
{
    /// <summary>The argument that makes this program run as a replica.</summary>
    public const string Argument = "--local-replica";

    /// <summary>More than a replica needs to transfer leadership and close its database.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(15);

    private readonly IReadOnlyDictionary<string, string> _settings;
    private readonly TextWriter _log;
    private Process _process;
    private Task _copying = Task.CompletedTask;
    private string _lastLine = "";

    public LocalReplica(Member member, IReadOnlyDictionary<string, string> settings)
    {
        Member = member;
        _settings = settings;
        var file = new FileStream(member.Log, FileMode.Create, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
        _log = TextWriter.Synchronized(new StreamWriter(file) { AutoFlush = true });
        Start();
    }

    public Member Member { get; }

    public int ProcessId => _process.Id;

    public bool Ended => _process.HasExited;

    /// <summary>How the process ended, in words.</summary>
    public string Ending => Processes.SignalOf(_process.ExitCode) is { } signal
        ? $"was ended by signal {signal}"
        : $"ended with exit code {_process.ExitCode}";

    /// <summary>Starts the process, or starts a new one after it has ended.</summary>
    [MemberNotNull(nameof(_process))]
    public void Start()
    {
        var startInfo = new ProcessStartInfo(ProgramPaths.Self[0], [.. ProgramPaths.Self.Skip(1), Argument])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
            StandardErrorEncoding = Encoding.UTF8,
        };
        // Pass settings in the environment: unlike arguments, it cannot be read by other users of the machine.
        foreach (var (key, value) in _settings)
        {
            startInfo.Environment[key] = value;
        }

        // A desktop's terminal may run under systemd, but these nodes do not log to its journal.
        startInfo.Environment.Remove("INVOCATION_ID");
        _process = Process.Start(startInfo)!;
        _copying = Task.WhenAll(StartCopying(_process.StandardOutput), StartCopying(_process.StandardError));
    }

    /// <summary>Waits until the process has ended, and returns the last line of its output: after a failed start, the reason.</summary>
    public string ReadLastLine()
    {
        _copying.Wait();
        return _lastLine;
    }

    /// <summary>Requests a normal shutdown, and waits. <see cref="Dispose"/> kills a process that still runs.</summary>
    public async Task Stop()
    {
        try
        {
            await _process.StandardInput.WriteLineAsync();
        }
        catch (IOException)
        {
            // The replica has ended already: it was killed, or Ctrl-C has reached it, like every process of the terminal.
        }

        await _process.WaitForExitAsync().EndsWithin(StopTimeout);
        if (!Ended)
        {
            Console.WriteLine($"{Member.Title} did not stop in time and is killed; nothing that it acknowledged is lost.");
        }
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _copying.Wait();
        _process.Dispose();
        _log.Dispose();
    }

    /// <summary>
    /// Copies output to the log on a thread of its own. On Windows, even an asynchronous read of these pipes blocks a thread of the pool,
    /// and too few would be left for Garnet and for the requests that find the leader.
    /// </summary>
    private Task StartCopying(StreamReader output) =>
        Task.Factory.StartNew(() => Copy(output), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private void Copy(StreamReader output)
    {
        using var lines = output;
        using var log = new MessageWriter(_log);
        while (lines.ReadLine() is { } line)
        {
            log.Write(line + Environment.NewLine);
            if (!string.IsNullOrWhiteSpace(line))
            {
                _lastLine = line.Trim();
            }
        }
    }
}
