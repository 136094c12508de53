using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Systemd;

/// <summary>Runs <c>recover</c> for the installed service.</summary>
internal static class ServiceRecovery
{
    /// <summary>How long to wait for a node that is starting, as it is after a dry run.</summary>
    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Whether a command in the working directory means the installed service: there are no settings, or those of the service's node.
    /// </summary>
    public static bool IsMeant()
    {
        var here = new NodeFolder(".");
        return File.Exists(here.SettingsFile)
            ? here is { Exists: true, HasData: false } && SystemdService.IsInstalledFor(here.Settings)
            : SystemdService.IsInstalled;
    }

    /// <param name="recover">Runs the command, and returns its exit code.</param>
    public static async Task<int> Run(Func<int> recover, bool isDryRun)
    {
        var isWaiting = SystemdService.IsRunning && await IsWithoutCluster();
        if (SystemdService.IsRunning && !isWaiting && !isDryRun)
        {
            throw new UserErrorException(
                "This machine's node runs, and may have a cluster. Nothing was changed. If that cluster is lost, first run "
                + "'sudo systemctl stop restreplicas' here and on all machines that still have data.");
        }

        // A service that fails at its start is stopped too, because systemd keeps starting it.
        if (isWaiting || !isDryRun)
        {
            SystemdService.Control("stop");
            SystemdService.CreateOwnDirectory(SystemdService.DataDirectory);
        }

        var code = recover();
        if (code != 1 && !isDryRun)
        {
            Console.WriteLine("Recover on no other machine. This node is stopped; to start a node: sudo systemctl start restreplicas");
        }
        else if (isWaiting)
        {
            SystemdService.Control("start");
        }

        return code;
    }

    private static async Task<bool> IsWithoutCluster()
    {
        using var api = SystemdService.OpenApi();
        NodeReply? reply = null;
        await Waiting.Until(Ask, StartLimit, CancellationToken.None);
        return reply is { State.Own.Saved: 0 };

        async Task<string?> Ask()
        {
            reply = (await api.AskAll(CancellationToken.None))[0];
            return reply.IsDown && SystemdService.IsRunning ? "This machine's node is starting." : null;
        }
    }
}
