using RestReplicas.Configuration;

namespace RestReplicas.Operations.Common;

/// <summary>Writes commands that users paste into their shell.</summary>
internal abstract class ShellSyntax
{
    /// <summary>sh, bash and zsh.</summary>
    public static ShellSyntax Posix { get; } = new PosixSyntax();

    /// <summary>Windows PowerShell 5.1, which Windows includes, and PowerShell 7.</summary>
    public static ShellSyntax PowerShell { get; } = new PowerShellSyntax();

    public static ShellSyntax Current => StandardOutput.IsReadInPowerShell ? PowerShell : Posix;

    /// <summary>Where the user runs the commands, as the end of a sentence.</summary>
    public abstract string OtherTerminal { get; }

    /// <summary>The command that runs curl.</summary>
    public abstract string Curl { get; }

    /// <summary>Returns a command that stores a document, and follows a redirect to the leader.</summary>
    public abstract string Put(string url, string json);

    /// <summary>Returns a command that ends a process without a shutdown.</summary>
    public abstract string Kill(int processId);

    private sealed class PosixSyntax : ShellSyntax
    {
        public override string OtherTerminal => "another terminal";

        public override string Curl => "curl";

        public override string Put(string url, string json) =>
            $"curl -L -X PUT {url} -H 'Content-Type: application/json' -d {ShellWord.Quoted(json, ShellKind.Posix)}";

        public override string Kill(int processId) => $"kill -9 {processId}";
    }

    private sealed class PowerShellSyntax : ShellSyntax
    {
        public override string OtherTerminal => "another PowerShell";

        /// <summary>In 5.1, <c>curl</c> is an alias of Invoke-WebRequest, which has other options.</summary>
        public override string Curl => "curl.exe";

        /// <summary>Not with curl: before 7.3, a program gets an argument without the double quotes in it.</summary>
        public override string Put(string url, string json) =>
            $"Invoke-RestMethod -Method Put {url} -ContentType application/json -Body {ShellWord.Quoted(json, ShellKind.PowerShell)}";

        public override string Kill(int processId) => $"Stop-Process -Id {processId}";
    }
}
