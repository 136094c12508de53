using System.CommandLine;
using RestReplicas.CommandLine.Parsing;
using RestReplicas.Operations.ClusterFolders;

namespace RestReplicas.Operations.Systemd;

/// <summary>The command <c>service install</c> with its options.</summary>
internal static class ServiceCommand
{
    private const string Examples = """
        Examples:
          sudo ./restreplicas service install n1    n1 is a node's folder from 'cluster init', copied to this machine
          sudo ./restreplicas service install       upgrades the program, and keeps the installed folder

        It creates the user restreplicas, copies this program to /usr/local/bin and the folder to /etc/restreplicas, prepares a backup
        directory, and starts the service. The data is in /var/lib/restreplicas; 'journalctl -u restreplicas' shows the log.

        Run it again with a newer program or folder, on one machine after the other. It restarts the node if the program or the settings
        have changed, refuses while that would cost the majority, and waits until the node is ready.
        """;

    private static readonly Argument<string?> Folder = new("FOLDER")
    {
        Description = "The node's folder; by default, the installed one",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<bool> Force = new("--force")
    {
        Description = "Restart the node even if that costs the majority, or if the service seems unable to read a file",
    };

    private static readonly Option<bool> Replace = new("--replace")
    {
        Description = "Install the folder even if the installed one is newer, has more API keys, or the same revision and other content",
    };

    public static Command Create()
    {
        var install = new CommandWithExamples("install", "Installs or upgrades this machine's node.", Examples) { Folder, Force, Replace };
        install.SetAction((parsed, stop) =>
        {
            var folder = parsed.GetValue(Folder) ?? SystemdService.SettingsDirectory;
            var source = new NodeFolder(Path.Combine(Environment.CurrentDirectory, folder));
            return new ServiceInstaller(source, parsed.GetValue(Force), parsed.GetValue(Replace), stop).Run();
        });
        return new CommandWithExamples("service", "Runs a node as a systemd service: service install.", Examples) { install };
    }
}
