using System.CommandLine;
using RestReplicas.CommandLine;
using RestReplicas.CommandLine.Keys;
using RestReplicas.CommandLine.Parsing;
using RestReplicas.CommandLine.Restore;
using RestReplicas.CommandLine.Serve;
using RestReplicas.Configuration;
using RestReplicas.Configuration.Loading;
using RestReplicas.Operations.Administration;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Systemd;

namespace RestReplicas.Local;

/// <summary>Gives the server's commands the settings and keys of the current folder, or of the installed service.</summary>
internal sealed class ToolHost() : CommandHost(InCurrentFolder, RestReplicas.Program.Compose)
{
    private const string DrillAdvice = "For a drill here, add --of NAME --Cluster:Name=drill --data DIR, where NAME is the cluster's name.";

    private static Invocation InCurrentFolder =>
        new(ProgramPaths.Command, $"{ProgramPaths.Command} {ServeCommand.Name}", SettingsFile: "./appsettings.json");

    public override KeysEditor? FindKeys() => ClusterFolder.Current is { } folder ? new FolderKeysEditor(folder) : null;

    public override void AddRevokeOptions(CommandWithExamples command) => RevokeCommand.AddOptions(command);

    public override bool TryRevokeInCluster(ParseResult parsed, KeyRevocation revocation)
    {
        var command = new RevokeCommand(parsed, revocation);
        if (!command.HasCluster)
        {
            return false;
        }

        command.Run().GetAwaiter().GetResult();
        return true;
    }

    public override Invocation FindBackupSettings(ParseResult parsed) => FindNodeWithBackups(parsed)?.Configure(Invocation) ?? Invocation;

    public override int Recover(ParseResult parsed, Func<Invocation, int> recover)
    {
        var isDataInEnvironment = Environment.GetEnvironmentVariable("Node__DataDirectory") is not null;
        if (isDataInEnvironment || IsGiven(parsed, RestoreOptions.Data, "Node:DataDirectory"))
        {
            return recover(FindDrillSettings(parsed) ?? Invocation);
        }

        if (ServiceRecovery.IsMeant())
        {
            var ofService = InstalledFolder().Configure(Invocation, SystemdService.DataDirectory);
            return ServiceRecovery.Run(() => recover(ofService), parsed.ValueOf<bool>(RestoreOptions.DryRun)).GetAwaiter().GetResult();
        }

        return ClusterFolder.Current is null
            ? recover(Invocation)
            : throw new UserErrorException(
                $"Run this on one node's machine: with sudo after 'service install', or in the node's folder. {DrillAdvice}");
    }

    /// <summary>Returns a node's settings for a restore under another name in a cluster's folder; otherwise null.</summary>
    private Invocation? FindDrillSettings(ParseResult parsed)
    {
        if (FindFirstNode() is not { } node)
        {
            return null;
        }

        var given = new CommandSettings(parsed, Invocation);
        var isCopy = RestoreOptions.ReadOf(parsed) is { } source && source != given.ReadCluster().Name;
        if (!isCopy)
        {
            var namesNode = parsed.ValueOf<string>(RestoreOptions.Name) is not null || !string.IsNullOrEmpty(given["Node:Name"]);
            return namesNode ? null : throw new UserErrorException($"To recover a node's data, --name is required. {DrillAdvice}");
        }

        // A copy must not inherit the real cluster's name.
        var settings = node.Configure(Invocation);
        var overrides = new Dictionary<string, string?>(settings.Overrides) { ["Cluster:Name"] = new ClusterOptions().Name };
        return settings with { Overrides = overrides };
    }

    private static NodeFolder? FindFirstNode() => ClusterFolder.Current?.NodeFolders.FirstOrDefault(node => node.Exists);

    private static bool IsGiven(ParseResult parsed, string option, string setting) =>
        parsed.ValueOf<string>(option) is not null || CommandSettings.IsOnCommandLine(parsed, setting);

    /// <summary>Returns the node whose settings name the backups; null for the settings of the working directory.</summary>
    private static NodeFolder? FindNodeWithBackups(ParseResult parsed)
    {
        var namesLocation = IsGiven(parsed, RestoreOptions.From, "Backups:To");
        if (FindFirstNode() is not { } first)
        {
            return !namesLocation && ServiceRecovery.IsMeant() ? InstalledFolder() : null;
        }

        return !namesLocation && BackupDirectory.Of(first.Settings) is { Root: var root } && !Directory.Exists(root)
            ? throw new UserErrorException($"This machine does not have the nodes' directory {root}. Run this on a node, with sudo.")
            : first;
    }

    private static NodeFolder InstalledFolder() => Environment.IsPrivilegedProcess
        ? SystemdService.Folder
        : throw new UserErrorException("This machine's node is a service, whose files only root can read: run this with sudo.");
}
