using System.ComponentModel;
using RestReplicas.Configuration;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Deployment;

/// <summary>
/// The system's <c>ssh</c>, which runs <c>session.sh</c> as root on one machine. Lines with <see cref="Marker"/> are messages for this
/// program, and all others are shown. The command line contains nothing from the cluster's folder but the destination.
/// </summary>
internal sealed class SshConnection : IMachineConnection
{
    public const string Marker = "@restreplicas ";

    /// <summary>The exit code with which ssh reports its own errors.</summary>
    private const int ConnectionFailure = 255;

    /// <summary>
    /// The shell code that becomes root. The password prompt ends with a line break, so that it can be read as a message.
    /// </summary>
    private const string AsRoot =
        $"""exec 2>&1; test "$(id -u)" = 0 && exec "$@"; exec sudo -S -p "$(echo {Marker}password; echo " ")" -- "$@" """;

    private static readonly string[] Options =
        ["-T", "-o", "RemoteCommand=none", "-o", "ClearAllForwardings=yes", "-o", "ConnectTimeout=15", "-o", "ServerAliveInterval=15"];

    private static readonly TimeSpan EndLimit = TimeSpan.FromSeconds(2);

    private readonly string _node;
    private readonly Process _ssh;
    private readonly Task _errors;
    private volatile string _lastLine = "The connection has ended.";

    public SshConnection(string node, string destination, ProgramFile program)
    {
        _node = node;
        string[] command = ["sh", "-c", AsRoot, "-", "sh", "-c", ReadScript(), "-", $"{program.Content.Length}", program.Hash];
        _ssh = Start([.. Options, "--", destination, string.Join(' ', command.Select(word => ShellWord.Of(word, ShellKind.Posix)))]);
        _errors = ShowErrors();
    }

    public string LastLine => _lastLine;

    public bool HasFailed => _ssh is { HasExited: true, ExitCode: ConnectionFailure };

    public async Task<(string Kind, string Text)?> Receive(CancellationToken stop)
    {
        while (await _ssh.StandardOutput.ReadLineAsync(stop) is { } line)
        {
            if (line.Split(Marker, 2) is [_, var message])
            {
                var parts = message.Split(' ', 2);
                return (parts[0], parts.ElementAtOrDefault(1) ?? "");
            }

            Show(line);
        }

        // The master of a shared connection may keep standard error open.
        await _ssh.WaitForExitAsync(stop);
        await Task.WhenAny(_errors, Task.Delay(EndLimit, stop));
        stop.ThrowIfCancellationRequested();
        return null;
    }

    public async Task Send(ReadOnlyMemory<byte> bytes, CancellationToken stop)
    {
        try
        {
            await _ssh.StandardInput.BaseStream.WriteAsync(bytes, stop);
            await _ssh.StandardInput.BaseStream.FlushAsync(stop);
        }
        catch (IOException)
        {
            // ssh has ended. Receive reports that, with the reason.
        }
    }

    /// <summary>Ends the session by closing its input. The session first completes a restart that is in progress.</summary>
    public void Dispose()
    {
        _ssh.StandardInput.BaseStream.Dispose();
        if (!_ssh.WaitForExit(EndLimit))
        {
            _ssh.Kill();
        }

        _ssh.Dispose();
    }

    /// <summary>Returns the script as one line, because some login shells take no line break within quotes.</summary>
    private static string ReadScript()
    {
        using var script = new StreamReader(typeof(SshConnection).Assembly.GetManifestResourceStream("session.sh")!);
        var lines = script.ReadToEnd().Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return string.Join("; ", lines.Where(line => !line.StartsWith('#')));
    }

    private static Process Start(string[] arguments)
    {
        try
        {
            return Process.Start(new ProcessStartInfo("ssh", arguments)
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
        }
        catch (Win32Exception e)
        {
            throw new UserErrorException($"This command needs OpenSSH's program 'ssh'. Nothing was changed. {e.Message}");
        }
    }

    private async Task ShowErrors()
    {
        using var errors = _ssh.StandardError;
        while (await errors.ReadLineAsync() is { } line)
        {
            Show(line);
        }
    }

    private void Show(string line)
    {
        if (!string.IsNullOrWhiteSpace(line))
        {
            _lastLine = line.Trim();
            ProgressBar.Say($"  {_node}: {line.Trim()}");
        }
    }
}
