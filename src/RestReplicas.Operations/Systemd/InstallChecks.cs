using RestReplicas.Api.Cluster;
using RestReplicas.Configuration;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Systemd;

/// <summary>Refuses an installation before it has changed anything.</summary>
internal static class InstallChecks
{
    public static void CheckMachine()
    {
        if (!Directory.Exists("/run/systemd/system"))
        {
            throw Refusal("This machine does not run systemd. Let your own supervisor run 'restreplicas serve' in the node's folder.");
        }

        if (!Environment.IsPrivilegedProcess)
        {
            throw Refusal("Only root can install a service: run this with sudo.");
        }
    }

    public static void CheckFolder(FolderDelivery delivery)
    {
        var source = delivery.Source;
        if (!source.Exists && delivery.IsInPlace)
        {
            throw Refusal("No node from 'cluster init' is installed here. Name a node's folder, as in 'service install n1'.");
        }

        if (!source.Exists)
        {
            throw Refusal($"{source.Root} is not a node's folder. Copy one from the folder of 'cluster init' here, and name the copy.");
        }

        source.Validate();
        CheckInstalledNode(delivery);
        CheckAddress(source.Settings.Node);
        CheckData(source);
        var backups = BackupDirectory.Of(source.Settings);
        backups?.Validate();
        if (!SystemdService.IsInstalled && source.Permits.IsFirstStart && backups?.FindMissingMount() is { } mountPoint)
        {
            throw Refusal($"The disk for backups is in /etc/fstab, but not mounted. Run 'sudo mount {ShellWord.Of(mountPoint)}' first.");
        }
    }

    public static void CheckRevision(FolderDelivery delivery, bool replaces)
    {
        var check = RevisionCheck.Of(delivery);
        if (check.Refusal is { } refusal && !replaces)
        {
            throw new UserErrorException(refusal);
        }

        if (check.Warning is { } warning)
        {
            ProgressBar.Say($"Warning: {warning}");
        }
    }

    /// <summary>An outdated folder can have a higher revision, but still lacks the keys that others have added.</summary>
    public static void CheckLostKeys(KeyChanges keys, bool replaces)
    {
        if (!replaces && keys.FindLost().ToList() is [_, ..] lost)
        {
            throw Refusal(
                $"These API keys are not revoked, but the folder lacks them: {string.Join(", ", lost)}. Get the newest copy of the "
                + "cluster's folder, and repeat your changes there. To remove the keys from this node, add --replace.");
        }
    }

    /// <summary>Checks the files that the settings name. The service's user must exist.</summary>
    public static void CheckFiles(FolderDelivery delivery, bool isForced)
    {
        var files = new ServiceFiles(delivery);
        if (files.FindProblem(DateTime.UtcNow) is { } problem)
        {
            throw Refusal(problem);
        }

        if (!isForced && files.FindUnreadable(SystemdService.CanRead) is { } unreadable)
        {
            throw Refusal($"{unreadable} If you have given the service access with 'systemctl edit', add --force.");
        }
    }

    public static void CheckMonitorKey(NodeFolder source, KeyChanges keys)
    {
        if (keys.HasRevokedMonitorKey(source))
        {
            throw Refusal(
                $"The key in {source.PathOf(FileNames.MonitorKey)} is revoked, and this command needs it to see the node's status. Put a "
                + $"valid key with the scope monitor into {FileNames.MonitorKey} in the cluster's folder, run 'cluster renew' there, and "
                + "deploy it.");
        }
    }

    /// <summary>Refuses a program that could not open the data of the running node.</summary>
    public static void CheckLevel(ClusterBody? state)
    {
        if (state?.Level > OfferedLevel.Value)
        {
            throw Refusal($"Release {ProductVersion.Version} is too old for this cluster's data. Use {state.Own.Version} or a newer one.");
        }
    }

    private static void CheckInstalledNode(FolderDelivery delivery)
    {
        var (source, installed) = delivery;
        if (!File.Exists(installed.SettingsFile))
        {
            return;
        }

        if (!SystemdService.IsInstalledFor(source.Settings) || !delivery.SharesSecret())
        {
            throw Refusal(
                $"{installed.Root} has another node: {installed.DescribeNode()}. This folder is for {source.DescribeNode()}"
                + (SystemdService.IsInstalledFor(source.Settings) ? ", but comes from another 'cluster init'. " : ". ")
                + $"First check the addresses in {FileNames.Description}, and that this is the right folder: that node may be in use. "
                + "If you have lost its folder, see 'If the folder is lost' in docs/operate/manage-the-folder.md. "
                + "To keep the data of another setup, or to give it up, see 'Taking over nodes' in docs/operate/manual-setup.md.");
        }
    }

    /// <summary>Refuses the folder of another machine, whose node could not listen here.</summary>
    private static void CheckAddress(NodeOptions node)
    {
        foreach (var url in node.PublicListener.Addresses.Where(url => url.HostNameType != UriHostNameType.Dns))
        {
            try
            {
                var address = IPAddress.Parse(url.DnsSafeHost);
                using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
                socket.Bind(new IPEndPoint(address, port: 0));
            }
            catch (SocketException)
            {
                throw Refusal(
                    $"{node.Name} has the address {url.Host}, and this machine does not. Install this machine's own folder, or run "
                    + $"'restreplicas cluster renew {node.Name}=ADDRESS' in the cluster's folder. Behind NAT, use a host name.");
            }
        }
    }

    private static void CheckData(NodeFolder source)
    {
        const string Target = SystemdService.DataDirectory;
        var data = source.PathOf(FileNames.Data);
        if (source.Settings.Node.DataDirectory != data && source.Settings.Node.DataDirectory != Target)
        {
            throw Refusal($"A service keeps its data in {Target}. Mount your disk there, and take Node:DataDirectory out of cluster.json.");
        }

        if (source.HasData && !SystemdService.HasData)
        {
            throw Refusal($"The service would start without the data in {data}. Stop that node, and move that directory to {Target}.");
        }
    }

    private static UserErrorException Refusal(string reason) => new($"{reason} Nothing was changed.");
}
