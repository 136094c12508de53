using System.CommandLine;
using RestReplicas.CommandLine.Keys;
using RestReplicas.CommandLine.Parsing;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.CommandLine;

/// <summary>
/// The program that runs the commands. The server uses only what a command line and the settings name. The tool also finds a cluster's
/// folder and an installed service.
/// </summary>
/// <param name="compose">Builds a node from its settings and its arguments.</param>
internal class CommandHost(Invocation invocation, Func<WebApplicationBuilder, string[], WebApplication> compose)
{
    public Invocation Invocation => invocation;

    public WebApplication Compose(WebApplicationBuilder builder, params string[] arguments) => compose(builder, arguments);

    /// <summary>Returns the keys to change if no file is named; null if there are none.</summary>
    public virtual KeysEditor? FindKeys() => null;

    /// <summary>Adds the options with which <c>key revoke</c> reaches a cluster.</summary>
    public virtual void AddRevokeOptions(CommandWithExamples command)
    {
    }

    /// <summary>Runs <c>key revoke</c> for a cluster. Returns false if no cluster is meant.</summary>
    public virtual bool TryRevokeInCluster(ParseResult parsed, KeyRevocation revocation) => false;

    /// <summary>Returns the settings with which a command reads backups.</summary>
    public virtual Invocation FindBackupSettings(ParseResult parsed) => invocation;

    /// <summary>Runs <c>recover</c> with the settings of the node that is meant. Returns its exit code.</summary>
    public virtual int Recover(ParseResult parsed, Func<Invocation, int> recover) => recover(invocation);
}
