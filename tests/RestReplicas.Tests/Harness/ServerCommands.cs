using System.CommandLine;
using RestReplicas.Backups.Restore;
using RestReplicas.CommandLine;
using RestReplicas.CommandLine.Parsing;
using RestReplicas.CommandLine.Restore;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.Tests.Harness;

/// <summary>Runs the server's commands in this process. A refusal is thrown as a <see cref="StartupException"/>.</summary>
internal static class ServerCommands
{
    public static ParseResult Parse(params string[] arguments)
    {
        // The tool's root command has such an option, which the option of 'recover' must not be confused with.
        var root = new RootCommand { new Option<string>("--data") { DefaultValueFactory = _ => "data of the local cluster" } };
        CommandTree.AddCommands(root, Program.Host, examples: "");
        return CommandParser.Parse(root, arguments);
    }

    /// <summary>Returns what a successful command writes to standard output and to standard error.</summary>
    public static (string Output, string Notes) Run(params string[] arguments)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var configuration = new InvocationConfiguration { EnableDefaultExceptionHandler = false, Output = output, Error = error };
        Assert.Equal(0, Parse(arguments).Invoke(configuration));
        return (output.ToString(), error.ToString());
    }

    public static Task<int> Recover(IReadOnlyList<string> options) => RecoverCommand.Run(Parse(["recover", .. options]), Invocation.Direct);

    public static RestoreArguments ReadRecover(IReadOnlyList<string> options) =>
        RestoreOptions.Read(Parse(["recover", .. options]), Invocation.Direct);
}
